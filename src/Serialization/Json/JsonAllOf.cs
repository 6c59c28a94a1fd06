using Platform.Serialization.Languages;

namespace Platform.Serialization.Json;

/// <summary>Finds the one schema that an allOf comes to, where it is clear enough for a column.</summary>
internal static class JsonAllOf
{
    /// <summary>What a reference means in the end.</summary>
    /// <exception cref="LogicalTypeException">It means itself.</exception>
    public static JsonSchemaNode Follow(JsonSchemaNode node)
    {
        var passed = 0;
        while (node is ReferenceNode { Target: { } target })
        {
            node = ++passed <= LogicalLimits.MaxDepth ? target
                : throw new LogicalTypeException("a $ref resolves only to other references", LogicalRule.CYCLIC_TYPE);
        }
        return node;
    }

    /// <exception cref="LogicalTypeException">It comes to none.</exception>
    public static JsonSchemaNode Simplify(CombinedNode all)
    {
        if (all.Branches.Any(part => part is ConditionalNode or NotNode))
            throw new LogicalTypeException("a column type cannot be conditional: if and not are unsupported");
        var merged = new ObjectNode { Source = all.Source };
        Merge(all, merged, [], depth: 0);
        return merged.Properties.Count > 0 ? merged : Values(all) ?? Scalar(all) ?? Other(all)
            ?? throw new LogicalTypeException("the schemas of an allOf do not resolve to a single type");
    }

    private static void Merge(JsonSchemaNode part, ObjectNode into, HashSet<JsonSchemaNode> seen, int depth)
    {
        if (depth > LogicalLimits.MaxDepth)
            throw LogicalTypeException.TooDeep();
        part = Follow(part);
        if (!seen.Add(part))
            return;
        if (part is CombinedNode { Criterion: CombinedCriterion.AllOf } all)
        {
            foreach (var inner in all.Branches)
                Merge(inner, into, seen, depth + 1);
        }
        if (part is not ObjectNode json)
            return;
        foreach (var (name, property) in json.Properties)
        {
            into.Properties[name] = property;
            into.Required.Remove(name);
            if (json.Required.Contains(name))
                into.Required.Add(name);
        }
    }

    // A text, or a text or null, that is one of some values. With a bound it stays a text, because only texts have one.
    private static JsonSchemaNode? Values(CombinedNode all)
    {
        if (all.Branches.Count != 2 || all.Branches.FirstOrDefault(part => part is EnumNode or ConstNode) is not { } values
            || all.Branches.FirstOrDefault(part => TextIn(part) is not null) is not { } type)
            return null;
        if (TextIn(type) is not { MinLength: null, MaxLength: null })
            return type;
        var texts = (values is EnumNode several ? several.Values : [((ConstNode)values).Value])
            .Where(value => value != JsonLogicalScalars.Null).ToList();
        var symbols = new EnumNode(texts.Count > 0 ? texts : [JsonLogicalScalars.Null]);
        return type is StringNode ? symbols : new CombinedNode(CombinedCriterion.AnyOf, [symbols, new NullNode()]);
    }

    private static StringNode? TextIn(JsonSchemaNode part) => part switch
    {
        StringNode text => text,
        CombinedNode { Criterion: not CombinedCriterion.AllOf, Branches: [StringNode text, NullNode] } => text,
        CombinedNode { Criterion: not CombinedCriterion.AllOf, Branches: [NullNode, StringNode text] } => text,
        _ => null,
    };

    // Values and formats narrow a type, and a column has the whole of it.
    private static JsonSchemaNode? Scalar(CombinedNode all)
    {
        if (all.Branches.LastOrDefault(part => part is CombinedNode) is { } combined)
            return combined;
        var hasFormat = JsonLogicalScalars.Has(all, "format");
        if (all.Branches.Any(part => part is EnumNode or ConstNode))
            return Last<StringNode>(all) ?? Last<NumberNode>(all) ?? Last<BooleanNode>(all);
        return hasFormat && Last<StringNode>(all) is not null ? Last<NumberNode>(all) : null;
    }

    // Keywords of objects beside another type say nothing of it.
    private static JsonSchemaNode? Other(CombinedNode all)
    {
        if (all.Branches.Count != 2 || all.Branches.OfType<ObjectNode>().ToList() is not [var json])
            return null;
        var other = all.Branches.First(part => part != json);
        return !JsonLogicalScalars.Has(json.Source is null ? all : json, "type")
            || (json.Required.Count == 0 && other is ArrayNode) ? other : null;
    }

    private static JsonSchemaNode? Last<T>(CombinedNode all)
        where T : JsonSchemaNode => all.Branches.OfType<T>().LastOrDefault();
}
