using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Commits the running tasks of a worker together, and deletes the committed records of repartition topics.</summary>
internal sealed class TaskCommitter(
    AppRuntime app, TaskEnvironment environment, InputFetcher fetcher, ResultWriter writer, Recovery recovery)
{
    private const int PurgeIntervalMs = 30_000;
    private const int InitialPendingUpdates = 64;
    private const long TargetFlushMs = 1_000;

    private readonly Dictionary<TopicPartition, long> _purgeable = [];
    private long _nextPurgeMs = app.Time.SteadyMs() + PurgeIntervalMs;
    private Task _purging = Task.CompletedTask;

    /// <summary>
    /// How many coalesced updates may wait for a commit. The commit runs the later steps for each of them, so the
    /// limit follows the speed of those steps. Slow ones would otherwise exceed the transaction's timeout.
    /// </summary>
    public long MaxPendingUpdates { get; private set; } = InitialPendingUpdates;

    public async Task CommitAsync(
        IReadOnlyList<StreamTask> tasks, IMembership membership, CancellationToken cancellation)
    {
        // A store can have writes before its first record. If they reached the changelog and the group rejected the
        // commit, every later start would find state without a position.
        var positioned = tasks.Where(static task => task.HasPosition || task.Inputs.Length == 0).ToList();
        if (positioned.Count < tasks.Count)
            await CommitAsync(tasks, flushed: positioned, membership, cancellation);
        await CommitAsync(tasks, flushed: tasks, membership, cancellation);
    }

    private async Task CommitAsync(
        IReadOnlyList<StreamTask> tasks, IReadOnlyList<StreamTask> flushed, IMembership membership,
        CancellationToken cancellation)
    {
        var changes = await FlushStatesAsync(flushed, cancellation);
        var advanced = changes.Select(static change => change.Task).Union(tasks.Where(HasAdvanced)).ToList();
        if (advanced.Count == 0 && !writer.HasUncommittedRecords)
            return;
        // Without a transaction, state that reached its changelog while a sink fails would count the repeated records twice.
        if (changes.Count > 0 && !app.Options.IsExactlyOnce)
            await writer.FlushAsync(cancellation);
        foreach (var (_, changelog, writes) in changes)
            await writer.SendAsync(changelog, writes, cancellation);
        await writer.FlushAsync(cancellation);
        foreach (var (_, changelog, writes) in changes)
            changelog.OnFlushed(writes, app.Options.IsExactlyOnce);
        await AddLeaderEpochsAsync(changes, cancellation);

        // The results of a timer need a commit of offsets too, because it fences a member that has lost its tasks.
        await CommitPositionsAsync(advanced.Count > 0 ? advanced : tasks, membership.Member, cancellation);
        // A crash before this point only costs a short restoration.
        foreach (var (_, changelog, writes) in changes)
            changelog.Apply(writes, changelog.WrittenUpTo, changelog.WrittenUpTo);
        PurgeIfDue();
    }

    private async Task<List<StoreChange>> FlushStatesAsync(
        IReadOnlyList<StreamTask> tasks, CancellationToken cancellation)
    {
        var changes = new List<StoreChange>();
        var updates = tasks.Sum(static task => task.Graph!.PendingUpdates);
        var startedMs = app.Time.SteadyMs();
        foreach (var task in tasks)
        {
            foreach (var state in task.Graph!.States)
            {
                var changelog = task.ChangelogOf(state.Name);
                var writes = state.Flush();
                writer.Filter.CheckWrites(task.Graph, changelog.Partition.Topic, writes);
                if (writes.Count > 0)
                    changes.Add(new(task, changelog, writes));
            }
            writer.Filter.FilterOutput(task.Graph);
            await writer.SendAsync(environment.Output, cancellation);
        }
        var elapsedMs = Math.Max(1, app.Time.SteadyMs() - startedMs);
        if (updates >= MaxPendingUpdates || (updates > 0 && elapsedMs > TargetFlushMs))
            MaxPendingUpdates = Math.Max(1, updates * TargetFlushMs / elapsedMs);
        return changes;
    }

    // Only the leader epoch exposes a truncation after compaction has removed the last record.
    private async Task AddLeaderEpochsAsync(List<StoreChange> changes, CancellationToken cancellation)
    {
        var changelogs = changes.Select(static change => change.Changelog)
            .Where(static changelog => changelog.LastRecord is { SurvivesCompaction: false }).ToList();
        if (changelogs.Count == 0)
            return;
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var reading = recovery.RetryInSessionAsync(() => ReadLeaderEpochsAsync(changelogs, ending.Token), ending.Token);
        try
        {
            await writer.WaitForBrokersAsync(reading, cancellation);
        }
        finally
        {
            // A failed heartbeat ends the session, and the retries with it.
            await Background.CancelAsync(app.Time, ending);
        }
    }

    private async Task ReadLeaderEpochsAsync(List<Changelog> changelogs, CancellationToken cancellation)
    {
        var partitions = changelogs.Select(static changelog => changelog.Partition);
        var ends = await app.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var changelog in changelogs)
        {
            var end = ends[changelog.Partition];
            KafkaException.ThrowIfError(end.Error, $"listing the offsets of {changelog.Partition}");
            await changelog.AddLeaderEpochAsync(end, app.Records, cancellation);
        }
    }

    private async Task CommitPositionsAsync(
        IReadOnlyList<StreamTask> tasks, ConsumerGroupMetadata member, CancellationToken cancellation)
    {
        var positions = tasks.ToDictionary(static task => task, task => task.NextPosition(OffsetOf));
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata>();
        var records = new List<ProducerRecord>();
        foreach (var (task, position) in positions)
        {
            var metadata = position.ToMetadata(task.Inputs.Select(input => task.NameOf(input.Partition)));
            foreach (var input in task.Inputs)
                offsets[input.Partition] = new(OffsetOf(input), Metadata: metadata[task.NameOf(input.Partition)]);
            if (app.PositionTopic is { } topic)
                records.Add(topic.RecordOf(PositionTopic.KeyOf(task.Subtopology, task.Id.Partition), $"{position}"));
        }
        await writer.CommitAsync(offsets, records, member, cancellation);
        foreach (var (task, position) in positions)
        {
            task.Committed = position;
            foreach (var partition in task.Inputs.Select(static input => input.Partition))
            {
                if (task.Subtopology.Sources.Any(source => source.IsInternal && source.Name == partition.Topic))
                    _purgeable[partition] = offsets[partition].Offset;
            }
        }
    }

    private long OffsetOf(InputPartition input) => fetcher.NextOffsetOf(input)
        ?? throw KafkaException.For(ErrorCode.OffsetOutOfRange, $"the position in {input.Partition}");

    private bool HasAdvanced(StreamTask task) =>
        task.Inputs.Any(input => task.Committed is not { } committed || HasAdvanced(task, input, committed));

    private bool HasAdvanced(StreamTask task, InputPartition input, TaskPosition committed)
    {
        var name = task.NameOf(input.Partition);
        if (committed.InputOffsetOf(name) != OffsetOf(input))
            return true;
        return input is { IsEmpty: true, LastFetched.IsExpired: true }
            && committed.FingerprintOf(name, input.TopicId.ToString()) is not { IsExpired: true };
    }

    private void PurgeIfDue()
    {
        if (_purgeable.Count == 0 || !_purging.IsCompleted || app.Time.SteadyMs() < _nextPurgeMs)
            return;
        _nextPurgeMs = app.Time.SteadyMs() + PurgeIntervalMs;
        _purging = PurgeAsync(_purgeable.ToDictionary());
        _purgeable.Clear();
    }

    private async Task PurgeAsync(Dictionary<TopicPartition, long> offsets)
    {
        try
        {
            await app.Admin.DeleteRecordsAsync(offsets);
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException or OperationCanceledException)
        {
            app.Logger.CleanupFailed(app.Plan.ApplicationId, "delete the committed records of its repartition topics", error.Message);
        }
    }

    private sealed record StoreChange(StreamTask Task, Changelog Changelog, List<StoreWrite> Writes);
}
