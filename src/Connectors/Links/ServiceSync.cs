using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Metadata;
using Platform.Operations;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>Keeps the standby copies of the source's services current, and hands them over (ADR 48).</summary>
internal sealed class ServiceSync(LinkState state) : IAsyncDisposable
{
    private const string Subject = "services";
    private const int ProbeTimeoutMs = 3000;

    private readonly SemaphoreSlim _turn = new(1);
    private readonly StandbyCopier _copier = new(state);
    private readonly ProgressCut _cut = new(state);
    private readonly ShareGroupConfigs _groupConfigs = new(state);

    /// <summary>By standby topic, the source's end offsets that this task has copied up to.</summary>
    private readonly Dictionary<string, Dictionary<TopicPartition, long>> _copied = [];

    /// <summary>By standby topic, the source's log start offset that this task has followed.</summary>
    private readonly Dictionary<string, long> _followedStarts = [];

    private bool _hasHandedOver;

    private LinkSettings Settings => state.Settings;

    /// <summary>A round of the first task.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        var problems = state.IsFollowing ? await SyncAsync(LinkedService.All, isLast: false, cancellation) : [];
        if (state.IsFollowing && await FindUnselectedAsync(cancellation) is { } unselected)
            problems.Add(new(DifferenceKind.Service, unselected));
        state.Problems[$"standby {Subject}"] = problems;
    }

    /// <summary>Completes the copies before the last topics are promoted. Returns the obstacle, or null.</summary>
    public async Task<string?> FinishAsync(CancellationToken cancellation) =>
        (await SyncAsync(LinkedService.All, isLast: true, cancellation))
        .Find(problem => problem.Blocks != Blocks.Nothing)?.Description;

    /// <summary>Returns whether share group offsets that were read before this call may be committed. A queue's group
    /// passes its unfinished messages, so its offsets must never be newer than the copy of the queues.</summary>
    public async Task<bool> TrySyncQueuesAsync(CancellationToken cancellation)
    {
        var problems = await SyncAsync([LinkedService.Queues], isLast: false, cancellation);
        return problems.Count == 0 || state.Standbys.All(one => one.Kind != TopicKinds.Queues);
    }

    /// <summary>Lets the target's services import the copies once all mirror topics have stopped.</summary>
    public async Task HandOverAsync(CancellationToken cancellation)
    {
        if (state.IsFollowing)
            _hasHandedOver = false;
        if (_hasHandedOver || state.IsFollowing || state.Standbys.Count == 0)
            return;
        var links = await new LinkAdmin(state.Target).ListAsync(cancellation);
        // The broker that responds may not know yet that the last topic has stopped.
        if (links.Find(one => one.Name == Settings.Link) is not { HasStopped: true } link)
            return;
        var isSourceLost = await IsSourceLostAsync(cancellation);
        await new HandoverLog(state.Target).HandOverAsync(link, isSourceLost, cancellation);
        _hasHandedOver = true;
    }

    public async ValueTask DisposeAsync()
    {
        await _copier.DisposeAsync();
        _turn.Dispose();
    }

    private static List<TopicPartition> PartitionsOf(TopicMetadata topic) =>
        [.. topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index))];

    // In a drill, the source still runs its connectors and webhooks.
    private async Task<bool> IsSourceLostAsync(CancellationToken cancellation)
    {
        await using var source = new AdminClient(Settings.Source with { DefaultApiTimeoutMs = ProbeTimeoutMs });
        try
        {
            await source.DescribeClusterAsync(cancellation);
            return false;
        }
        catch (KafkaException error)
        {
            return error.IsRetriable;
        }
    }

    private async Task<List<Difference>> SyncAsync(
        IReadOnlyList<LinkedService> services, bool isLast, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            var problems = new List<Difference>();
            foreach (var service in services)
            {
                try
                {
                    // First, so that a connector whose offsets are copied has known topics.
                    if (await CopyUsageAsync(service, cancellation) is { } failure)
                        problems.Add(failure);
                    await SyncAsync(service, isLast, cancellation);
                }
                catch (KafkaException error)
                {
                    var remedy = error.IsRetriable && error.Code != ErrorCode.InconsistentTopicId
                        ? ""
                        : $" To continue without it, remove it from the link's config {Subject}.";
                    var problem = $"The service {service.Name} is not copied: {error.Message.TrimEnd('.')}.{remedy}";
                    problems.Add(new(DifferenceKind.Service, problem)
                    {
                        Resource = service.Name,
                        Blocks = Blocks.FullPromotion,
                    });
                }
            }
            return problems;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task SyncAsync(LinkedService service, bool isLast, CancellationToken cancellation)
    {
        var existing = state.Standbys.Where(standby => service.Kinds.Contains(standby.Kind)).ToList();
        if (!Settings.Services.Contains(service))
        {
            // An outdated copy must not be handed over.
            if (existing.Count > 0)
                await DeleteAsync(existing.Select(standby => standby.Name), cancellation);
            return;
        }
        var sources = state.SourceTopics.StandbysOf(service);
        if (existing.Except(sources.Keys).FirstOrDefault(standby => standby.Kind != service.Usage) is { } orphan)
        {
            throw new KafkaException(ErrorCode.InconsistentTopicId, $"The source's topic {orphan.SourceTopic} is "
                + $"deleted, or the link may not read it. If it is no longer used, delete {orphan.Name} in the target");
        }
        foreach (var (standby, source) in sources.Where(one => one.Key.Kind == service.Definitions))
            await CopyToEndAsync(standby, source, cancellation);
        var progress = sources.Where(one => one.Key.Kind == service.Progress).ToDictionary();
        if (progress.Count > 0)
            await CopyProgressAsync(progress, isLast, cancellation);
        if (service == LinkedService.Queries)
            await DeleteStateOfDroppedQueriesAsync(cancellation);
    }

    // Only a failover starts connectors, so a failure here stops neither the other copies nor a promotion.
    private async Task<Difference?> CopyUsageAsync(LinkedService service, CancellationToken cancellation)
    {
        if (service.Usage is not { } usage || !Settings.Services.Contains(service))
            return null;
        var sources = state.SourceTopics.StandbysOf(service).Where(one => one.Key.Kind == usage).ToList();
        var advice = $"Allow Read on the source's {usage.NameConfig}, usually {usage.DefaultName}.";
        if (sources.Count == 0 && state.Standbys.Any(standby => standby.Kind == service.Definitions))
            return Unknown(advice) with { IsExpected = true };
        try
        {
            foreach (var (standby, source) in sources)
                await CopyToEndAsync(standby, source, cancellation);
            return null;
        }
        catch (KafkaException error)
        {
            return Unknown(error.Code == ErrorCode.TopicAuthorizationFailed ? advice : error.Message);
        }

        Difference Unknown(string cause) => new(DifferenceKind.Service, "The link cannot tell which topics the "
            + $"source's {service.Name} write to, so they can stay stopped after a failover. {cause}")
        {
            Resource = service.Name,
        };
    }

    private async Task CopyToEndAsync(StandbyTopic standby, TopicMetadata source, CancellationToken cancellation)
    {
        var isQueues = standby.Kind == TopicKinds.Queues;
        // A proxy writes a snapshot before it deletes records, so a later end offset includes that snapshot.
        var first = new TopicPartition(source.Name, 0);
        var start = isQueues ? (await state.Source.OffsetsAsync([first], OffsetSpec.Earliest, cancellation))[first] : 0;
        var ends = await EndsAsync([source], cancellation);
        if (IsCopied(standby, ends) && start <= _followedStarts.GetValueOrDefault(standby.Name))
            return;
        // A proxy configures a group before it stores the queue, so this finds the groups of all copied queues.
        if (isQueues)
            await _groupConfigs.CopyAsync(cancellation);
        await new HandoverLog(state.Target).CreateAsync(cancellation);
        await _copier.CopyAsync(standby, source, ends, start, cancellation);
        if (isQueues)
            await ThrowIfStoppedAsync(cancellation);
        _copied[standby.Name] = ends;
        _followedStarts[standby.Name] = start;
    }

    private async Task CopyProgressAsync(
        Dictionary<StandbyTopic, TopicMetadata> topics, bool isLast, CancellationToken cancellation)
    {
        var ends = await EndsAsync(topics.Values, cancellation);
        if (topics.Keys.All(standby => IsCopied(standby, ends)))
            return;
        if (await _cut.TryAdvanceAsync(ends, isLast, cancellation) is not { } covered)
            return;
        foreach (var (standby, source) in topics.Where(one => !IsCopied(one.Key, covered)))
        {
            await _copier.CopyAsync(standby, source, covered, logStart: 0, cancellation);
            _copied[standby.Name] = covered;
        }
    }

    private bool IsCopied(StandbyTopic standby, Dictionary<TopicPartition, long> ends)
    {
        var own = ends.Where(end => end.Key.Topic == standby.SourceTopic).ToList();
        if (!state.Standbys.Contains(standby))
            return own.TrueForAll(end => end.Value == 0);
        return _copied.TryGetValue(standby.Name, out var copied) && own.TrueForAll(copied.Contains);
    }

    private async Task<Dictionary<TopicPartition, long>> EndsAsync(
        IEnumerable<TopicMetadata> topics, CancellationToken cancellation)
    {
        var specs = topics.SelectMany(PartitionsOf).ToDictionary(partition => partition, _ => OffsetSpec.Latest);
        var ends = await state.Source.ListOffsetsAsync(specs, readCommitted: true, cancellation);
        foreach (var (partition, end) in ends)
            KafkaException.ThrowIfError(end.Error, $"offsets of {partition}");
        return ends.ToDictionary(end => end.Key, end => end.Value.Offset);
    }

    // A handover ignores the records that were copied after the failover, so no group offset may rely on them.
    private async Task ThrowIfStoppedAsync(CancellationToken cancellation)
    {
        var sample = state.Mirrors.Where(one => !one.IsStopped).Take(1).Select(one => one.Metadata).ToList();
        if ((await MirrorTopic.ReadAsync(state.Target, sample, cancellation)).Exists(mirror => mirror.IsStopped))
            throw new KafkaException(ErrorCode.RequestTimedOut, "A topic was failed over during the copy");
    }

    // TERMINATE and REBUILD delete a query's internal topics, and their mirrors would then block a promotion.
    private async Task DeleteStateOfDroppedQueriesAsync(CancellationToken cancellation)
    {
        var source = state.SourceTopics;
        var gone = state.Mirrors.Where(mirror => !mirror.IsStopped && source.IsStateOfQuery(mirror.Name))
            .Select(mirror => mirror.Name).Except(source.All.Select(topic => topic.Name)).ToList();
        if (gone.Count == 0)
            return;
        var described = await state.Source.DescribeTopicsAsync(gone, cancellation);
        var deleted = described.Where(topic => topic.Error == ErrorCode.UnknownTopicOrPartition);
        await DeleteAsync(deleted.Select(topic => topic.Name), cancellation);
    }

    private async Task DeleteAsync(IEnumerable<string> topics, CancellationToken cancellation)
    {
        foreach (var result in await state.Target.DeleteTopicsAsync([.. topics], cancellation))
        {
            if (result is { Error: not ErrorCode.UnknownTopicOrPartition, Exception: { } error })
                throw error;
        }
    }

    // An upgrade must not make a link copy more, so a link from before this config only reports what it leaves.
    private async Task<string?> FindUnselectedAsync(CancellationToken cancellation)
    {
        if (!Settings.PredatesServices)
            return null;
        var used = new List<string>();
        foreach (var service in LinkedService.All.Where(service => service != LinkedService.Dashboard))
        {
            var topics = state.SourceTopics.StandbysOf(service)
                .Where(one => one.Key.Kind == service.Definitions).Select(one => one.Value);
            if ((await EndsAsync(topics, cancellation)).Values.Any(end => end > 0))
                used.Add(service.Name);
        }
        return used.Count == 0
            ? null
            : $"The source's {Words.Names(used)} are not copied. Set the link's config {Subject} to "
                + $"{string.Join(',', used)}, or to {LinkSettings.NoServices}.";
    }
}
