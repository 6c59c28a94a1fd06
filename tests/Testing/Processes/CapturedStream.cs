namespace Platform.Testing;

/// <summary>The text that a process has written to one stream so far.</summary>
public sealed class CapturedStream
{
    private readonly StringBuilder _text = new();

    public string Text
    {
        get
        {
            lock (_text)
                return _text.ToString().Replace(Environment.NewLine, "\n");
        }
    }

    /// <summary>The complete lines.</summary>
    public string[] Lines => Text.Split('\n')[..^1];

    internal async Task CopyFromAsync(Stream stream, CancellationToken stop)
    {
        // A StreamReader would hold a prompt back while it tries to fill its buffer.
        var decoder = Encoding.UTF8.GetDecoder();
        var bytes = new byte[16 * 1024];
        var characters = new char[Encoding.UTF8.GetMaxCharCount(bytes.Length)];
        try
        {
            while (await stream.ReadAsync(bytes, stop).ConfigureAwait(false) is > 0 and var count)
            {
                lock (_text)
                    _text.Append(characters, 0, decoder.GetChars(bytes, 0, count, characters, 0));
            }
        }
        catch (OperationCanceledException)
        {
            // The test has stopped reading.
        }
        await stream.DisposeAsync().ConfigureAwait(false);
    }
}
