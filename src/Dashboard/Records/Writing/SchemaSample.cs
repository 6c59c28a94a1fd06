using System.Buffers;
using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Codecs;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Mapping;
using Platform.Serialization.Registry;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Writing;

/// <summary>A sample record for a schema, in the JSON form that the produce form accepts.</summary>
/// <param name="Json">The sample; null if none could be generated.</param>
/// <param name="Problem">Why the schema rejects the sample, such as a pattern without an example; null if the sample is valid.</param>
internal sealed record SchemaSample(string? Json, string? Problem)
{
    private const string Text = "example";
    private const int MaxDepth = 30;
    private const int MaxFixedBytes = 4096;

    /// <summary>After this many values, only required fields are added.</summary>
    private const int MaxOptionalValues = 300;

    /// <summary>After this many values, generation fails: required fields can multiply with each level of a schema.</summary>
    private const int MaxValues = 2_000;

    public static SchemaSample Of(RegisteredCodec schema, DateTimeOffset now, bool isIndented)
    {
        now = DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds());
        string? text = null;
        try
        {
            var json = FromRules(schema, now) ?? FromType(schema.Codec, now);
            var laidOut = new ArrayBufferWriter<byte>();
            if (isIndented)
                JsonLayout.Indent(Encoding.UTF8.GetBytes(json.GetRawText()), laidOut);
            else
                JsonLayout.Compact(Encoding.UTF8.GetBytes(json.GetRawText()), laidOut);
            text = Encoding.UTF8.GetString(laidOut.WrittenSpan);
            schema.Codec.FromJson(json, RecordStyles.Of(schema.Codec));
            return new SchemaSample(text, null);
        }
        catch (Exception error) when (error is DataMismatchException or JsonException)
        {
            return new SchemaSample(text, error.Message);
        }
    }

    private static JsonElement FromType(SchemaCodec codec, DateTimeOffset now)
    {
        var value = new TypeSampler(now).Sample(codec.Type, isMinimal: false);
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json))
            JsonMapping.Write(codec.Type, value, writer, RecordStyles.Of(codec) with { TimesAsNumbers = false });
        return JsonElement.Parse(json.WrittenSpan);
    }

    // A DataType has no enums, ranges or formats of JSON Schema, so those samples come from the validator's rules.
    private static JsonElement? FromRules(RegisteredCodec schema, DateTimeOffset now)
    {
        if (schema.SchemaType != SchemaTypes.Json)
            return null;
        try
        {
            var model = (JsonSchema)new JsonSchemaLanguage().Read(schema.Schema, [], new ParseOptions(IsNew: false, Normalize: false)).Model;
            return new RuleSampler(now).Sample(new JsonRules(model.Resources).Root, isMinimal: false, depth: 0);
        }
        catch (SchemaParseException)
        {
            // The schema refers to other subjects, which only the codec's type includes.
            return null;
        }
    }

    private sealed class TypeSampler(DateTimeOffset now)
    {
        /// <summary>The structs around the current value. A struct that contains itself gets only its required fields the second time.</summary>
        private readonly List<DataType> _path = [];
        private int _values;

        public Value Sample(DataType type, bool isMinimal)
        {
            if (++_values > MaxValues || _path.Count > MaxDepth || type.Size > MaxFixedBytes)
                throw new DataMismatchException("the required fields are too large or too deeply nested");
            isMinimal |= _values > MaxOptionalValues;
            return type.Kind switch
            {
                DataKind.Struct => Struct(type, isMinimal || type.Packer is not null || _path.Contains(type)),
                DataKind.Union => Union(type, isMinimal),
                DataKind.Array => isMinimal ? Value.FromArray() : Value.FromArray(Sample(type.Items, isMinimal)),
                DataKind.Map => isMinimal ? Value.FromMap() : Value.FromMap(KeyValuePair.Create(Scalar(type.Keys), Sample(type.Items, isMinimal))),
                _ => Scalar(type),
            };
        }

        private StructValue Struct(DataType type, bool isMinimal)
        {
            _path.Add(type);
            var values = new Value[type.Fields.Count];
            var oneofs = new HashSet<string>();
            foreach (var (index, field) in type.Fields.Index())
            {
                if ((isMinimal && field.IsOptional) || (field.Oneof is { } oneof && !oneofs.Add(oneof)))
                    continue;
                values[index] = Sample(field.Type, isMinimal);
            }
            _path.RemoveAt(_path.Count - 1);
            return new StructValue(type, values);
        }

        private Value Union(DataType type, bool isMinimal)
        {
            if (type.Branches.Count == 0)
                throw new DataMismatchException("a union has no branches");
            var (index, branch) = type.Branches.Index().MinBy(one => Rank(one.Item, isMinimal));
            return Sample(branch, isMinimal).InBranch(index);
        }

        // The lowest rank wins. A full sample avoids null, and a minimal sample avoids whatever can nest further.
        private int Rank(DataType branch, bool isMinimal)
        {
            if (branch.Kind == DataKind.Null)
                return isMinimal ? 0 : int.MaxValue;
            return isMinimal && branch.Kind == DataKind.Struct ? 2 + _path.Count(outer => outer == branch) : 1;
        }

        private Value Scalar(DataType type) => type.Kind switch
        {
            DataKind.Null => Value.Null,
            DataKind.Boolean => true,
            >= DataKind.Int32 and <= DataKind.UInt64 => 1L,
            DataKind.Float => 1.5f,
            DataKind.Double => 1.5,
            DataKind.Decimal => new BigDecimal(type.Precision >= 4 ? 1234 : 1, type.Scale ?? 0),
            DataKind.Bytes => Encoding.ASCII.GetBytes(type.Size is { } size ? new string('x', size) : Text),
            DataKind.Enum when type.Symbols.Count > 0 => type.Symbols[0],
            DataKind.Uuid => Guid.NewGuid().ToString(),
            DataKind.Date => DateOnly.FromDateTime(now.UtcDateTime),
            DataKind.Time => TimeOnly.FromDateTime(now.UtcDateTime),
            DataKind.Timestamp => now,
            DataKind.LocalTimestamp => Value.FromLocalTimestamp(now),
            DataKind.Duration => (Duration)TimeSpan.FromMinutes(1),
            _ => Text,
        };
    }

    /// <summary>Proposes candidates for each subschema and takes the first that the validator accepts.</summary>
    private sealed class RuleSampler(DateTimeOffset now)
    {
        private const int MaxItems = 100;

        private static readonly string[] ValueKeywords = ["const", "examples", "default", "enum"];

        private readonly List<JsonRule> _path = [];
        private int _values;

        /// <summary>Returns a valid value, or else the first candidate, or null if a limit is reached.</summary>
        public JsonElement? Sample(JsonRule rule, bool isMinimal, int depth)
        {
            if (++_values > MaxValues || depth > MaxDepth)
                return null;
            JsonElement? first = null;
            foreach (var parts in Alternatives(rule, isMinimal))
            {
                foreach (var candidate in Candidates(parts, isMinimal || _values > MaxOptionalValues || parts.Exists(_path.Contains), depth))
                {
                    if (IsValid(rule, candidate))
                        return candidate;
                    first ??= candidate;
                }
            }
            return first;
        }

        // Each alternative is a list of subschemas that apply together. A minimal sample tries those that cannot nest first.
        private static IEnumerable<List<JsonRule>> Alternatives(JsonRule rule, bool isMinimal)
        {
            var common = Flatten(rule, []);
            if (common.Select(part => part.OneOf ?? part.AnyOf).FirstOrDefault(list => list is not null) is not { } branches)
                return [common];
            return branches.Select(branch => Flatten(branch, [.. common]))
                .OrderBy(parts => isMinimal ? parts.Exists(part => part.Properties.Count > 0) : parts.Exists(part => part.Types is ["null"]));
        }

        private static List<JsonRule> Flatten(JsonRule rule, List<JsonRule> parts)
        {
            if (parts.Contains(rule) || parts.Count > MaxItems)
                return parts;
            parts.Add(rule);
            foreach (var inner in rule.References.Select(reference => reference.Value).OfType<JsonRule>().Concat(rule.AllOf ?? []))
                Flatten(inner, parts);
            return parts;
        }

        private IEnumerable<JsonElement> Candidates(List<JsonRule> parts, bool isMinimal, int depth)
        {
            var types = parts.Find(part => part.Types is not null)?.Types ?? [parts.Exists(part => part.Properties.Count > 0) ? "object" : "string"];
            var generated = types.OrderBy(type => (type == "null") != isMinimal).SelectMany(type => type switch
            {
                "object" => Objects(parts, isMinimal, depth),
                "array" => Arrays(parts, isMinimal, depth),
                "string" => Strings(parts),
                "integer" or "number" => Numbers(parts),
                "boolean" => [JsonElement.Parse("true")],
                _ => [JsonElement.Parse("null")],
            });
            return parts.SelectMany(Declared).Take(MaxItems).Concat(generated);
        }

        private static IEnumerable<JsonElement> Declared(JsonRule rule) => ValueKeywords.SelectMany(keyword => rule.Find(keyword) switch
        {
            { ValueKind: JsonValueKind.Array } list when keyword is "examples" or "enum" => list.EnumerateArray(),
            { } value => [value],
            _ => Enumerable.Empty<JsonElement>(),
        });

        private IEnumerable<JsonElement> Objects(List<JsonRule> parts, bool isMinimal, int depth)
        {
            var required = parts.SelectMany(part => part.Required.Keys).ToHashSet();
            var members = new Dictionary<string, JsonElement>();
            _path.AddRange(parts);
            foreach (var (name, rule) in parts.SelectMany(part => part.Properties))
            {
                var isRequired = required.Contains(name);
                if ((isRequired || !isMinimal) && Sample(rule, isMinimal, depth + 1) is { } value && (isRequired || IsValid(rule, value)))
                    members.TryAdd(name, value);
            }
            _path.RemoveRange(_path.Count - parts.Count, parts.Count);
            foreach (var name in required)
                members.TryAdd(name, JsonSerializer.SerializeToElement(Text));
            yield return JsonSerializer.SerializeToElement(members);
            // Optional properties may exclude each other.
            yield return JsonSerializer.SerializeToElement(members.Where(member => required.Contains(member.Key)).ToDictionary());
        }

        private IEnumerable<JsonElement> Arrays(List<JsonRule> parts, bool isMinimal, int depth)
        {
            var rule = parts.Find(part => part.Items is not null || part.Tuple.Length > 0) ?? parts[0];
            var minimum = parts.Max(part => part.ItemCount.Min?.ToInt32() ?? 0);
            var count = Math.Clamp(isMinimal ? minimum : Math.Max(minimum, Math.Max(1, rule.Tuple.Length)), 0, MaxItems);
            var items = new JsonElement?[count];
            _path.AddRange(parts);
            for (var index = 0; index < count; index++)
            {
                var item = rule.Tuple.ElementAtOrDefault(index) ?? rule.Items ?? rule.Contains;
                items[index] = item is null ? JsonSerializer.SerializeToElement(Text) : Sample(item, isMinimal, depth + 1);
            }
            _path.RemoveRange(_path.Count - parts.Count, parts.Count);
            yield return JsonSerializer.SerializeToElement(items);
            yield return JsonElement.Parse("[]");
        }

        private IEnumerable<JsonElement> Strings(List<JsonRule> parts)
        {
            var text = parts.Select(part => part.Find("format")?.ToString()).FirstOrDefault(format => format is not null) switch
            {
                "date-time" => ((Timestamp)now).ToString(),
                "date" => now.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
                "time" => now.ToString("HH:mm:ss'Z'", CultureInfo.InvariantCulture),
                "uuid" => Guid.NewGuid().ToString(),
                "email" => "user@example.com",
                "uri" => "https://example.com",
                _ => Text,
            };
            text = text.PadRight(Math.Clamp(parts.Max(part => part.Length.Min?.ToInt32() ?? 0), 0, MaxFixedBytes), 'x');
            yield return JsonSerializer.SerializeToElement(text[..Math.Clamp(parts.Min(part => part.Length.Max?.ToInt32() ?? text.Length), 0, text.Length)]);
        }

        private static IEnumerable<JsonElement> Numbers(List<JsonRule> parts)
        {
            var limits = parts.SelectMany(part => new[] { part.Range.Min, part.Range.Max, part.MultipleOf, part.ExclusiveRange.Min, part.ExclusiveRange.Max })
                .OfType<JsonNumber>().Select(limit => double.Parse(limit.ToString(), CultureInfo.InvariantCulture)).DefaultIfEmpty().ToList();
            var step = parts.Find(part => part.MultipleOf is not null)?.MultipleOf is { } multiple
                ? double.Parse(multiple.ToString(), CultureInfo.InvariantCulture) : 1;
            double[] numbers = [1, .. limits, .. limits.Select(limit => (Math.Floor(limit / step) + 1) * step), limits.Min() - step, limits.Average()];
            return numbers.Where(double.IsFinite).Select(number => JsonSerializer.SerializeToElement(number));
        }

        private static bool IsValid(JsonRule rule, JsonElement value)
        {
            try
            {
                JsonSchemaValidator.Validate(rule, value);
                return true;
            }
            catch (DataMismatchException)
            {
                return false;
            }
        }
    }
}
