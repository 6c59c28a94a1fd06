using Parquet;
using Parquet.Schema;
using Schema = Platform.Connect.Schema;

namespace Platform.Connectors.S3;

/// <summary>Reads a Parquet file, one row group at a time, and assembles nested values from the columns of their leaves.</summary>
internal sealed class ParquetFileReader
{
    private readonly Parquet.Schema.Field _field;
    private readonly ParquetFileReader[] _children;
    private readonly ParquetCursor[] _columns;
    private readonly Schema _schema;

    private ParquetFileReader(Parquet.Schema.Field field)
    {
        _field = field;
        _children = field switch
        {
            StructField members => [.. members.Fields.Select(member => new ParquetFileReader(member))],
            ListField list => [new(list.Item)],
            MapField map => [new(map.Key), new(map.Value)],
            _ => [],
        };
        _columns = field is DataField leaf ? [ParquetCursor.For(leaf)] : [.. _children.SelectMany(child => child._columns)];
        var schema = field switch
        {
            StructField => StructOf(_children),
            ListField => Schema.Array(_children[0]._schema),
            MapField => Schema.Map(_children[0]._schema, _children[1]._schema),
            _ => _columns[0].Schema,
        };
        _schema = field.IsNullable ? schema.Optional() : schema;
    }

    /// <exception cref="DataException">The file is corrupt, or has a type that Connect cannot hold exactly.</exception>
    public static async IAsyncEnumerable<ObjectRow> ReadAsync(Stream file)
    {
        await using var reader = await GuardAsync(
            () => ParquetReader.CreateAsync(file, new ParquetOptions { UseBigDecimal = true }), $"Check {S3SourceConnector.Format.Name}.");
        var fields = await GuardAsync(() => Task.FromResult(reader.Schema.Fields.Select(field => new ParquetFileReader(field)).ToArray()));
        var schema = StructOf(fields);
        for (var index = 0; index < reader.RowGroupCount; index++)
        {
            using var group = reader.OpenRowGroupReader(index);
            foreach (var column in fields.SelectMany(field => field._columns))
                await GuardAsync(() => column.LoadAsync(group));
            for (var row = 0; row < group.RowCount; row++)
                yield return new(new(schema, schema.NewStruct(Array.ConvertAll(fields, field => field.Next()))));
        }
    }

    // The library reports a corrupt file with many types of exceptions.
    private static async Task<T> GuardAsync<T>(Func<Task<T>> read, string advice = "Only version 1 data pages are supported.")
    {
        try
        {
            return await read();
        }
        catch (Exception error) when (error is not DataException)
        {
            throw new DataException($"Failed to read the object as Parquet: {error.Message.TrimEnd('.')}. {advice}", error);
        }
    }

    private static Schema StructOf(ParquetFileReader[] fields) =>
        Schema.Struct(null, fields.Select(field => new SchemaField(field._field.Name, field._schema)));

    private Value Next()
    {
        if (_field is DataField)
            return _columns[0].Next();
        // The first leaf's definition level says how many of its optional and repeated ancestors are present.
        var missingLevels = _field.MaxDefinitionLevel - _columns[0].Definition;
        if (missingLevels <= 0)
            return _field is StructField ? _schema.NewStruct(Array.ConvertAll(_children, child => child.Next())) : NextItems();
        foreach (var column in _columns)
            column.Next();
        if (_field is StructField || missingLevels > 1)
            return Value.Null;
        return _field is ListField ? Value.FromArray() : Value.FromMap();
    }

    private Value NextItems()
    {
        var values = new List<Value>();
        do
        {
            foreach (var child in _children)
                values.Add(child.Next());
        }
        while (_columns[0].Repetition == _field.MaxRepetitionLevel);
        return _field is ListField ? Value.FromArray([.. values]) : Value.FromMap([.. values.Chunk(2).Select(pair => KeyValuePair.Create(pair[0], pair[1]))]);
    }
}
