using System.Runtime.CompilerServices;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Derives the <see cref="DataType"/> of a JSON schema. Parts that no single type describes become <see cref="DataType.Any"/>.</summary>
internal sealed class JsonSchemaDataTypes
{
    private readonly Dictionary<JsonSchemaNode, DataType> _known = [];

    public static DataType Of(JsonSchemaNode root) => new JsonSchemaDataTypes().Convert(root);

    private DataType Convert(JsonSchemaNode? node)
    {
        if (node is null || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            return DataType.Any;
        if (_known.TryGetValue(node, out var known))
            return known;
        // Only a struct can contain itself. Any other cycle ends here.
        _known[node] = DataType.Any;
        return _known[node] = node switch
        {
            NullNode => DataType.Of(DataKind.Null),
            BooleanNode => DataType.Of(DataKind.Boolean),
            StringNode => DataType.Of(DataKind.String),
            NumberNode number => DataType.Of(number.IsInteger ? DataKind.Int64 : DataKind.Decimal),
            ArrayNode array => DataType.Array(Convert(array.All)),
            ObjectNode { Properties.Count: 0 } map => DataType.Map(DataType.Of(DataKind.String), Convert(map.Patterns.Count == 0 ? map.Additional : null)),
            ObjectNode fields => ConvertObject(fields),
            ReferenceNode reference => Convert(reference.Target),
            CombinedNode { Criterion: CombinedCriterion.AllOf } all => Convert(Simplify(all)),
            CombinedNode { Branches: [var only] } => Convert(only),
            CombinedNode { Branches: [NullNode, var other] } => Nullable(Convert(other)),
            CombinedNode { Branches: [var other, NullNode] } => Nullable(Convert(other)),
            _ => DataType.Any,
        };
    }

    private DataType ConvertObject(ObjectNode node)
    {
        var type = new DataType(DataKind.Struct) { Name = node.Title, IsOpen = true };
        _known[node] = type;
        var fields = new List<Field>();
        foreach (var (name, property) in node.Properties)
            fields.Add(new Field(name, Convert(property)) { IsOptional = !node.Required.Contains(name) });
        type.FieldArray = [.. fields];
        return type;
    }

    private static DataType Nullable(DataType type) => type.IsNullable ? type : DataType.Union(DataType.Of(DataKind.Null), type);

    private static JsonSchemaNode? Simplify(CombinedNode all)
    {
        // {"type": "string", "enum": [...]} is the most common case.
        if (all.Branches.FirstOrDefault(branch => branch is StringNode or NumberNode or BooleanNode) is { } scalar)
            return scalar;
        try
        {
            return JsonAllOf.Simplify(all);
        }
        catch (LogicalTypeException)
        {
            return null;
        }
    }
}
