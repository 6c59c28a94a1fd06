using Offsets = System.Collections.Generic.IReadOnlyDictionary<Platform.Protocol.TopicPartition, Platform.Client.Admin.OffsetAndMetadata>;

namespace Platform.Client.Admin;

/// <summary>Changes the offsets of a group for an operator, and first records the previous ones in the offset history. The history is
/// optional: without access to it, the change is still made.</summary>
/// <param name="admin">The operator's client, whose ACLs apply.</param>
/// <param name="groupId">The group.</param>
/// <param name="warn">Receives the reason if a change was made that cannot be undone.</param>
internal sealed class OffsetEditor(AdminClient admin, string groupId, Action<string> warn)
{
    /// <summary>An offline history topic delays a change by at most this time, which leaves callers time for the change itself.</summary>
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);

    private static readonly Offsets None = new Dictionary<TopicPartition, OffsetAndMetadata>();

    private readonly OffsetHistoryTopic _history = new(admin);

    public Task ResetAsync(Offsets offsets, bool isShare, CancellationToken cancellation) =>
        AlterAsync(OffsetChange.Reset, isShare, offsets, [], cancellation);

    /// <summary>A share group loses the offsets of all partitions of the topics.</summary>
    public Task DeleteOffsetsAsync(IReadOnlyCollection<TopicPartition> partitions, bool isShare, CancellationToken cancellation) =>
        AlterAsync(OffsetChange.DeleteOffsets, isShare, None, partitions, cancellation);

    /// <summary>Sets some offsets and deletes others, as one entry of the history.</summary>
    public async Task AlterAsync(string action, bool isShare, Offsets set, IReadOnlyCollection<TopicPartition> delete, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var steps = new List<Func<Task<IEnumerable<KafkaException?>>>>();
        var topics = delete.Select(static partition => partition.Topic).ToHashSet(StringComparer.Ordinal);
        if (set.Count > 0 && isShare)
            steps.Add(() => OutcomesAsync(admin.AlterShareGroupOffsetsAsync(groupId, set, cancellation)));
        if (set.Count > 0 && !isShare)
            steps.Add(() => OutcomesAsync(admin.AlterGroupOffsetsAsync(groupId, set, cancellation)));
        if (delete.Count > 0 && isShare)
            steps.Add(() => OutcomesAsync(admin.DeleteShareGroupOffsetsAsync(groupId, topics, cancellation)));
        if (delete.Count > 0 && !isShare)
            steps.Add(() => OutcomesAsync(admin.DeleteGroupOffsetsAsync(groupId, delete, cancellation)));
        var partitions = delete.ToHashSet();
        Func<TopicPartition, bool> isDeleted = isShare ? partition => topics.Contains(partition.Topic) : partitions.Contains;
        await RunAsync(() => CaptureAsync(action, isShare, set, isDeleted, cancellation), steps, cancellation);
    }

    public async Task DeleteGroupAsync(CancellationToken cancellation)
    {
        CallerContext.Leave();
        await RunAsync(CaptureAllAsync, [() => OutcomesAsync(admin.DeleteGroupsAsync([groupId], cancellation))], cancellation);

        async Task<OffsetHistoryRecord?> CaptureAllAsync()
        {
            var isShare = await admin.DescribeShareGroupAsync(groupId, cancellation) is not null;
            return await CaptureAsync(OffsetChange.DeleteGroup, isShare, None, static _ => true, cancellation);
        }
    }

    private static async Task<IEnumerable<KafkaException?>> OutcomesAsync<T>(Task<IReadOnlyList<ItemResult<T>>> request)
    {
        try
        {
            return (await request).Select(static result => result.Exception);
        }
        catch (KafkaException error)
        {
            return [error];
        }
    }

    private async Task RunAsync(
        Func<Task<OffsetHistoryRecord?>> capture, List<Func<Task<IEnumerable<KafkaException?>>>> steps, CancellationToken cancellation)
    {
        OffsetHistoryRecord? record = null;
        string? problem = null;
        try
        {
            record = await capture();
            if (record is not null)
                await WriteAsync(record, cancellation);
        }
        catch (KafkaException error)
        {
            problem = Explain(error);
        }

        var outcomes = new List<KafkaException?>();
        foreach (var step in steps)
        {
            if (outcomes.TrueForAll(static outcome => outcome is null))
                outcomes.AddRange(await step());
        }

        // After a timeout the change may have been applied, so its entry must stay.
        var isRejected = outcomes.TrueForAll(static outcome => outcome is { IsRetriable: false });
        if (problem is not null && !isRejected)
            warn(problem);
        if (problem is null && record is not null && isRejected)
            await WithdrawAsync(record, cancellation);
        if (outcomes.Find(static outcome => outcome is not null) is { } failure)
            throw failure;
    }

    // Returns null if nothing changes. Otherwise a repeated reset would hide the entry of the first one from the next undo.
    private async Task<OffsetHistoryRecord?> CaptureAsync(
        string action, bool isShare, Offsets set, Func<TopicPartition, bool> isDeleted, CancellationToken cancellation)
    {
        var current = await admin.ListRestorableOffsetsAsync(groupId, isShare, cancellation);
        var deleted = current.Keys.Where(isDeleted).ToList();
        if (deleted.Count == 0 && set.All(entry => current.TryGetValue(entry.Key, out var now) && now.Offset == entry.Value.Offset))
            return null;
        var partitions = set.Keys.Union(deleted).Order().ToList();
        var topics = await admin.DescribeTopicsAsync(partitions.Select(static partition => partition.Topic).Distinct(), cancellation);
        var ids = topics.ToDictionary(static topic => topic.Name, static topic => topic.Id.ToString(), StringComparer.Ordinal);
        var previous = partitions.ConvertAll(partition => current.TryGetValue(partition, out var now)
            ? new PreviousOffset(partition.Topic, ids[partition.Topic], partition.Partition, now.Offset, now.Metadata)
            : new PreviousOffset(partition.Topic, ids[partition.Topic], partition.Partition, Offset: null, Metadata: null));
        return new OffsetHistoryRecord(OffsetHistoryRecord.CurrentVersion, Uuid.Random().ToString(), action, isShare, previous, Withdrawn: false);
    }

    private async Task WithdrawAsync(OffsetHistoryRecord record, CancellationToken cancellation)
    {
        try
        {
            await WriteAsync(record with { Previous = [], Withdrawn = true }, cancellation);
        }
        catch (KafkaException error)
        {
            warn($"The offset history lists this change of group {groupId}, although it failed: {error.Message}");
        }
    }

    private async Task WriteAsync(OffsetHistoryRecord record, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(WriteTimeout, admin.Cluster.Options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            await _history.AppendAsync(groupId, record, either.Token);
        }
        catch (OperationCanceledException error) when (!cancellation.IsCancellationRequested)
        {
            throw new KafkaException(ErrorCode.RequestTimedOut,
                $"topic {OffsetHistoryTopic.Name} was not available within {WriteTimeout.TotalSeconds} seconds", error);
        }
    }

    private string Explain(KafkaException error)
    {
        var text = $"This change of group {groupId} cannot be undone, because its previous offsets were not recorded: {error.Message}.";
        return error.Code == ErrorCode.TopicAuthorizationFailed ? $"{text} Grant Create, Write and Read on the topic {OffsetHistoryTopic.Name}." : text;
    }
}
