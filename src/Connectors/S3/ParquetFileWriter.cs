using Parquet;

namespace Platform.Connectors.S3;

/// <summary>Writes a Parquet file with one row group.</summary>
internal sealed class ParquetFileWriter : IObjectWriter
{
    private readonly ParquetNode[] _fields;
    private readonly ParquetColumn[] _columns;
    private readonly Parquet.Schema.ParquetSchema _schema;
    private readonly CompressionMethod _compression;

    private ParquetFileWriter(Schema schema, CompressionMethod compression)
    {
        if (schema.Fields.Count == 0)
            throw new DataException("ParquetFormat requires values that are structs with fields. Use HoistField to wrap other values.");
        _fields = [.. schema.Fields.Select(member => new ParquetNode(member.Name, member.Schema))];
        _columns = [.. _fields.SelectMany(node => node.Columns)];
        _schema = new(_fields.Select(node => node.Field));
        _compression = compression;
    }

    public long Size { get; private set; }

    public static ObjectFormat Format(string codec)
    {
        var (infix, compression) = codec switch
        {
            "snappy" => (".snappy", CompressionMethod.Snappy),
            "gzip" => (".gz", CompressionMethod.Gzip),
            "zstd" => (".zstd", CompressionMethod.Zstd),
            _ => ("", CompressionMethod.None),
        };
        IObjectWriter Create(Schema? schema) =>
            new ParquetFileWriter(schema ?? throw AvroFileWriter.SchemaRequired("ParquetFormat"), compression);

        return new($"{infix}.parquet", Create) { RequiresStructs = true };
    }

    public void Add(SinkRecord record) => AddRow(record, isKept: true);

    public void Check(SinkRecord record) => AddRow(record, isKept: false);

    private void AddRow(SinkRecord record, bool isKept)
    {
        var row = Transforms.Members.RequireStruct(record.Value.Value, "ParquetFormat");
        var isComplete = false;
        try
        {
            for (var index = 0; index < _fields.Length; index++)
                _fields[index].Add(row[index], definition: 0, repetition: 0, depth: 0);
            isComplete = true;
        }
        finally
        {
            Size = 0;
            foreach (var column in _columns)
            {
                column.EndRow(isComplete && isKept);
                Size += column.Size;
            }
        }
    }

    public async Task<ArraySegment<byte>> FinishAsync(CancellationToken cancellation)
    {
        using var output = new MemoryStream();
        var options = new ParquetOptions { CompressionMethod = _compression, CompressionLevel = System.IO.Compression.CompressionLevel.Optimal };
        await using (var writer = await ParquetWriter.CreateAsync(_schema, output, options, cancellationToken: cancellation))
        {
            using var rows = writer.CreateRowGroup();
            foreach (var column in _columns)
                await column.WriteAsync(rows, cancellation);
        }
        return output.ToArray();
    }
}
