using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>One partition of a subtopology. It looks up its offsets, restores its stores, and then runs, unless it is a standby task.</summary>
internal sealed class StreamTask
{
    private readonly AppRuntime _app;
    private readonly Dictionary<string, Changelog> _changelogs;
    private readonly CancellationTokenSource _closed = new();
    private readonly Task<TaskStart> _opening;
    private volatile TaskGraph? _graph;

    public StreamTask(AppRuntime app, TaskId id, bool isActive)
    {
        _app = app;
        Id = id;
        IsActive = isActive;
        Subtopology = app.Plan.Subtopologies.FirstOrDefault(subtopology => subtopology.Id == id.Subtopology)
            ?? throw new StreamsException($"The group {app.Plan.ApplicationId} runs another topology. Stop all its instances. {app.Options.Advice.Rebuild}");
        _changelogs = Subtopology.StateNames.ToDictionary(static name => name, name => new Changelog(
            new TopicPartition(app.Plan.ChangelogOf(name), id.Partition), app.Directory.OpenStore(app.Plan.ApplicationId, $"{name}/{id.Partition}"), app.Time));
        _opening = TaskStart.ReadAsync(app, this, _closed.Token);
    }

    public TaskId Id { get; }

    public bool IsActive { get; }

    public Subtopology Subtopology { get; }

    public IReadOnlyCollection<Changelog> Changelogs => _changelogs.Values;

    /// <summary>Set once the offsets are known and the restoration has begun.</summary>
    public TaskStart? Start { get; private set; }

    /// <summary>Set once the task runs.</summary>
    public TaskGraph? Graph => _graph;

    public InputPartition[] Inputs { get; private set; } = [];

    /// <summary>The number of input records that are not processed yet, as of the last fetch.</summary>
    public long Lag { get; set; }

    public Changelog ChangelogOf(string stateName) => _changelogs[stateName];

    /// <summary>Begins the restoration if the offsets have arrived. The lookup runs in the background, because it can wait for a transaction.</summary>
    public void TryOpen(ChangelogReader reader)
    {
        if (Start is not null || !_opening.IsCompleted)
            return;
        var start = _opening.GetAwaiter().GetResult();
        foreach (var changelog in Changelogs)
        {
            var log = start.Logs[changelog.Partition];
            var expected = start.Committed.Values.Select(offset => CommitMetadata.EndOffsetOf(changelog, offset.Metadata)).DefaultIfEmpty().Max();
            if (log.End < expected)
                throw changelog.Lost($"it ends at offset {log.End}, but the last commit had reached offset {expected}", _app.Options.Advice);
            if (changelog.IsObsolete(log))
                changelog.Store.Clear();
            changelog.Open(log);
            if (changelog.Position < log.Start)
                throw changelog.Lost($"it starts at offset {log.Start}, but the local store needs offset {changelog.Position}", _app.Options.Advice);
            if (!IsActive || changelog.Position < changelog.EndOffset)
                reader.Add(changelog);
        }
        Start = start;
    }

    /// <summary>Creates the operators if the stores are restored. Returns true if the task has just started.</summary>
    public bool TryRun(ChangelogReader reader, TaskEnvironment environment)
    {
        if (!IsActive || Start is null || Graph is not null || Changelogs.Any(static changelog => changelog.Position < changelog.EndOffset))
            return false;
        foreach (var changelog in Changelogs)
            reader.Remove(changelog);
        var graph = new TaskGraph(Subtopology, environment, name => _changelogs[name].Store);
        Inputs = [.. Start.Inputs.Select(input => new InputPartition(input.Key, graph)
        {
            IsFetchedToEnd = input.Value >= Start.Logs[input.Key].End,
            Observer = ObserverOf(input.Key),
        })];
        if (Inputs.Length > 0)
            graph.Current = (Inputs[0].Partition, Start.Inputs[Inputs[0].Partition]);
        _graph = graph;
        return true;
    }

    public async Task CloseAsync(ChangelogReader reader)
    {
        await _closed.CancelAsync();
        await Background.WhenEnded(_opening);
        _closed.Dispose();
        foreach (var changelog in Changelogs)
            reader.Remove(changelog);
    }

    private RecordObserver? ObserverOf(TopicPartition input)
    {
        var partitions = _app.Layout!.PartitionsOf(input.Topic);
        return partitions > 1 && Subtopology.ReliesOnPartitioningOf(input.Topic) ? _app.Options.WatchPartitioning?.Invoke(input, partitions) : null;
    }
}
