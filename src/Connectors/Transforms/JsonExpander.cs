using System.Text;
using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Turns JSON text into a struct with an inferred schema, in which everything is optional.</summary>
internal sealed class JsonExpander(bool keepsNulls, bool adjustsNames)
{
    private static readonly Schema NullSchema = Schema.Bytes.Optional();
    private static readonly Schema Int32Schema = Schema.Int32.Optional();
    private static readonly Schema Int64Schema = Schema.Int64.Optional();
    private static readonly Schema DoubleSchema = Schema.Float64.Optional();
    private static readonly Schema BooleanSchema = Schema.Boolean.Optional();
    private static readonly Schema StringSchema = Schema.String.Optional();

    private readonly JsonDataReader _reader = new(NullDefaults.Never);

    // Equal schemas become one instance, so that the types of their structs are created only once.
    private readonly SchemaCache<Schema> _schemas = new(schema => schema);

    /// <exception cref="DataException">The text is not a JSON object or array, or an array mixes types.</exception>
    public SchemaAndValue Expand(string name, string json)
    {
        var value = _reader.Read(null, Encoding.UTF8.GetBytes(json));
        if (value.Kind is not (ValueKind.Map or ValueKind.Array))
            throw new DataException("It is not a JSON object or array.");
        var schema = _schemas[Infer(name, [value], depth: 0) ?? Schema.Array(StringSchema).Optional()];
        return new(schema, Convert(schema, value));
    }

    /// <summary>Finds the schema that fits all values at one place of the document. Returns null if they do not reveal a type.</summary>
    private Schema? Infer(string name, IEnumerable<Value> all, int depth)
    {
        if (depth > ValueLimits.MaxDepth / 2)
            throw new DataException($"It is nested deeper than {ValueLimits.MaxDepth / 2} levels.");
        var values = all.Where(value => !value.IsNull).ToList();
        return values.Select(value => value.Kind).Distinct().Order().ToArray() switch
        {
            [] => keepsNulls ? NullSchema : null,
            [ValueKind.String] => StringSchema,
            [ValueKind.Boolean] => BooleanSchema,
            [ValueKind.Integer] => values.TrueForAll(value => SchemaRules.IsInRange(SchemaType.Int32, value.AsInt64())) ? Int32Schema : Int64Schema,
            [ValueKind.Double] or [ValueKind.Integer, ValueKind.Double] => DoubleSchema,
            [ValueKind.Array] =>
                Infer(name, values.SelectMany(value => value.AsArray().ToArray()), depth + 1) is { } items ? Schema.Array(items).Optional() : null,
            [ValueKind.Map] => Schema.Struct(name, InferFields(name, values, depth)).Optional(),
            _ => throw new DataException($"The array '{DataMismatchException.Excerpt(name)}' has items of different types."),
        };
    }

    private IEnumerable<SchemaField> InferFields(string parent, List<Value> objects, int depth)
    {
        foreach (var field in objects.SelectMany(value => value.AsMap().ToArray()).GroupBy(entry => NameOf(entry.Key), entry => entry.Value))
        {
            if (Infer($"{parent}.{field.Key}", field, depth + 1) is { } schema)
                yield return new SchemaField(field.Key, schema);
        }
    }

    private string NameOf(Value key) => adjustsNames ? ChangeEvents.ToAvroName(key.AsString()) : key.AsString();

    private Value Convert(Schema schema, Value value)
    {
        if (value.Kind == ValueKind.Array)
            return Value.FromArray([.. value.AsArray().ToArray().Select(item => Convert(schema.ValueSchema!, item))]);
        if (value.Kind == ValueKind.Integer && schema.Type == SchemaType.Float64 && ScalarConversion.TryConvert(schema.DataType, ref value) is not null)
            throw new DataException("A double cannot hold one of its integers.");
        if (value.Kind != ValueKind.Map)
            return value;
        var fields = new Value[schema.Fields.Count];
        Array.Fill(fields, Value.Null);
        foreach (var (key, member) in value.AsMap().Span)
        {
            if (schema.IndexOf(NameOf(key)) is var index and >= 0)
                fields[index] = Convert(schema.Fields[index].Schema, member);
        }
        return schema.NewStruct(fields);
    }
}
