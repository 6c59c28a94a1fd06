namespace Platform.Api.RestProxy.Idempotency;

/// <summary>
/// Writes an answer through to the client and keeps a copy up to a limit. A client that has gone does not end the request: the
/// copy is then what it gets when it asks again.
/// </summary>
internal sealed class AnswerCopy(Stream output, int maxBytes) : Stream
{
    private readonly MemoryStream _copy = new();
    private bool _isTooLong;
    private bool _hasGone;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>The whole answer, or null when it is longer than the limit.</summary>
    public byte[]? ToArray() => _isTooLong ? null : _copy.ToArray();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Keep(buffer.Span);
        await TryAsync(() => output.WriteAsync(buffer, cancellationToken));
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("responses must be written asynchronously");

    public override Task FlushAsync(CancellationToken cancellationToken) =>
        TryAsync(() => new ValueTask(output.FlushAsync(cancellationToken)));

    public override void Flush()
    {
        // Nothing is buffered here.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _copy.Dispose();
        base.Dispose(disposing);
    }

    private async Task TryAsync(Func<ValueTask> write)
    {
        if (_hasGone)
            return;
        try
        {
            await write();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            _hasGone = true;
        }
    }

    private void Keep(ReadOnlySpan<byte> buffer)
    {
        if (_isTooLong |= _copy.Length + buffer.Length > maxBytes)
            return;
        _copy.Write(buffer);
    }
}
