namespace Platform.Connectors.S3;

/// <summary>The source offset of one object.</summary>
/// <param name="ETag">Identifies the content. An object whose content has changed is read again.</param>
/// <param name="Records">The number of records that were read.</param>
/// <param name="IsComplete">Whether those are all.</param>
internal sealed record ObjectProgress(string ETag, long Records, bool IsComplete)
{
    /// <exception cref="ConnectException">The offset has another form.</exception>
    public static ObjectProgress From(OffsetMap offset)
    {
        var (etag, records, complete) = (offset["etag"], offset["records"], offset["complete"]);
        if (etag.Kind != ValueKind.String || records.Kind != ValueKind.Integer || complete.Kind != ValueKind.Boolean)
            throw new ConnectException($"The offset {offset} is invalid. It needs a string etag, an integer records and a boolean complete.");
        return new(etag.AsString(), records.AsInt64(), complete.AsBoolean());
    }

    public OffsetMap ToOffset() => new(("etag", ETag), ("records", Records), ("complete", IsComplete));
}
