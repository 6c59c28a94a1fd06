using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Platform.Serialization.Json;

namespace Platform.Serialization.Codecs;

/// <summary>The rules of one JSON schema and of the places that it refers to.</summary>
internal sealed class JsonRules(JsonSchemaResources resources)
{
    private readonly ConcurrentDictionary<string, JsonRule> _byUri = new(StringComparer.Ordinal);

    public JsonRule Root => new(this, resources.Root);

    public JsonRule Resolve(JsonPlace from, string reference)
    {
        var (uri, place) = resources.Resolve(from, reference);
        return _byUri.GetOrAdd(uri, _ => new JsonRule(this, place));
    }
}

/// <summary>The keywords of one subschema, indexed so that validation takes constant time for each value.</summary>
/// <remarks>A keyword of the wrong form is ignored here. Registration rejects it if it can apply to the schema's type.</remarks>
internal sealed class JsonRule
{
    private const int MaxSharedSchemaBytes = 128;

    private static readonly string[] ReferenceKeywords = ["$ref", "$dynamicRef", "$recursiveRef"];
    private static readonly string[] DependencyKeywords = ["dependencies", "dependentRequired", "dependentSchemas"];

    private readonly JsonRules _rules;
    private readonly JsonPlace _place;

    public JsonRule(JsonRules rules, JsonPlace place)
    {
        _rules = rules;
        _place = JsonSchemaResources.Rebased(place);
        References = [.. ReferenceKeywords.Select(Text).OfType<string>().Select(Reference)];
        Types = Find("type") is { ValueKind: JsonValueKind.Array } ? Texts(Find("type")) : Text("type") is { } single ? [single] : null;
        Enum = Find("enum") is { ValueKind: JsonValueKind.Array } values ? [.. values.EnumerateArray().Select(JsonSchemaLoader.Canonical)] : null;
        Const = Find("const") is { } constant ? JsonSchemaLoader.Canonical(constant) : null;
        AllOf = Children("allOf");
        AnyOf = Children("anyOf");
        OneOf = Children("oneOf");
        Not = Child("not");
        If = Child("if");
        Then = Child("then");
        Else = Child("else");
        Pattern = Text("pattern") is { } pattern ? Compile(pattern) : null;
        Length = new(Number("minLength"), Number("maxLength"));
        Range = new(Number("minimum"), Number("maximum"));
        // In draft 4, exclusiveMinimum is a flag for minimum.
        ExclusiveRange = new(
            Flag("exclusiveMinimum") ? Range.Min : Number("exclusiveMinimum"),
            Flag("exclusiveMaximum") ? Range.Max : Number("exclusiveMaximum"));
        MultipleOf = Number("multipleOf");
        var hasPrefix = Find("prefixItems") is not null;
        Tuple = Children(hasPrefix ? "prefixItems" : "items") ?? [];
        Items = Child(!hasPrefix && Find("items") is { ValueKind: JsonValueKind.Array } ? "additionalItems" : "items");
        ItemCount = new(Number("minItems"), Number("maxItems"));
        HasUniqueItems = Flag("uniqueItems");
        Contains = Child("contains");
        ContainsCount = new(Number("minContains") ?? 1, Number("maxContains"));
        AddProperties();
        PatternProperties = [.. Members("patternProperties").Select(member => (Compile(member.Name), RuleFor(member.Value)))];
        AdditionalProperties = Child("additionalProperties");
        UnevaluatedProperties = Child("unevaluatedProperties");
        PropertyNames = Child("propertyNames");
        PropertyCount = new(Number("minProperties"), Number("maxProperties"));
        Required = Texts(Find("required")).Distinct().Index().ToDictionary(static name => name.Item, static name => name.Index);
        Dependencies = DependencyKeywords.SelectMany(Members).ToLookup(member => member.Name, member => (Texts(member.Value), RuleFor(member.Value)));
    }

    /// <summary>Whether this is the schema <c>false</c>.</summary>
    public bool AllowsNothing => _place.Element.ValueKind == JsonValueKind.False;

    /// <summary>Before draft 2019-09, keywords beside a <c>$ref</c> are ignored.</summary>
    public bool IsOnlyReference => References.Length > 0 && !_place.Dialect.ReferencesHaveSiblings();

    /// <summary>Resolved on first use, because a schema may refer to itself. Null for a reference to a draft's metaschema.</summary>
    public Lazy<JsonRule?>[] References { get; }

    public string[]? Types { get; }

    /// <summary>The allowed values in canonical form.</summary>
    public HashSet<string>? Enum { get; }

    public string? Const { get; }

    public JsonRule[]? AllOf { get; }

    public JsonRule[]? AnyOf { get; }

    public JsonRule[]? OneOf { get; }

    public JsonRule? Not { get; }

    public JsonRule? If { get; }

    public JsonRule? Then { get; }

    public JsonRule? Else { get; }

    public Lazy<Regex>? Pattern { get; }

    public Bounds Length { get; }

    public Bounds Range { get; }

    public Bounds ExclusiveRange { get; }

    public JsonNumber? MultipleOf { get; }

    /// <summary>The rules for the first items of an array.</summary>
    public JsonRule[] Tuple { get; }

    /// <summary>The rule for the items after <see cref="Tuple"/>.</summary>
    public JsonRule? Items { get; }

    public Bounds ItemCount { get; }

    public bool HasUniqueItems { get; }

    public JsonRule? Contains { get; }

    public Bounds ContainsCount { get; }

    public Dictionary<string, JsonRule> Properties { get; } = new(StringComparer.Ordinal);

    public (Lazy<Regex> Pattern, JsonRule Rule)[] PatternProperties { get; }

    public JsonRule? AdditionalProperties { get; }

    public JsonRule? UnevaluatedProperties { get; }

    public JsonRule? PropertyNames { get; }

    public Bounds PropertyCount { get; }

    /// <summary>The names of the required properties, each with its position in the schema.</summary>
    public Dictionary<string, int> Required { get; }

    /// <summary>For a property, the other properties and the rule that its presence requires.</summary>
    public ILookup<string, (string[] Required, JsonRule Rule)> Dependencies { get; }

    /// <summary>Gets a keyword as it is written, for a message.</summary>
    public JsonElement? Find(string keyword) =>
        _place.Element.ValueKind == JsonValueKind.Object && _place.Element.TryGetProperty(keyword, out var value) ? value : null;

    // A wide object repeats a few subschemas such as {"type": "string"}. Sharing their rules keeps them in the CPU cache.
    private void AddProperties()
    {
        var shared = new Dictionary<string, JsonRule>(StringComparer.Ordinal);
        foreach (var member in Members("properties"))
        {
            if (JsonMarshal.GetRawUtf8Value(member.Value).Length > MaxSharedSchemaBytes)
            {
                Properties[member.Name] = RuleFor(member.Value);
                continue;
            }
            var text = member.Value.GetRawText();
            if (!shared.TryGetValue(text, out var rule))
                shared[text] = rule = RuleFor(member.Value);
            Properties[member.Name] = rule;
        }
    }

    private Lazy<JsonRule?> Reference(string uri) => new(() => JsonDialects.IsMetaSchema(uri) ? null : _rules.Resolve(_place, uri));

    private static Lazy<Regex> Compile(string pattern) => new(() => EcmaPattern.Compile(pattern));

    private JsonRule RuleFor(JsonElement schema) => new(_rules, _place with { Element = schema });

    private JsonRule? Child(string keyword) => Find(keyword) is { } schema ? RuleFor(schema) : null;

    private JsonRule[]? Children(string keyword) =>
        Find(keyword) is { ValueKind: JsonValueKind.Array } list ? [.. list.EnumerateArray().Select(RuleFor)] : null;

    private IEnumerable<JsonProperty> Members(string keyword) =>
        Find(keyword) is { ValueKind: JsonValueKind.Object } members ? members.EnumerateObject() : [];

    private string? Text(string keyword) => Find(keyword) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    private JsonNumber? Number(string keyword) => Find(keyword) is { ValueKind: JsonValueKind.Number } number ? JsonNumber.Of(number) : null;

    private bool Flag(string keyword) => Find(keyword) is { ValueKind: JsonValueKind.True };

    private static string[] Texts(JsonElement? json) => json is { ValueKind: JsonValueKind.Array } list
        ? [.. list.EnumerateArray().Where(item => item.ValueKind == JsonValueKind.String).Select(item => item.GetString()!)]
        : [];

    /// <summary>A lower and an upper bound, each of which may be missing.</summary>
    public readonly record struct Bounds(JsonNumber? Min, JsonNumber? Max)
    {
        public bool IsUnbounded => Min is null && Max is null;
    }
}
