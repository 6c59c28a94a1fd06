using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Platform.Client.Serialization;
using Platform.Sql.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Formats;

/// <summary>
/// Turns the JSON keys or values of a published case into bytes, and compares bytes with them, for one side of one topic.
/// An undefined <see cref="JsonElement"/> counts as null. The bytes of a key have no window.
/// </summary>
internal sealed class CaseRecords(FormatSpec format, IReadOnlyList<Column> columns, string topic, bool isKey, FakeRegistry registry)
{
    private readonly SerializationContext _context = new(topic, isKey);

    /// <summary>False for a case that sets use.exact.numeric.comparison to false.</summary>
    public bool ComparesExactly { get; init; } = true;

    private bool IsProtobuf => format.Name.StartsWith("PROTOBUF", StringComparison.Ordinal);

    public async Task<byte[]?> EncodeAsync(JsonElement json)
    {
        if (json.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null || format.Name == "NONE")
            return null;
        if (format.Name == "JSON")
            return Encoding.UTF8.GetBytes(json.GetRawText());
        if (format.Name == "DELIMITED" || (format.Name == "KAFKA" && columns is [] or [{ Type.Kind: SqlKind.String or SqlKind.Bytes }]))
            return Encoding.UTF8.GetBytes(json.ToString());
        var id = RowFormats.UsesRegistry(format.Name) ? await LatestIdAsync() : null;
        if (id is null && columns.Count == 0)
            return Encoding.UTF8.GetBytes(json.ToString());
        var layout = await LayoutOfAsync(id);
        return await layout.Serde.SerializeAsync(layout.Shape.Unpack(ValueOf(json, layout.Shape.Type)), _context, default);
    }

    /// <summary>Returns null if the bytes match, and otherwise a description of what they hold.</summary>
    public async Task<string?> MismatchAsync(JsonElement expected, byte[]? actual)
    {
        var text = await DecodeAsync(actual);
        using var document = JsonDocument.Parse(text);
        var comparer = new CaseComparer(IsProtobuf);
        var type = format.Name == "JSON" && ComparesExactly ? null : await TypeOfAsync(actual);
        var wanted = expected.ValueKind == JsonValueKind.Undefined ? "null" : JsonSerializer.Serialize(expected);
        return comparer.Matches(expected, document.RootElement, type) ? null : $"expected {wanted}, but found {text}";
    }

    /// <summary>Returns the content of the bytes as JSON text.</summary>
    public async Task<string> DecodeAsync(byte[]? bytes)
    {
        if (bytes is null)
            return "null";
        if (format.Name is "JSON" or "JSON_SR")
            return Encoding.UTF8.GetString(bytes.AsSpan(format.Name == "JSON" ? 0 : 5));
        if (IsText())
            return JsonSerializer.Serialize(Encoding.UTF8.GetString(bytes));
        var layout = await LayoutOfAsync(IdOf(bytes));
        var row = await layout.Serde.DeserializeAsync(bytes, _context, default);
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(buffer))
            JsonValues.Write(writer, layout.Shape.Type, row is null ? Value.Null : layout.Shape.Pack(row));
        return Encoding.UTF8.GetString(buffer.ToArray());
    }

    // Unlike in SQL's own formats, the names of fields match in any case in both directions.
    private static Value ValueOf(JsonElement json, SqlType type) => (type.Kind, json.ValueKind) switch
    {
        (_, JsonValueKind.Undefined or JsonValueKind.Null) => Value.Null,
        (SqlKind.Struct, JsonValueKind.Object) => Value.FromArray([.. type.Fields.Select(field => ValueOf(PropertyOf(json, field.Name), field.Type))]),
        (SqlKind.Struct, _) => UnionOf(json, type),
        (SqlKind.Array, JsonValueKind.Array) => Value.FromArray([.. json.EnumerateArray().Select(item => ValueOf(item, type.Item!))]),
        (SqlKind.Map, JsonValueKind.Object) =>
            Value.FromMap([.. json.EnumerateObject().Select(entry => KeyValuePair.Create((Value)entry.Name, ValueOf(entry.Value, type.Item!)))]),
        _ => JsonValues.Read(json, type),
    };

    // A union is a struct with one field for each branch.
    private static Value UnionOf(JsonElement json, SqlType type)
    {
        var branch = type.Fields.First(field => json.ValueKind switch
        {
            JsonValueKind.Number => json.TryGetInt64(out _) ? field.Type.IsNumber() : field.Type.Kind is SqlKind.Double or SqlKind.Decimal,
            JsonValueKind.String => field.Type.Kind is SqlKind.String or SqlKind.Bytes,
            JsonValueKind.Array => field.Type.Kind == SqlKind.Array,
            _ => field.Type.Kind == SqlKind.Boolean,
        });
        return Value.FromArray([.. type.Fields.Select(field => field == branch ? ValueOf(json, field.Type) : Value.Null)]);
    }

    private static JsonElement PropertyOf(JsonElement json, string name) => json.TryGetProperty(name, out var exact)
        ? exact
        : json.EnumerateObject().FirstOrDefault(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;

    private bool IsText() =>
        format.Name is "DELIMITED" or "NONE" || (format.Name == "KAFKA" && columns is [] or [{ Type.Kind: SqlKind.String or SqlKind.Bytes }]);

    private int? IdOf(byte[] bytes) => RowFormats.UsesRegistry(format.Name) ? BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(1)) : null;

    private async Task<SqlType?> TypeOfAsync(byte[]? bytes) => bytes is null || IsText() ? null : (await LayoutOfAsync(IdOf(bytes))).Shape.Type;

    private async Task<int?> LatestIdAsync()
    {
        var subject = RowFormats.SubjectOf(topic, isKey);
        if (registry.Latest(subject) is { } latest)
            return latest.Id;
        return RowFormats.SchemaOf(format, columns, isKey) is { } draft ? await registry.Client.RegisterAsync(subject, draft) : null;
    }

    private async Task<Layout> LayoutOfAsync(int? schemaId)
    {
        var whole = schemaId is null ? format : format with { SchemaId = schemaId, IsWrapped = false };
        if (format.Name == "KAFKA")
            whole = whole with { IsWrapped = false };
        var described = schemaId is null ? columns : (await RowFormats.InferColumnsAsync(whole, topic, isKey, registry.Client, default))!;
        return new Layout(new RowShape(whole, described), RowFormats.Create(whole, described, isKey, registry.Client));
    }

    private sealed record Layout(RowShape Shape, ISerde<Value[]?> Serde);
}
