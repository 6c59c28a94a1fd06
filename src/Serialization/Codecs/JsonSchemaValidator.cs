using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Platform.Serialization.Json;
using Platform.Serialization.Mapping;
using Platform.Serialization.Schemas;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Validates JSON against a schema. The keywords format, contentEncoding and unevaluatedItems are not checked.</summary>
/// <remarks>The checks return a mismatch instead of throwing it, because <c>anyOf</c>, <c>not</c> and <c>if</c> expect failures.</remarks>
internal sealed partial class JsonSchemaValidator
{
    /// <summary>Subschemas that may still be applied. Nested alternatives multiply.</summary>
    private long _budget;

    /// <exception cref="DataMismatchException">The data does not fit. The path is a JSON pointer.</exception>
    public static void Validate(JsonRule rule, JsonElement data)
    {
        var validator = new JsonSchemaValidator { _budget = ValueLimits.ValuesFor(JsonMarshal.GetRawUtf8Value(data).Length) };
        try
        {
            if (validator.Check(rule, data, evaluated: null) is not { } mismatch)
                return;
            mismatch.Path = "#" + mismatch.Path;
            throw mismatch;
        }
        catch (RegexMatchTimeoutException error)
        {
            throw new DataMismatchException(
                $"the pattern {DataMismatchException.Excerpt(error.Pattern)} took longer than the limit of {EcmaPattern.Timeout.TotalMilliseconds} ms");
        }
        catch (SchemaParseException error)
        {
            throw new DataMismatchException($"the schema is invalid: {error.Message}");
        }
    }

    /// <param name="rule">The subschema.</param>
    /// <param name="data">The value.</param>
    /// <param name="evaluated">Collects the properties that were checked, if an enclosing schema has unevaluatedProperties.</param>
    private DataMismatchException? Check(JsonRule rule, JsonElement data, HashSet<string>? evaluated)
    {
        if (--_budget < 0 || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
            throw new DataMismatchException(
                $"the schema is too complex to check within the limit of {ValueLimits.BaseValues} steps plus {ValueLimits.ValuesPerByte} for each byte");
        if (rule.AllowsNothing)
            return new("the schema allows no value here");
        var own = rule.UnevaluatedProperties is null || rule.IsOnlyReference ? evaluated : [];
        foreach (var reference in rule.References)
        {
            if (reference.Value is { } target && Check(target, data, own) is { } problem)
                return problem;
        }
        if (rule.IsOnlyReference)
            return null;
        var mismatch = CheckValue(rule, data) ?? CheckAlternatives(rule, data, own) ?? data.ValueKind switch
        {
            JsonValueKind.String => CheckString(rule, data),
            JsonValueKind.Number => CheckNumber(rule, data),
            JsonValueKind.Array => CheckArray(rule, data),
            JsonValueKind.Object => CheckObject(rule, data, own),
            _ => null,
        };
        if (own != evaluated)
            evaluated?.UnionWith(own!);
        return mismatch;
    }

    private static DataMismatchException? CheckValue(JsonRule rule, JsonElement data)
    {
        if (rule.Types is { } types && !HasAnyType(types, data))
            return new($"{rule.Find("type")?.GetRawText()} is expected, not {JsonScalarReader.Show(data)}");
        if (rule.Enum is { } allowed && !allowed.Contains(JsonSchemaLoader.Canonical(data)))
            return new($"{JsonScalarReader.Show(data)} is not one of the allowed values");
        if (rule.Const is { } constant && constant != JsonSchemaLoader.Canonical(data))
            return new($"{DataMismatchException.Excerpt(constant)} is expected, not {JsonScalarReader.Show(data)}");
        return null;
    }

    private DataMismatchException? CheckAlternatives(JsonRule rule, JsonElement data, HashSet<string>? evaluated)
    {
        foreach (var branch in rule.AllOf ?? [])
        {
            if (Check(branch, data, evaluated) is { } mismatch)
                return mismatch;
        }
        if (rule.AnyOf is { } anyOf && CountFitting(anyOf, data, evaluated, stopAt: evaluated is null ? 1 : int.MaxValue) == 0)
            return new("no alternative of anyOf matches");
        if (rule.OneOf is { } oneOf && CountFitting(oneOf, data, evaluated, stopAt: int.MaxValue) is var fitting and not 1)
            return new($"{fitting} of the alternatives of oneOf match, but exactly one must");
        if (rule.Not is { } forbidden && Check(forbidden, data, evaluated: null) is null)
            return new("the value matches the schema that \"not\" forbids");
        if (rule.If is not { } condition)
            return null;
        var consequence = Fits(condition, data, evaluated) ? rule.Then : rule.Else;
        return consequence is null ? null : Check(consequence, data, evaluated);
    }

    private int CountFitting(JsonRule[] branches, JsonElement data, HashSet<string>? evaluated, int stopAt)
    {
        var count = 0;
        foreach (var branch in branches)
        {
            if (Fits(branch, data, evaluated) && ++count == stopAt)
                break;
        }
        return count;
    }

    // Properties count as evaluated only if the subschema fits.
    private bool Fits(JsonRule rule, JsonElement data, HashSet<string>? evaluated)
    {
        HashSet<string>? own = evaluated is null ? null : [];
        if (Check(rule, data, own) is not null)
            return false;
        evaluated?.UnionWith(own!);
        return true;
    }

    private static DataMismatchException? CheckString(JsonRule rule, JsonElement data)
    {
        if (!rule.Length.IsUnbounded && CheckCount(rule.Length, data.GetString()!.EnumerateRunes().Count(), "characters") is { } mismatch)
            return mismatch;
        if (rule.Pattern is { } pattern && !pattern.Value.IsMatch(data.GetString()!))
            return new($"the text does not match {rule.Find("pattern")?.GetRawText()}");
        return null;
    }

    private static DataMismatchException? CheckNumber(JsonRule rule, JsonElement data)
    {
        if (rule.Range.IsUnbounded && rule.ExclusiveRange.IsUnbounded && rule.MultipleOf is null)
            return null;
        var number = JsonNumber.Of(data);
        if (number <= rule.ExclusiveRange.Min)
            return Expected($"more than {rule.ExclusiveRange.Min}", data);
        if (number >= rule.ExclusiveRange.Max)
            return Expected($"less than {rule.ExclusiveRange.Max}", data);
        if (number < rule.Range.Min)
            return Expected($"at least {rule.Range.Min}", data);
        if (number > rule.Range.Max)
            return Expected($"at most {rule.Range.Max}", data);
        return rule.MultipleOf is { } step && !number.IsMultipleOf(step) ? Expected($"a multiple of {step}", data) : null;
    }

    private static DataMismatchException Expected(string expected, JsonElement data) => new($"{expected} is expected, not {JsonScalarReader.Show(data)}");

    private static DataMismatchException? CheckCount(JsonRule.Bounds bounds, int count, string unit)
    {
        if (bounds.Min is { } min && count < min)
            return new($"at least {min} {unit} are expected, not {count}");
        return bounds.Max is { } max && count > max ? new($"at most {max} {unit} are expected, not {count}") : null;
    }

    private static bool HasAnyType(string[] types, JsonElement data)
    {
        foreach (var type in types)
        {
            if (HasType(type, data))
                return true;
        }
        return false;
    }

    private static bool HasType(string type, JsonElement data) => data.ValueKind switch
    {
        JsonValueKind.String => type == "string",
        JsonValueKind.Number => type == "number" || (type == "integer" && (data.TryGetInt64(out _) || JsonNumber.Of(data).IsInteger)),
        JsonValueKind.True or JsonValueKind.False => type == "boolean",
        JsonValueKind.Object => type == "object",
        JsonValueKind.Array => type == "array",
        _ => type == "null",
    };
}
