namespace Platform.Compatibility;

/// <summary>A client that writes numbered lines to a topic, one after another, until it is told to stop.</summary>
public sealed class LineWriter : IAsyncDisposable
{
    // By itself kcat gives up when it has lost its connections to all brokers for a moment; other programs go on.
    private const string GoesOn = "-E";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);
    private readonly TestProcess _kcat;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _feeding;

    private LineWriter(TestProcess kcat, string name)
    {
        _kcat = kcat;
        _feeding = FeedAsync(name);
    }

    /// <summary>The lines that it was given.</summary>
    public List<string> Lines { get; } = [];

    /// <summary>Begins to write, without losing or repeating a line whatever the brokers do.</summary>
    public static LineWriter Start(string name, string topic, params string[] kcat) => new(new TestCommand(
        "kcat", ["-P", GoesOn, "-t", topic, "-X", "enable.idempotence=true", "-X", "linger.ms=5", .. kcat]).Start(), name);

    /// <summary>Ends after the last line was acknowledged.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _feeding;
        await _kcat.EndInputAsync();
        Assert.Equal(0, await _kcat.ExitCodeAsync());
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _stop.Dispose();
        return _kcat.DisposeAsync();
    }

    private async Task FeedAsync(string name)
    {
        while (!_stop.IsCancellationRequested)
        {
            Lines.Add($"{name} {Lines.Count}");
            await _kcat.Input.WriteLineAsync(Lines[^1]);
            await Task.Delay(Pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
