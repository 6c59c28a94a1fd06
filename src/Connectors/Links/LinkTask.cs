using System.Collections.Concurrent;
using Platform.Client;
using Platform.Connectors.Mirror;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;

namespace Platform.Connectors.Links;

/// <summary>
/// Runs the loops of a link. It passes no records to the worker, whose producer would assign new offsets, and it stores
/// no source offsets, because the mirror topics are its progress.
/// </summary>
internal sealed class LinkTask(PluginContext context) : SourceTask
{
    private const int PollMs = 250;
    private const int RefreshMs = 1000;
    private const int MaxRefreshMs = 10_000;

    /// <summary>A large cluster is refreshed less often, so that refreshes take at most a fifth of the time.</summary>
    private const int IdleFactor = 4;

    /// <summary>The worker pauses a task by not polling it.</summary>
    private const int PausedAfterMs = 2000;

    private readonly LinkState _state = new(new LinkSettings(context));
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentBag<Task> _loops = [];
    private readonly HashSet<int> _copiedBrokers = [];
    private LinkReporter? _reporter;
    private SchemaSync? _schemas;
    private ServiceSync? _services;
    private long _lastPollMs;
    private bool _hasSyncs;

    /// <summary>The wait between two refreshes of the topics. Tests shorten it.</summary>
    public int RefreshIntervalMs { get; init; } = RefreshMs;

    /// <summary>The wait between two reports. Tests shorten it.</summary>
    public int ReportIntervalMs { get; init; } = LinkReports.IntervalMs;

    /// <summary>A shorter problem can be the restart of a broker or a registry. Tests shorten it.</summary>
    public int LastingMs { get; init; } = 30_000;

    public override async ValueTask StartAsync(CancellationToken cancellation)
    {
        _state.EarlierReports = await MirrorClusters.RetryOutageAsync(async () =>
        {
            await LinkReports.EnsureTopicAsync(_state.Target, cancellation);
            var reports = await LinkReports.ReadAsync(_state.Target, cancellation);
            return reports.Where(one => one.Key.Link == context.ConnectorName)
                .ToDictionary(one => one.Key.Subject, one => one.Value);
        });
        _reporter = new LinkReporter(_state, LastingMs);
        var settings = _state.Settings;
        if (settings.Registries is var (source, target))
        {
            _schemas = new SchemaSync(source, target, settings.SchemaIdGap, settings.OwnerIn(_state.Target))
            {
                Keys = context.TaskId == 0 ? new KeySync(settings.Config, _state.Source) : null,
                Configs = context.TaskId == 0 && settings.CopiesRegistryConfigs
                    ? new(_state.Source, () => _state.SourceTopics.SchemasTopic)
                    : null,
                CopiedConfigs = _reporter.ItemsOf("#registry-configs"),
                CopiesCompatibility = !settings.CopiesRegistryConfigs,
            };
        }
        var schemaLoop = _schemas is null ? null : new SchemaLoop(_state, _schemas);
        var services = _services = new ServiceSync(_state);
        var groups = new GroupSync(_state, _reporter, services);
        var access = context.TaskId == 0 ? new AccessSync(_state, _reporter) : null;
        var refresh = new TopicRefresh(_state, new Promotion(_state, groups, _schemas, access, services));
        Start("topics", DifferenceKind.Topic, RefreshIntervalMs, async token =>
        {
            await refresh.RunAsync(token);
            StartCopiers();
            StartSyncs(groups, access, schemaLoop, services);
        });
        if (context.TaskId == 0)
            Start("handovers", DifferenceKind.Service, RefreshIntervalMs, services.HandOverAsync);
        Start("reports", DifferenceKind.Other, ReportIntervalMs, _reporter.ReportAsync);
    }

    public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
    {
        Volatile.Write(ref _lastPollMs, context.Time.SteadyMs());
        if (_loops.FirstOrDefault(loop => loop.IsCompleted) is { } failed)
            await failed;
        await Task.Delay(TimeSpan.FromMilliseconds(PollMs), context.Time, cancellation);
        return [];
    }

    public override async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        // The refresh can start a copier while it ends.
        while (_loops.TryTake(out var loop))
            await Background.WhenEnded(loop);
        _schemas?.Dispose();
        if (_services is not null)
            await _services.DisposeAsync();
        if (_reporter is not null)
            await _reporter.DisposeAsync();
        await _state.DisposeAsync();
        _stopping.Dispose();
    }

    // Only a refresh shows that the source is the right cluster, and whether the link has stopped.
    private void StartSyncs(GroupSync groups, AccessSync? access, SchemaLoop? schemas, ServiceSync services)
    {
        if (_hasSyncs)
            return;
        _hasSyncs = true;
        var offsetIntervalMs = context.Config.Get(ClusterLinkConnector.OffsetSyncMs);
        Start("group offsets", DifferenceKind.Group, offsetIntervalMs, groups.SyncAllAsync);
        var intervalMs = context.Config.Get(ClusterLinkConnector.MetadataSyncMs);
        var aclIntervalMs = (int?)context.Config.Get(ClusterLinkConnector.AclSyncMs) ?? intervalMs;
        if (access is not null)
            Start("ACLs and quotas", DifferenceKind.Acl, aclIntervalMs, access.RunAsync);
        if (schemas is not null)
            Start("schemas", DifferenceKind.Schema, intervalMs, schemas.RunAsync);
        if (context.TaskId != 0)
            return;
        Start("services", DifferenceKind.Service, intervalMs, services.RunAsync);
        var exclusionIntervalMs = int.CreateSaturating((long)intervalMs * ExclusionLoop.IntervalFactor);
        Start("exclusions", DifferenceKind.Other, exclusionIntervalMs, new ExclusionLoop(_state, _reporter!).RunAsync);
    }

    private void StartCopiers()
    {
        foreach (var broker in _state.Source.Cluster.Metadata.Brokers.Keys.Where(_copiedBrokers.Add))
        {
            var copier = new BrokerCopier(_state, broker);
            Start($"records of broker {broker}", DifferenceKind.Records, intervalMs: 0, copier.CopyOnceAsync);
        }
    }

    private void Start(string subject, DifferenceKind kind, int intervalMs, Func<CancellationToken, Task> step) =>
        _loops.Add(Background.Run(context.Time, () => RepeatAsync(subject, kind, intervalMs, step, _stopping.Token)));

    // A promotion repeats the steps that copy something, and waits while one of them fails.
    private static Difference FailureOf(string subject, DifferenceKind kind, Exception error) =>
        new(kind, $"The link cannot update its {subject}: {error.Message}")
        {
            Blocks = kind switch
            {
                DifferenceKind.Other => Blocks.Nothing,
                DifferenceKind.Service => Blocks.FullPromotion,
                _ => Blocks.AnyPromotion,
            },
        };

    private async Task RepeatAsync(
        string subject, DifferenceKind kind, int intervalMs, Func<CancellationToken, Task> step,
        CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            var startedMs = context.Time.SteadyMs();
            if (startedMs - Volatile.Read(ref _lastPollMs) > PausedAfterMs)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(PollMs), context.Time, stopping);
                continue;
            }
            var waitMs = RefreshMs;
            try
            {
                await step(stopping);
                _state.Problems.TryRemove(subject, out _);
                var idleMs = (int)Math.Min(IdleFactor * (context.Time.SteadyMs() - startedMs), MaxRefreshMs);
                waitMs = intervalMs == 0 ? 0 : Math.Max(intervalMs, idleMs);
            }
            catch (Exception error) when (error is KafkaException or RegistryException)
            {
                _state.Problems[subject] = [FailureOf(subject, kind, error)];
            }
            await Task.Delay(TimeSpan.FromMilliseconds(waitMs), context.Time, stopping);
        }
    }
}
