using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>Reads the payload of JsonConverter. A value that does not fit its schema exactly is an error.</summary>
internal sealed class JsonDataReader(NullDefaults defaults)
{
    /// <summary>Jackson's limit.</summary>
    public const int MaxDepth = JsonInput.MaxDepth;

    private const int MaxCachedNameLength = 64;

    // The members of all arrays and maps that are being read, the innermost last.
    private readonly List<Value> _items = [];
    private readonly List<KeyValuePair<Value, Value>> _entries = [];

    // Schemaless records repeat their property names, so recent ASCII names are reused.
    private readonly string?[] _names = new string?[512];

    public static Utf8JsonReader Open(ReadOnlySpan<byte> json) => new(json, new JsonReaderOptions { MaxDepth = MaxDepth });

    /// <summary>Reads a whole document. Without a layout, the value is schemaless.</summary>
    public Value Read(JsonLayout? layout, ReadOnlySpan<byte> json)
    {
        _items.Clear();
        _entries.Clear();
        var reader = Open(json);
        try
        {
            reader.Read();
            var value = Read(layout, ref reader);
            // This throws if anything but white space follows.
            reader.Read();
            return value;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw JsonInput.Invalid(error);
        }
    }

    private Value Read(JsonLayout? layout, ref Utf8JsonReader reader)
    {
        if (layout is null)
            return ReadSchemaless(ref reader);
        return (reader.TokenType, layout.Kind) switch
        {
            (JsonTokenType.Null, _) => NullOf(layout),
            (JsonTokenType.String, ValueKind.String) => reader.GetString(),
            (JsonTokenType.StartObject, ValueKind.Struct) => ReadStruct(layout, ref reader),
            (JsonTokenType.StartArray, ValueKind.Array) => ReadArray(layout.Values, ref reader),
            (JsonTokenType.StartObject, ValueKind.Map) when layout.Keys?.Kind is null or ValueKind.String => ReadObject(layout.Values, ref reader),
            (JsonTokenType.StartArray, ValueKind.Map) when layout.Keys?.Kind != ValueKind.String => ReadPairs(layout, ref reader),
            _ => JsonScalars.Read(layout, ref reader),
        };
    }

    private Value ReadSchemaless(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.String => reader.GetString(),
        JsonTokenType.Number => JsonScalars.ReadSchemalessNumber(ref reader),
        JsonTokenType.True => true,
        JsonTokenType.False => false,
        JsonTokenType.StartObject => ReadObject(null, ref reader),
        JsonTokenType.StartArray => ReadArray(null, ref reader),
        _ => Value.Null,
    };

    private Value NullOf(JsonLayout layout)
    {
        var value = defaults.Apply(layout.Schema, Value.Null, layout.Field);
        return value.IsNull && !layout.Schema.IsOptional ? throw SchemaRules.Mismatch(layout.Schema, value, layout.Field) : value;
    }

    private Value ReadStruct(JsonLayout layout, ref Utf8JsonReader reader)
    {
        var fields = layout.Fields;
        var values = new Value[fields.Length];
        var next = 0;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var index = next < fields.Length && reader.ValueTextEquals(fields[next].Utf8Name) ? next : layout.Schema.IndexOf(ReadName(ref reader));
            reader.Read();
            if (index < 0)
            {
                reader.Skip();
                continue;
            }
            values[index] = Read(fields[index], ref reader);
            next = index + 1;
        }
        for (var index = 0; index < values.Length; index++)
        {
            if (values[index].Kind == ValueKind.Absent)
                values[index] = NullOf(fields[index]);
        }
        return layout.Schema.NewStruct(values);
    }

    private Value ReadArray(JsonLayout? items, ref Utf8JsonReader reader)
    {
        var start = _items.Count;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            _items.Add(Read(items, ref reader));
        var array = Value.FromArray(CollectionsMarshal.AsSpan(_items)[start..].ToArray());
        CollectionsMarshal.SetCount(_items, start);
        return array;
    }

    private Value ReadObject(JsonLayout? values, ref Utf8JsonReader reader)
    {
        var start = _entries.Count;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = ReadName(ref reader);
            reader.Read();
            _entries.Add(new(name, Read(values, ref reader)));
        }
        return TakeMap(start);
    }

    private Value ReadPairs(JsonLayout layout, ref Utf8JsonReader reader)
    {
        DataException NotPairs() => new($"The map{SchemaRules.Where(layout.Field)} must be an array of [key, value] pairs, because its keys are not strings.");

        var start = _entries.Count;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (reader.TokenType != JsonTokenType.StartArray || !reader.Read() || reader.TokenType == JsonTokenType.EndArray)
                throw NotPairs();
            var key = Read(layout.Keys, ref reader);
            if (!reader.Read() || reader.TokenType == JsonTokenType.EndArray)
                throw NotPairs();
            _entries.Add(new(key, Read(layout.Values, ref reader)));
            if (!reader.Read() || reader.TokenType != JsonTokenType.EndArray)
                throw NotPairs();
        }
        return TakeMap(start);
    }

    private Value TakeMap(int start)
    {
        var map = MapBuilder.Build(CollectionsMarshal.AsSpan(_entries)[start..]);
        CollectionsMarshal.SetCount(_entries, start);
        return map;
    }

    private string ReadName(ref Utf8JsonReader reader)
    {
        var utf8 = reader.ValueSpan;
        if (reader.ValueIsEscaped || utf8.Length > MaxCachedNameLength)
            return reader.GetString()!;
        uint hash = 0;
        foreach (var next in utf8)
            hash = (hash * 31) + next;
        ref var name = ref _names[hash % (uint)_names.Length];
        if (name is null || !Ascii.Equals(utf8, name))
            name = reader.GetString()!;
        return name;
    }
}
