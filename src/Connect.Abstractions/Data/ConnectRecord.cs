namespace Platform.Connect;

/// <summary>A key, a value or the value of a header.</summary>
/// <param name="Schema">The schema; null for schemaless data, in which an object is a map.</param>
/// <param name="Value">The value. The default is null.</param>
public readonly record struct SchemaAndValue(Schema? Schema, Value Value)
{
    /// <summary>Null without a schema, as in a tombstone.</summary>
    public static SchemaAndValue Null => new(null, Value.Null);

    /// <summary>Creates a string with an optional string schema.</summary>
    public static SchemaAndValue FromString(string? text) => new(OptionalString, text);

    private static Schema OptionalString { get; } = Schema.String.Optional();
}

/// <summary>A record header.</summary>
/// <param name="Name">The name. Several headers may have the same one.</param>
/// <param name="Data">The value.</param>
public readonly record struct ConnectHeader(string Name, SchemaAndValue Data);

/// <summary>A record between a connector and the converters. A transformation returns a changed copy, made with <c>with</c>.</summary>
public abstract record ConnectRecord
{
    /// <summary>The topic.</summary>
    public required string Topic { get; init; }

    /// <summary>The partition. For a source, null lets the producer choose.</summary>
    public int? Partition { get; init; }

    /// <summary>The key.</summary>
    public SchemaAndValue Key { get; init; } = SchemaAndValue.Null;

    /// <summary>The value.</summary>
    public SchemaAndValue Value { get; init; } = SchemaAndValue.Null;

    /// <summary>The timestamp in milliseconds since 1970. For a source, null means the time of sending.</summary>
    public long? Timestamp { get; init; }

    /// <summary>The headers, in order.</summary>
    public IReadOnlyList<ConnectHeader> Headers { get; init; } = [];
}

/// <summary>A record that a source task has read.</summary>
public sealed record SourceRecord : ConnectRecord
{
    /// <summary>The part of the source that the record comes from, such as a file or a table. Reuse one instance for all its records.</summary>
    public OffsetMap? SourcePartition { get; init; }

    /// <summary>Where reading continues after this record. Null leaves the stored offset unchanged.</summary>
    public OffsetMap? SourceOffset { get; init; }
}

/// <summary>A record for a sink task.</summary>
public sealed record SinkRecord : ConnectRecord
{
    /// <summary>The topic and partition before any transformation. Offsets always refer to it.</summary>
    public TopicPartition Origin { get; init; }

    /// <summary>The offset in <see cref="Origin"/>.</summary>
    public long Offset { get; init; }
}
