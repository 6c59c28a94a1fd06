using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Commits the running tasks of a worker together, and deletes the committed records of repartition topics.</summary>
internal sealed class TaskCommitter(AppRuntime app, TaskEnvironment environment, InputFetcher fetcher, ResultWriter writer)
{
    private const int PurgeIntervalMs = 30_000;

    private readonly Dictionary<TopicPartition, long> _purgeable = [];
    private long _nextPurgeMs = app.Time.SteadyMs() + PurgeIntervalMs;
    private Task _purging = Task.CompletedTask;

    public async Task CommitAsync(IReadOnlyList<StreamTask> tasks, ConsumerGroupMetadata member, CancellationToken cancellation)
    {
        var changes = new List<(Changelog Changelog, List<StoreWrite> Writes)>();
        foreach (var task in tasks)
        {
            foreach (var state in task.Graph!.States)
            {
                var changelog = task.ChangelogOf(state.Name);
                var writes = state.Flush();
                writer.Filter.FilterWrites(task.Graph, changelog.Partition.Topic, writes);
                if (writes.Count > 0)
                    changes.Add((changelog, writes));
            }
            writer.Filter.FilterOutput(task.Graph);
            await writer.SendAsync(environment.Output, cancellation);
        }
        if (changes.Count == 0 && !writer.HasUncommittedRecords && !tasks.Any(HasAdvanced))
            return;
        // Without a transaction, state that reached its changelog while a sink fails would count the repeated records twice.
        if (changes.Count > 0 && !app.Options.IsExactlyOnce)
            await writer.FlushAsync(cancellation);
        foreach (var (changelog, writes) in changes)
            await writer.SendAsync(changelog, writes, cancellation);
        await writer.FlushAsync(cancellation);

        var offsets = tasks.SelectMany(OffsetsOf).ToDictionary();
        await writer.CommitAsync(offsets, member, cancellation);
        // A crash before this point only costs a short restoration.
        foreach (var (changelog, writes) in changes)
            changelog.Apply(writes, changelog.WrittenUpTo);
        foreach (var task in tasks)
            Remember(task, offsets);
        PurgeIfDue();
    }

    private bool HasAdvanced(StreamTask task) => task.Inputs.Any(input =>
        fetcher.NextOffsetOf(input) is { } next && (!task.Start!.Committed.TryGetValue(input.Partition, out var committed) || committed.Offset != next));

    private IEnumerable<KeyValuePair<TopicPartition, OffsetAndMetadata>> OffsetsOf(StreamTask task)
    {
        var metadata = CommitMetadata.Of(task.Changelogs);
        foreach (var input in task.Inputs)
        {
            if (fetcher.NextOffsetOf(input) is { } next)
                yield return new(input.Partition, new OffsetAndMetadata(next, Metadata: metadata));
        }
    }

    private void Remember(StreamTask task, Dictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        foreach (var partition in task.Inputs.Select(static input => input.Partition).Where(offsets.ContainsKey))
        {
            task.Start!.Committed[partition] = offsets[partition];
            if (task.Subtopology.Sources.Any(source => source.IsInternal && source.Name == partition.Topic))
                _purgeable[partition] = offsets[partition].Offset;
        }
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
}
