using System.Text.Json;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;

namespace Platform.Connect.Mappings;

/// <summary>Derives a Connect schema from a JSON schema, as Confluent's JsonSchemaData does.</summary>
internal sealed class JsonSchemaToConnect(bool usesOptionalForNonRequired)
{
    private readonly ExpansionGuard _guard = new();

    public Schema Convert(JsonSchemaNode? node) => _guard.Enter(() => node is null ? UntypedJson.Schema : Annotate(node, TypeOf(node)));

    private static JsonElement? Property(JsonSchemaNode node, string name) =>
        node.Source is { ValueKind: JsonValueKind.Object } json && json.TryGetProperty(name, out var value) ? value : null;

    private static string? ConnectType(JsonSchemaNode node) => SchemaJson.TextOf(Property(node, ConfluentNames.Type));

    private static Schema Annotate(JsonSchemaNode node, Schema schema)
    {
        var keepsName = UntypedJson.Describes(schema) || ConfluentNames.IsUnion(schema);
        schema = SchemaJson.WithVersionAndParameters(schema, name => Property(node, name));
        schema = schema with { Name = keepsName ? schema.Name : node.Title ?? schema.Name, Doc = node.Description ?? schema.Doc };
        if (node.Default is not { ValueKind: not JsonValueKind.Null } json)
            return schema;
        try
        {
            return schema with { Default = new ValueImporter(schema, DataType.Any, new()).Import(UntypedJson.Read(json)) };
        }
        catch (Exception error) when (error is DataException or DataMismatchException)
        {
            // JSON Schema does not require a default to be valid.
            return schema;
        }
    }

    private static Schema LiteralsOf(IReadOnlyList<string> values) => values.All(value => value is "null" or ['"', ..])
        ? Schema.String with { IsOptional = values.Contains("null") }
        : UntypedJson.Schema;

    private Schema TypeOf(JsonSchemaNode node) => node switch
    {
        BooleanNode => Schema.Boolean,
        StringNode => ConnectType(node) == "bytes" ? Schema.Bytes : Schema.String,
        NumberNode number => ConfluentNames.Narrow(ConnectType(node), number.IsInteger ? Schema.Int64 : Schema.Float64),
        EnumNode literals => LiteralsOf(literals.Values),
        ConstNode literal => LiteralsOf([literal.Value]),
        ArrayNode { All: ObjectNode entry } when ConnectType(node) == "map" =>
            Schema.Map(Convert(entry.Properties.GetValueOrDefault("key")), Convert(entry.Properties.GetValueOrDefault("value"))),
        ArrayNode array => Schema.Array(Convert(array.Tuple.Count == 0 ? array.All : null)),
        ObjectNode { Properties.Count: 0, Patterns.Count: 0, Additional: not (null or EmptyNode or FalseNode) } map =>
            Schema.Map(Schema.String, Convert(map.Additional)),
        ObjectNode fields when fields.Properties.Count > 0 || Property(node, "properties") is not null => StructOf(fields),
        ReferenceNode reference => Convert(reference.Target),
        CombinedNode { Criterion: CombinedCriterion.AllOf } all => Convert(Merge(all)),
        CombinedNode choice => UnionOf(choice),
        _ => UntypedJson.Schema,
    };

    private static JsonSchemaNode? Merge(CombinedNode all)
    {
        var typed = all.Branches.Where(branch => branch is not (EnumNode or ConstNode or NotNode or ConditionalNode or EmptyNode)).ToList();
        if (typed.Count <= 1)
            return typed.FirstOrDefault() ?? all.Branches[0];
        try
        {
            return JsonAllOf.Simplify(all);
        }
        catch (LogicalTypeException)
        {
            return typed.Find(branch => branch is not CombinedNode);
        }
    }

    private Schema UnionOf(CombinedNode choice)
    {
        var branches = choice.Branches.Where(branch => branch is not NullNode).Select(Convert).ToList();
        var schema = branches is [var only]
            ? only
            : Schema.Struct(ConfluentNames.JsonOneOf,
                branches.Select((branch, index) => new SchemaField($"{ConfluentNames.JsonOneOf}.field.{index}", branch.Optional())));
        return branches.Count < choice.Branches.Count ? schema.Optional() : schema;
    }

    private Schema StructOf(ObjectNode node) => Schema.Struct(null, node.Properties
        .OrderBy(property => SchemaJson.NumberOf(Property(property.Value, ConfluentNames.Index)) ?? int.MaxValue)
        .Select(property =>
        {
            var schema = Convert(property.Value);
            return new SchemaField(property.Key, usesOptionalForNonRequired && !node.Required.Contains(property.Key) ? schema.Optional() : schema);
        }));
}
