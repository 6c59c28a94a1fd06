using Platform.Serialization.Json;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

internal sealed partial class JsonSchemaValidator
{
    private DataMismatchException? CheckArray(JsonRule rule, JsonElement data)
    {
        var count = data.GetArrayLength();
        if (CheckCount(rule.ItemCount, count, "items") is { } wrongCount)
            return wrongCount;
        if (rule.HasUniqueItems && data.EnumerateArray().Select(JsonSchemaLoader.Canonical).Distinct().Count() < count)
            return new("the items must be unique");
        var index = 0;
        var contained = 0;
        foreach (var item in data.EnumerateArray())
        {
            if (CheckPart(index < rule.Tuple.Length ? rule.Tuple[index] : rule.Items, item, index) is { } mismatch)
                return mismatch;
            if (rule.Contains is { } wanted && Fits(wanted, item, evaluated: null))
                contained++;
            index++;
        }
        return rule.Contains is null ? null : CheckCount(rule.ContainsCount, contained, "items that match \"contains\"");
    }

    private DataMismatchException? CheckObject(JsonRule rule, JsonElement data, HashSet<string>? evaluated)
    {
        if (CheckCount(rule.PropertyCount, data.GetPropertyCount(), "properties") is { } wrongCount)
            return wrongCount;
        if ((CheckRequired(rule, data) ?? CheckDependencies(rule, data, evaluated)) is { } missing)
            return missing;
        foreach (var member in data.EnumerateObject())
        {
            if (CheckProperty(rule, member.Name, member.Value, evaluated) is { } mismatch)
                return mismatch;
        }
        if (rule.UnevaluatedProperties is not { } rest)
            return null;
        foreach (var member in data.EnumerateObject())
        {
            if (evaluated!.Add(member.Name) && CheckPart(rest, member.Value, member.Name) is { } mismatch)
                return mismatch;
        }
        return null;
    }

    private static DataMismatchException? CheckRequired(JsonRule rule, JsonElement data)
    {
        if (rule.Required.Count == 0)
            return null;
        var isPresent = new bool[rule.Required.Count];
        foreach (var member in data.EnumerateObject())
        {
            if (rule.Required.TryGetValue(member.Name, out var position))
                isPresent[position] = true;
        }
        var missing = Array.IndexOf(isPresent, false);
        return missing < 0 ? null : new($"the property \"{rule.Required.First(name => name.Value == missing).Key}\" is missing");
    }

    private DataMismatchException? CheckDependencies(JsonRule rule, JsonElement data, HashSet<string>? evaluated)
    {
        if (rule.Dependencies.Count == 0)
            return null;
        // Looking up a property in a JsonElement scans all of them.
        var names = new HashSet<string>(data.GetPropertyCount());
        foreach (var member in data.EnumerateObject())
            names.Add(member.Name);
        foreach (var name in names)
        {
            foreach (var (required, dependent) in rule.Dependencies[name])
            {
                if (Array.Find(required, other => !names.Contains(other)) is { } absent)
                    return new($"the property \"{name}\" requires the property \"{absent}\"");
                if (Check(dependent, data, evaluated) is { } mismatch)
                    return mismatch;
            }
        }
        return null;
    }

    private DataMismatchException? CheckProperty(JsonRule rule, string name, JsonElement value, HashSet<string>? evaluated)
    {
        if (rule.PropertyNames is { } names && CheckPart(names, JsonSerializer.SerializeToElement(name, NameJson.Default.String), name) is { } badName)
            return badName;
        var isDeclared = rule.Properties.TryGetValue(name, out var declared);
        if (CheckPart(declared, value, name) is { } mismatch)
            return mismatch;
        foreach (var (pattern, patternRule) in rule.PatternProperties)
        {
            if (!pattern.Value.IsMatch(name))
                continue;
            isDeclared = true;
            if (CheckPart(patternRule, value, name) is { } patternMismatch)
                return patternMismatch;
        }
        if (isDeclared || rule.AdditionalProperties is not null)
            evaluated?.Add(name);
        return isDeclared ? null : CheckPart(rule.AdditionalProperties, value, name);
    }

    private DataMismatchException? CheckPart<TName>(JsonRule? rule, JsonElement value, TName name)
    {
        var mismatch = rule is null ? null : Check(rule, value, evaluated: null);
        mismatch?.PassesThrough(name);
        return mismatch;
    }

    [System.Text.Json.Serialization.JsonSerializable(typeof(string))]
    private sealed partial class NameJson : System.Text.Json.Serialization.JsonSerializerContext;
}
