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

    /// <summary>Creates an active task, or a standby task if <paramref name="history"/> is null.</summary>
    public StreamTask(AppRuntime app, TaskId id, Task<CommitHistory>? history)
    {
        _app = app;
        Id = id;
        IsActive = history is not null;
        Subtopology = app.Plan.Subtopologies.FirstOrDefault(subtopology => subtopology.Id == id.Subtopology)
            ?? throw new StreamsException($"The group {app.Plan.ApplicationId} runs another topology. Stop all its instances. {app.Options.Advice.Rebuild}");
        _changelogs = Subtopology.StateNames.ToDictionary(static name => name, name => new Changelog(
            new TopicPartition(app.Plan.ChangelogOf(name), id.Partition), app.Directory.OpenStore(app.Plan.ApplicationId, $"{name}/{id.Partition}"), app.Time));
        _opening = TaskStart.ReadAsync(app, this, history, _closed.Token);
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

    /// <summary>The last position that this instance of the task has committed.</summary>
    public TaskPosition? Committed { get; set; }

    /// <summary>Whether any instance of this running task has committed a position.</summary>
    public bool HasPosition => Committed is not null || Start!.Sequence > 0;

    public Changelog ChangelogOf(string stateName) => _changelogs[stateName];

    /// <inheritdoc cref="TaskPosition.NameOf"/>
    public string NameOf(TopicPartition input) => TaskPosition.NameOf(input, _app.Options.HasSingleTask);

    /// <summary>Begins the restoration if the offsets have arrived. The lookup runs in the background, because it can wait for a transaction.</summary>
    public void TryOpen(ChangelogReader reader)
    {
        if (Start is not null || !_opening.IsCompleted)
            return;
        var start = _opening.GetAwaiter().GetResult();
        foreach (var changelog in Changelogs)
        {
            var log = start.Logs[changelog.Partition];
            if (changelog.IsObsolete(log))
                changelog.Store.Clear();
            changelog.Open(log);
            if (changelog.Position < log.Start)
            {
                var evidence = $"it starts at offset {log.Start}, "
                    + $"but the local store needs offset {changelog.Position}";
                throw Changelog.Lost(changelog.Partition, evidence, _app.Options.Advice);
            }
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
        {
            reader.Remove(changelog);
            changelog.LastRecord = Start.RecordOf(changelog.Partition);
            if (changelog.RecordsEnd > Start.ExactPosition?.ChangelogOffsetOf(changelog.Partition.Topic))
            {
                throw new StreamsException($"The changelog {changelog.Partition} has records that are newer than the "
                    + $"last known input position, so input would be counted twice. {_app.Options.Advice.Rebuild}");
            }
        }
        var graph = new TaskGraph(Subtopology, environment, name => _changelogs[name].Store);
        Inputs = [.. Start.Inputs.Select(input => new InputPartition(input.Key, graph)
        {
            IsFetchedToEnd = input.Value >= Start.Logs[input.Key].End,
            TopicId = Uuid.Parse(Start.Logs[input.Key].TopicId),
            FeedsState = _app.Plan.FeedsState(Subtopology),
            KeepsWriteOrder = _app.Options.TopicsInWriteOrder.Contains(input.Key.Topic),
            PartitionTime = PartitionTimeOf(input.Key),
            DecidesLateness = () => DecidesLateness(input.Key.Topic),
            Gates = GatesOf(input.Key.Topic),
            FeedsAwaitedTable = _app.Flow.FeedsAwaitedTable(input.Key.Topic),
            LastFetched = Start.RecordOf(input.Key),
            Observer = ObserverOf(input.Key),
        })];
        graph.GatedInputs = Array.FindAll(Inputs, static input => input.Gates.Length > 0);
        if (Inputs.Length > 0)
            graph.Current = (Inputs[0].Partition, Start.Inputs[Inputs[0].Partition]);
        _graph = graph;
        return true;
    }

    /// <summary>Describes the next commit. The brokers must have acknowledged all changelog records.</summary>
    public TaskPosition NextPosition(Func<InputPartition, long> offsetOf)
    {
        var position = new TaskPosition((Committed?.Sequence ?? Start!.Sequence) + 1, _app.Options.IsExactlyOnce);
        foreach (var changelog in Changelogs)
        {
            position.SetChangelogOffset(changelog.Partition.Topic, changelog.WrittenUpTo);
            var topicId = Start!.Logs[changelog.Partition].TopicId;
            position.SetChangelogFingerprint(changelog.Partition.Topic, topicId, changelog.LastRecord);
        }
        foreach (var input in Inputs)
        {
            position.SetInputOffset(NameOf(input.Partition), offsetOf(input));
            position.SetFingerprint(NameOf(input.Partition), input.Fingerprint);
            if (!input.IsInternal)
                position.SetPartitionTime(NameOf(input.Partition), input.PartitionTime);
        }
        foreach (var (step, clock) in Graph!.Clocks)
        {
            if (step.IsWindowed && clock.IsHeld)
                position.SetHeldTime(step.StateName!, clock.Time, clock.LatestTimestamp);
        }
        // A changelog has only one writer, so its offset and its last record expose a deletion.
        foreach (var partition in Start!.Logs.Keys.Except(Changelogs.Select(static changelog => changelog.Partition)))
            position.SetId(NameOf(partition), Start.Logs[partition].TopicId);
        if (_app.PositionTopic is { } topic)
            position.SetId(topic.Name, topic.Id.ToString());
        return position;
    }

    public async Task CloseAsync(ChangelogReader reader)
    {
        await _closed.CancelAsync();
        await Background.WhenEnded(_opening);
        _closed.Dispose();
        foreach (var changelog in Changelogs)
            reader.Remove(changelog);
    }

    // After a reset, the committed time belongs to another offset.
    private long PartitionTimeOf(TopicPartition input)
    {
        var commit = Start!.GroupOffsets.GetValueOrDefault(input);
        var position = commit.Offset == Start.Inputs[input] ? TaskPosition.Parse(commit.Metadata) : null;
        return position?.PartitionTimeOf(NameOf(input)) ?? -1;
    }

    private bool DecidesLateness(string topic) => _app.Flow.FeedsWatermark(topic) && !_app.MixedTopics.Contains(topic);

    private TableGate[] GatesOf(string topic) =>
    [
        .. _app.Flow.WaitingJoins.Where(join => join.TriggerInputs.Any(input => input.Name == topic))
            .Select(static join => new TableGate(join)),
    ];

    private RecordObserver? ObserverOf(TopicPartition input)
    {
        var partitions = _app.Layout!.PartitionsOf(input.Topic);
        var needsPlacement = partitions > 1 && !_app.Options.HasSingleTask && Subtopology.ReliesOnPartitioningOf(input.Topic);
        return needsPlacement ? _app.Options.WatchPartitioning?.Invoke(input, partitions) : null;
    }
}
