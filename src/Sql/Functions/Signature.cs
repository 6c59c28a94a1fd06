using Platform.Sql.Types;

namespace Platform.Sql.Functions;

internal sealed record Parameter(string Name, TypePattern Type, bool IsOptional, bool IsVariadic)
{
    public override string ToString()
    {
        if (IsOptional)
            return $"[{Name} {Type}]";
        return IsVariadic ? $"{Name} {Type}..." : $"{Name} {Type}";
    }
}

/// <summary>The parameters and the result of one variant of a function.</summary>
internal sealed record Signature(IReadOnlyList<Parameter> Parameters, TypePattern Result)
{
    /// <summary>Parses a declaration such as <c>text STRING, length INT?, more ANY... -> STRING</c>.</summary>
    public static Signature Parse(string text)
    {
        var parts = text.Split("->", StringSplitOptions.TrimEntries);
        return new Signature([.. TypePattern.SplitList(parts[0]).Select(ParseParameter)], TypePattern.Parse(parts[1]));
    }

    /// <summary>The type that each of a number of arguments must have, or null if the signature does not take that many.</summary>
    public TypePattern[]? PatternsFor(int count)
    {
        var required = Parameters.Count(parameter => !parameter.IsOptional && !parameter.IsVariadic);
        if (count < required)
            return null;
        if (!Parameters.Any(parameter => parameter.IsVariadic))
            return count > Parameters.Count ? null : [.. Parameters.Take(count).Select(parameter => parameter.Type)];
        return [.. Parameters.SelectMany(parameter => Enumerable.Repeat(parameter.Type, parameter.IsVariadic ? count - required : 1))];
    }

    /// <summary>Returns the types of the variables if the arguments fit. A null type stands for a lambda.</summary>
    public Dictionary<string, SqlType>? Match(IReadOnlyList<SqlType?> arguments, bool allowsConversion)
    {
        if (PatternsFor(arguments.Count) is not { } patterns)
            return null;
        var bindings = new Dictionary<string, SqlType>();
        for (var index = 0; index < patterns.Length; index++)
        {
            if (patterns[index].IsLambda != arguments[index] is null)
                return null;
            if (arguments[index] is { } type && !patterns[index].Accepts(type, allowsConversion, bindings))
                return null;
        }
        return bindings;
    }

    public override string ToString() => $"({string.Join(", ", Parameters)})";

    private static Parameter ParseParameter(string text)
    {
        var parts = text.Split(' ', 2);
        return new Parameter(parts[0], TypePattern.Parse(parts[1].TrimEnd('?', '.')), text.EndsWith('?'), text.EndsWith('.'));
    }
}
