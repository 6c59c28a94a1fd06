using System.Text;
using System.Text.Json;
using Platform.Client.Serialization;
using Platform.Serialization.Registry;
using Platform.Sql.Formats;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Formats;

/// <summary>A serde for the values of the topic "t", with its columns given as SQL and its rows as JSON.</summary>
internal sealed class TestRows(FormatSpec format, IReadOnlyList<Column> columns, SchemaRegistryClient? registry = null)
{
    private static readonly SerializationContext Context = new("t", IsKey: false);

    private readonly SqlType _type = SqlType.Struct(columns.Select(column => new SqlField(column.Name, column.Type)));
    private readonly ISerde<Value[]?> _serde = RowFormats.Create(format, columns, isKey: false, registry);

    public TestRows(string format, string columns, SchemaRegistryClient? registry = null)
        : this(new FormatSpec(format), Columns(columns), registry)
    {
    }

    public static IReadOnlyList<Column> Columns(string text) =>
        [.. ((CreateSource)StatementParser.Parse($"CREATE STREAM s ({text});", new Dictionary<string, SqlType>())).Columns.Select(one => one.Column)];

    public async Task<byte[]?> WriteAsync(string json) =>
        await _serde.SerializeAsync(JsonValues.Read(JsonDocument.Parse(json).RootElement, _type).AsArray().ToArray(), Context, default);

    public async Task<string> WriteTextAsync(string json) => Encoding.UTF8.GetString((await WriteAsync(json))!);

    public Task<string> ReadTextAsync(string text) => ReadAsync(Encoding.UTF8.GetBytes(text));

    public async Task<string> ReadAsync(byte[]? bytes)
    {
        var row = await _serde.DeserializeAsync(bytes is null ? default(ReadOnlyMemory<byte>?) : bytes, Context, default);
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer, JsonValues.Compact))
            JsonValues.Write(writer, _type, row is null ? Value.Null : Value.FromArray(row));
        return Encoding.UTF8.GetString(buffer.ToArray());
    }
}
