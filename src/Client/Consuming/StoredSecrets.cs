namespace Platform.Client.Consuming;

/// <summary>
/// Recognizes the records in which Connect and the schema registry store credentials. Their APIs mask those, so whatever
/// shows records on behalf of others must too. It goes by content, because the topics can have any name.
/// </summary>
internal static class StoredSecrets
{
    /// <summary>The value that is shown instead. It is valid as JSON and as text.</summary>
    public static readonly ReadOnlyMemory<byte> Placeholder = "\"[hidden: this record can contain credentials]\""u8.ToArray();

    public static bool AreIn(ReadOnlySpan<byte> value) =>
        IsConnectConfig(value) || IsConnectSessionKey(value) || IsExporterOrKey(value);

    public static ReadOnlyMemory<byte>? Hide(ReadOnlyMemory<byte>? value) =>
        value is { } bytes && AreIn(bytes.Span) ? Placeholder : value;

    public static IReadOnlyList<ConsumeResult> Hide(IReadOnlyList<ConsumeResult> records) =>
        records.Any(static record => record.Value is { } value && AreIn(value.Span))
            ? [.. records.Select(static record => record with { Value = Hide(record.Value) })]
            : records;

    private static bool IsConnectConfig(ReadOnlySpan<byte> value) => value.StartsWith("""{"properties":{"""u8)
        && (Has(value, "\"connector.class\":"u8) || Has(value, "\"task.class\":"u8));

    private static bool IsConnectSessionKey(ReadOnlySpan<byte> value) =>
        value.StartsWith("""{"key":"""u8) && Has(value, "\"algorithm\":"u8) && Has(value, "\"creation-timestamp\":"u8);

    private static bool IsExporterOrKey(ReadOnlySpan<byte> value) => value.StartsWith("""{"name":"""u8)
        && ((Has(value, "\"contextType\":"u8) && Has(value, "\"subjectRenameFormat\":"u8))
            || (Has(value, "\"kmsKeyId\":"u8) && Has(value, "\"kmsProps\":"u8)));

    private static bool Has(ReadOnlySpan<byte> value, ReadOnlySpan<byte> text) => value.IndexOf(text) >= 0;
}
