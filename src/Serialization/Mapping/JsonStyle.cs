namespace Platform.Serialization.Mapping;

/// <summary>Selects the JSON form of the values for which the schema formats disagree.</summary>
public sealed record JsonStyle
{
    /// <summary>JSON as people write it: decimals as numbers, ISO 8601 dates and times, base64, and unions without a wrapper.</summary>
    public static JsonStyle Plain { get; } = new();

    /// <summary>Avro's JSON encoding, which the REST proxy uses for Avro.</summary>
    public static JsonStyle Avro { get; } = new()
    {
        NamesUnionBranches = true,
        BytesAsLatin1 = true,
        DecimalsAsBytes = true,
        TimesAsNumbers = true,
        RequiresAllFields = true,
    };

    /// <summary>Protobuf's JSON mapping, which the REST proxy uses for Protobuf.</summary>
    public static JsonStyle Protobuf { get; } = new() { QuotesInt64 = true, UsesJsonNames = true };

    /// <summary>Whether a union value is always wrapped in an object that names its branch, as in <c>{"string": "a"}</c>. Otherwise
    /// the wrapper is optional, and it is written only where the bare value would be read as another branch.</summary>
    public bool NamesUnionBranches { get; init; }

    /// <summary>Whether binary data is a string with one character for each byte, instead of base64.</summary>
    public bool BytesAsLatin1 { get; init; }

    /// <summary>Whether a decimal is written as its Avro bytes. Numbers are still accepted as input.</summary>
    public bool DecimalsAsBytes { get; init; }

    /// <summary>Whether dates and times are written as the number that Avro stores. Input may use either form.</summary>
    public bool TimesAsNumbers { get; init; }

    /// <summary>Whether input must contain every field, including those with a default.</summary>
    public bool RequiresAllFields { get; init; }

    /// <summary>Whether 64-bit integers are written as strings, which JavaScript does not round.</summary>
    public bool QuotesInt64 { get; init; }

    /// <summary>Whether decimals are written as strings, which JSON parsers do not round.</summary>
    public bool QuotesDecimals { get; init; }

    /// <summary>Whether Protobuf fields are written with their lowerCamelCase JSON names. Input may use either name.</summary>
    public bool UsesJsonNames { get; init; }

    /// <summary>Whether the input comes from a program, not a person: a schema's default value or a stored JSON record. Such input
    /// never names a branch or quotes a number.</summary>
    internal bool IsLiteral { get; init; }
}
