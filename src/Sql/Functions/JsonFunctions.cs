using System.Text;
using System.Text.RegularExpressions;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>Functions on strings that contain JSON. An empty string counts as null.</summary>
internal static partial class JsonFunctions
{
    private static readonly JsonReaderOptions ReaderOptions = new() { MaxDepth = ValueLimits.MaxDepth };
    private static readonly BoundedCache<string[]> Paths = new(ParsePath);

    private delegate Value JsonImplementation(JsonElement json, ReadOnlySpan<Value> arguments);

    public static SqlFunction[] All =>
    [
        new SqlFunction("EXTRACTJSONFIELD", "Returns the value at a path such as '$.items[0].name' as a string.")
            .Strict("json STRING, path STRING -> STRING", OnJson(Extract)),
        new SqlFunction("IS_JSON_STRING", "Returns whether a string is valid JSON.")
            .Nullable("text STRING -> BOOLEAN", x => !x[0].IsNull && IsJson(x[0].AsString())),
        new SqlFunction("JSON_ARRAY_CONTAINS", "Returns whether a JSON array contains a value.")
            .Nullable("json STRING, value ANY -> BOOLEAN", x => !x[0].IsNull && IsJson(x[0].AsString()) && Contains(Parse(x[0].AsString()), x[1])),
        new SqlFunction("JSON_ARRAY_LENGTH", "Returns the length of a JSON array, or null for other JSON.")
            .Strict("json STRING -> INT", OnJson((json, _) => json.ValueKind == JsonValueKind.Array ? json.GetArrayLength() : Value.Null)),
        new SqlFunction("JSON_CONCAT", "Merges JSON objects. If any argument is not an object, concatenates them all into an array.")
            .Strict("first STRING, more STRING... -> STRING", Concatenate),
        new SqlFunction("JSON_ITEMS", "Returns the items of a JSON array, each as JSON.").Strict("json STRING -> ARRAY<STRING>", OnJson(Items)),
        new SqlFunction("JSON_KEYS", "Returns the keys of a JSON object, or null for other JSON.").Strict("json STRING -> ARRAY<STRING>", OnJson(Keys)),
        new SqlFunction("JSON_RECORDS", "Returns the entries of a JSON object, with values other than strings as JSON.")
            .Bound("json STRING -> MAP<STRING, STRING>", call =>
                call.Strict(OnJson((json, _) => Records(json, call.Settings.KeepsJsonRecordsQuotes)))),
        new SqlFunction("TO_JSON_STRING", "Converts any value to JSON.")
            .Bound("value ANY -> STRING", call => call.Nullable(x => JsonText.Of(call.Arguments[0].Type, x[0]))),
    ];

    private static Implementation OnJson(JsonImplementation implementation) =>
        arguments => string.IsNullOrWhiteSpace(arguments[0].AsString()) ? Value.Null : implementation(Parse(arguments[0].AsString()), arguments[1..]);

    // Like Jackson, this reads the first value and ignores the text after it.
    private static JsonElement Parse(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        if (text.Contains(@"\u", StringComparison.Ordinal))
            CheckEscapes(bytes);
        var reader = new Utf8JsonReader(bytes, ReaderOptions);
        return JsonElement.ParseValue(ref reader);
    }

    // JsonElement accepts half of a surrogate pair, and then throws whenever the string is read.
    private static void CheckEscapes(byte[] bytes)
    {
        var reader = new Utf8JsonReader(bytes, ReaderOptions);
        try
        {
            do
            {
                if (reader.Read() && reader.ValueIsEscaped)
                    reader.GetString();
            }
            while (reader.CurrentDepth > 0 || reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject);
        }
        catch (InvalidOperationException error)
        {
            throw new JsonException("A JSON string contains half of a surrogate pair.", error);
        }
    }

    private static bool IsJson(string text)
    {
        try
        {
            Parse(text);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static string[] ParsePath(string path)
    {
        var match = Path().Match(path);
        if (!match.Success)
            throw new EvaluationException($"{EvaluationLimits.Quote(path)} is not a JSON path such as '$.items[0].name'.");
        return [.. match.Groups["step"].Captures.Select(step => step.Value)];
    }

    private static Value Extract(JsonElement json, ReadOnlySpan<Value> arguments)
    {
        foreach (var step in Paths.Get(arguments[0].AsString()))
        {
            if (json.ValueKind == JsonValueKind.Object && json.TryGetProperty(step, out var property))
                json = property;
            else if (json.ValueKind == JsonValueKind.Array && uint.TryParse(step, CultureInfo.InvariantCulture, out var index) && index < json.GetArrayLength())
                json = json[(int)index];
            else
                return Value.Null;
        }
        return json.ValueKind is JsonValueKind.String or JsonValueKind.Null ? json.GetString() : JsonText.Of(json);
    }

    private static bool Contains(JsonElement json, Value value)
    {
        if (json.ValueKind != JsonValueKind.Array)
            return false;
        foreach (var item in json.EnumerateArray())
        {
            if (IsEqual(item, value))
                return true;
        }
        return false;
    }

    private static bool IsEqual(JsonElement item, Value value) => (item.ValueKind, value.Kind) switch
    {
        (JsonValueKind.Null, _) => value.IsNull,
        (JsonValueKind.True or JsonValueKind.False, ValueKind.Boolean) => item.GetBoolean() == value.AsBoolean(),
        (JsonValueKind.String, ValueKind.String) => item.GetString() == value.AsString(),
        (JsonValueKind.Number, ValueKind.Integer) => item.TryGetInt64(out var number) && number == value.AsInt64(),
        (JsonValueKind.Number, ValueKind.Double) => item.TryGetDouble(out var number) && number == value.AsDouble(),
        (JsonValueKind.Number, ValueKind.Decimal) => Decimals.TryParse(item.GetRawText(), out var number) && number == value.AsDecimal(),
        _ => false,
    };

    private static Value Concatenate(ReadOnlySpan<Value> arguments)
    {
        var parts = new List<JsonElement>();
        var length = 0L;
        foreach (var argument in arguments)
        {
            if (string.IsNullOrWhiteSpace(argument.AsString()))
                return Value.Null;
            length += argument.AsString().Length;
            EvaluationLimits.CheckLength(length);
            parts.Add(Parse(argument.AsString()));
        }
        if (parts.TrueForAll(part => part.ValueKind == JsonValueKind.Object))
            return JsonText.OfObject(parts.SelectMany(part => part.EnumerateObject()));
        return JsonText.OfArray(parts.SelectMany(IEnumerable<JsonElement> (part) => part.ValueKind == JsonValueKind.Array ? part.EnumerateArray() : [part]));
    }

    private static Value Items(JsonElement json, ReadOnlySpan<Value> arguments)
    {
        if (json.ValueKind != JsonValueKind.Array)
            throw new EvaluationException("The JSON is not an array.");
        EvaluationLimits.CheckItems(json.GetArrayLength());
        return Value.FromArray([.. json.EnumerateArray().Select(item => (Value)JsonText.Of(item))]);
    }

    private static Value Keys(JsonElement json, ReadOnlySpan<Value> arguments)
    {
        if (json.ValueKind != JsonValueKind.Object)
            return Value.Null;
        return Value.FromArray([.. JsonText.Distinct(json.EnumerateObject()).Keys]);
    }

    private static Value Records(JsonElement json, bool keepsQuotes)
    {
        if (json.ValueKind != JsonValueKind.Object)
            return Value.Null;
        var properties = JsonText.Distinct(json.EnumerateObject());
        var entries = properties.Select(one => new KeyValuePair<Value, Value>(one.Key, TextOf(one.Value)));
        return Value.FromMap([.. entries]);

        Value TextOf(JsonElement value) =>
            value.ValueKind == JsonValueKind.String && !keepsQuotes ? value.GetString() : JsonText.Of(value);
    }

    [GeneratedRegex("""\A\$(?>\.(?<step>[^.\[]+)|\["(?<step>[^"]*)"\]|\['(?<step>[^']*)'\]|\[(?<step>[^\]]+)\])*\z""")]
    private static partial Regex Path();
}
