namespace Platform.Connectors.S3;

/// <summary>A file format.</summary>
/// <param name="Extension">The end of an object's key.</param>
/// <param name="CreateWriter">Starts an object whose values have this schema. It throws <see cref="DataException"/> if the format cannot hold them.</param>
internal sealed record ObjectFormat(string Extension, Func<Schema?, IObjectWriter> CreateWriter)
{
    public bool RequiresStructs { get; init; }
}

/// <summary>Builds the content of one object in memory.</summary>
internal interface IObjectWriter
{
    /// <summary>The approximate number of bytes that the writer holds.</summary>
    long Size { get; }

    /// <exception cref="DataException">The record does not fit the format. The content is unchanged.</exception>
    void Add(SinkRecord record);

    /// <summary>Throws what <see cref="Add"/> would throw, but adds nothing.</summary>
    void Check(SinkRecord record);

    /// <summary>Returns the content. A retry may call it again.</summary>
    Task<ArraySegment<byte>> FinishAsync(CancellationToken cancellation);
}
