namespace Platform.Connect.Tests;

/// <summary>An HTTP sink stops cleanly in the middle of one put, and then continues.</summary>
public sealed class HttpSinkStopTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>, IDisposable
{
    private static readonly TimeSpan SlowRequest = TimeSpan.FromSeconds(8);

    private readonly List<(string, string)> _workerConfigs = [("offset.flush.interval.ms", "600000")];
    private readonly RecordingServer _server = new();
    private readonly string _name = kafka.NewName("hook");

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task The_records_before_an_outage_are_not_sent_again()
    {
        _server.Respond = request => (request.Body == "2" ? 503 : 200, "");

        await StopAndContinueAsync(records: 4);
    }

    [Fact]
    public async Task A_put_that_would_outlast_the_graceful_timeout_repeats_nothing()
    {
        _server.Respond = _ =>
        {
            Thread.Sleep(50);
            return (200, "");
        };

        await StopAndContinueAsync(records: 300);
    }

    [Fact]
    public async Task The_records_before_a_request_that_hangs_are_not_sent_again()
    {
        var hanging = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var stopped = new ManualResetEventSlim();
        _server.Respond = request =>
        {
            if (request.Body != "2")
                return (200, "");
            hanging.SetResult();
            stopped.Wait(Eventually.Timeout);
            return (503, "");
        };
        _workerConfigs.Add(("task.shutdown.graceful.timeout.ms", "5000"));

        await StopAndContinueAsync(records: 4, () => hanging.Task.WaitAsync(Eventually.Timeout), stopped.Set);
    }

    [Fact]
    public async Task A_request_that_outlasts_the_default_graceful_timeout_is_not_sent_again()
    {
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _server.Respond = request =>
        {
            if (request.Body == "2" && received.TrySetResult())
                Thread.Sleep(SlowRequest);
            return (200, "");
        };

        await StopAndContinueAsync(records: 4, () => received.Task.WaitAsync(Eventually.Timeout));
    }

    private async Task StopAndContinueAsync(int records, Func<Task>? beforeStop = null, Action? afterStop = null)
    {
        string[] values = [.. Enumerable.Range(0, records).Select(number => $"{number}")];
        await kafka.ProduceAsync(_name, values);
        var cluster = kafka.NewCluster([.. _workerConfigs]);
        await using (var first = await TestWorker.StartAsync(cluster))
        {
            await first.PutAsync(_name, new Config(("connector.class", "io.confluent.connect.http.HttpSinkConnector"),
                ("topics", _name), ("http.api.url", _server.Url), ("value.converter", "StringConverter")));
            await Eventually.TrueAsync(() => _server.Accepted.Count >= 2);
            await (beforeStop?.Invoke() ?? Task.CompletedTask);
        }

        _server.Respond = _ => (200, "");
        afterStop?.Invoke();
        await using var second = await TestWorker.StartAsync(cluster);

        await Eventually.TrueAsync(() => _server.Accepted[^1].Body == values[^1]);
        Assert.Equal(values, _server.Accepted.Select(request => request.Body));
    }
}
