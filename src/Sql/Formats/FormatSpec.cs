namespace Platform.Sql.Formats;

/// <summary>How Protobuf, which has no null, writes a null in a column of a scalar type.</summary>
internal enum ProtobufNulls
{
    /// <summary>As zero, false or empty.</summary>
    Default,

    /// <summary>As an unset field with the label <c>optional</c>.</summary>
    Optional,

    /// <summary>As an unset wrapper, such as google.protobuf.StringValue.</summary>
    Wrapper,
}

/// <summary>The format of a topic's keys or values. The name is in upper case, such as JSON.</summary>
internal sealed record FormatSpec(string Name)
{
    /// <summary>The delimiter of DELIMITED. Null means a comma.</summary>
    public char? Delimiter { get; init; }

    /// <summary>The registered schema that is used for writing, in place of one that is derived from the columns.</summary>
    public int? SchemaId { get; init; }

    /// <summary>The name of the Avro record or the Protobuf message.</summary>
    public string? FullName { get; init; }

    public ProtobufNulls Nulls { get; init; }

    /// <summary>
    /// Whether a single column is a field of a record. False means that the column's value stands alone, as a single key column does.
    /// It has no effect with several columns, or in a format that offers no choice.
    /// </summary>
    public bool IsWrapped { get; init; } = true;
}
