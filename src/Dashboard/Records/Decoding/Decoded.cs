namespace Platform.Dashboard.Records.Decoding;

/// <summary>What bytes turned out to be.</summary>
public enum ContentKind
{
    /// <summary>Nothing: the protocol's null.</summary>
    Null,
    /// <summary>Text.</summary>
    Text,
    /// <summary>JSON, or something that was turned into it.</summary>
    Json,
    /// <summary>Bytes that say nothing to a person.</summary>
    Binary,
}

/// <summary>How bytes are to be read.</summary>
public enum ContentFormat
{
    /// <summary>By what they look like.</summary>
    Auto,
    /// <summary>As text in UTF-8.</summary>
    Text,
    /// <summary>By the schema that the record names.</summary>
    Schema,
    /// <summary>As a whole number of 4 bytes.</summary>
    Int32,
    /// <summary>As a whole number of 8 bytes.</summary>
    Int64,
    /// <summary>As a floating-point number of 8 bytes.</summary>
    Double,
    /// <summary>As a UUID of 16 bytes.</summary>
    Uuid,
    /// <summary>As bytes.</summary>
    Binary,
}

/// <summary>A key or value in a form that can be searched and shown.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Bytes">JSON or text in UTF-8, or the bytes themselves; valid as long as the record.</param>
/// <param name="Format">In words, such as "Avro, schema 12".</param>
/// <param name="Problem">Why it could not be decoded as it should, or null.</param>
internal readonly record struct Decoded(ContentKind Kind, ReadOnlyMemory<byte> Bytes, string Format, string? Problem = null)
{
    /// <summary>The schema that it was decoded with, if any.</summary>
    public RecordSchema? Schema { get; init; }

    /// <summary>The type of a number or a UUID; null for other content.</summary>
    public ContentFormat? PlainType { get; init; }
}
