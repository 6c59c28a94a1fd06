using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Writing;

/// <summary>What typed text becomes.</summary>
public enum WriteAs
{
    /// <summary>Text in UTF-8.</summary>
    Text,
    /// <summary>JSON: as it was typed, after a check.</summary>
    Json,
    /// <summary>Data of a schema, typed as JSON.</summary>
    Schema,
    /// <summary>A whole number of 4 bytes.</summary>
    Int32,
    /// <summary>A whole number of 8 bytes.</summary>
    Int64,
    /// <summary>A floating-point number of 8 bytes.</summary>
    Double,
    /// <summary>A UUID of 16 bytes.</summary>
    Uuid,
    /// <summary>Bytes, typed in hexadecimal digits.</summary>
    Hex,
    /// <summary>JSON for the schema of the record that is being copied. See <see cref="ContentCopy"/>.</summary>
    OriginalSchema,
}

/// <summary>A key or value as a person typed it.</summary>
/// <param name="Text">The text; null for no key or no value, which is not the same as an empty one.</param>
/// <param name="As">What becomes of it.</param>
/// <param name="Subject">With <see cref="WriteAs.Schema"/>: its latest schema is taken.</param>
/// <param name="SchemaId">With <see cref="WriteAs.Schema"/>: this schema, whatever the subject has.</param>
public sealed record TypedContent(string? Text, WriteAs As = WriteAs.Text, string? Subject = null, int? SchemaId = null)
{
    /// <summary>Content that is already serialized.</summary>
    public static TypedContent Of(byte[] bytes) => new(Convert.ToHexString(bytes), WriteAs.Hex);
}

/// <summary>A record that is to be written.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Value">Its value.</param>
public sealed record RecordDraft(TypedContent Key, TypedContent Value)
{
    /// <summary>Its headers.</summary>
    public IReadOnlyList<RecordHeader> Headers { get; init; } = [];

    /// <summary>Partition; chosen by the key when null.</summary>
    public int? Partition { get; init; }

    /// <summary>The timestamp in ms since 1970; null for the current time.</summary>
    public long? TimestampMs { get; init; }

    /// <summary>Its position in an imported file, for error messages; null if it was typed.</summary>
    internal string? Place { get; init; }
}
