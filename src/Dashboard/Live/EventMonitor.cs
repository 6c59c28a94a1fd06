using Microsoft.Extensions.Hosting;
using Platform.Client.Observability;
using Platform.Operations.Health;

namespace Platform.Dashboard.Live;

/// <summary>Collects what brokers tell of the past, and what the console sees itself, for all viewers. It keeps what it has heard, also of a broker that is
/// gone by now; a cluster without such brokers has no story.</summary>
internal sealed class EventMonitor : BackgroundService
{
    private const string Kind = "event";

    // Most events that are kept, and for how long.
    private const int Capacity = 5_000;
    private static readonly TimeSpan Kept = TimeSpan.FromDays(7);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private readonly Lock _lock = new();
    private readonly Dictionary<string, ClusterEventView> _heard = [];
    private readonly ClusterEventReader _reader;
    private readonly DashboardOptions _options;
    private readonly ConsoleTopic _topic;
    private ClusterEvents? _taken;

    public EventMonitor(AdminClient admin, DashboardOptions options, ConsoleTopic topic)
    {
        (_reader, _options, _topic) = (new ClusterEventReader(admin), options, topic);
        topic.Read<ClusterEventView>(Kind, Remember);
    }

    /// <summary>Events, the newest first.</summary>
    public IReadOnlyList<ClusterEventView> Events { get; private set; } = [];

    /// <summary>The same with what happened to many partitions at once as one, the newest first.</summary>
    public IReadOnlyList<ClusterEventGroup> Groups { get; private set; } = [];

    /// <summary>Who could not be asked in the last round, in words.</summary>
    public IReadOnlyList<string> Missing { get; private set; } = [];

    /// <summary>Adds what this console has seen itself.</summary>
    public void Tell(IEnumerable<ClusterEventView> events)
    {
        lock (_lock)
        {
            foreach (var told in events.Where(told => _heard.GetValueOrDefault(told.Key)?.Text != told.Text))
                _topic.Keep(Kind, told.Key, _heard[told.Key] = told);
            ForgetOld();
            Events = [.. _heard.Values.OrderByDescending(told => told.TimeMs)];
            Groups = [.. ClusterEventGroup.Of(Events.Reverse()).Reverse()];
        }
    }

    /// <summary>Asks once.</summary>
    public async Task ReadAsync(CancellationToken cancellation)
    {
        try
        {
            Take(await _reader.ReadAsync(cancellation));
        }
        catch (Exception error) when (error is KafkaException || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            Miss($"the cluster cannot be reached: {error.Message}");
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // An answer that cannot be understood must not end the dashboard: the next one may be better.
            Miss($"a response could not be parsed: {error.Message}");
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, _options.TimeProvider);
        try
        {
            do
                await ReadAsync(stoppingToken);
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    private void Miss(string why) => (Missing, _taken) = ([why], null);

    private void Take(ClusterEvents read)
    {
        if (ReferenceEquals(read, _taken))
            return;
        _taken = read;
        Tell(read.Events);
        Missing = read.Missing;
    }

    private void Remember(string key, ClusterEventView? told)
    {
        lock (_lock)
            if (told is { Key: not null, Kind: not null, Subject: not null, Text: not null, Nodes: not null })
                _heard.TryAdd(key, told);
    }

    private void ForgetOld()
    {
        var since = (_options.TimeProvider.GetUtcNow() - Kept).ToUnixTimeMilliseconds();
        var old = _heard.Values.Where(told => told.TimeMs < since)
            .Concat(_heard.Values.OrderByDescending(told => told.TimeMs).Skip(Capacity)).Select(told => told.Key).Distinct().ToList();
        foreach (var key in old)
        {
            _heard.Remove(key);
            _topic.Keep<ClusterEventView>(Kind, key, null);
        }
    }
}
