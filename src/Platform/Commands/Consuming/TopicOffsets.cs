using Platform.Client.Consuming;

namespace Platform.Commands.Consuming;

/// <summary>Looks up offsets of the partitions that `consume` reads.</summary>
internal sealed class TopicOffsets(AdminClient admin, List<TopicPartition> partitions, bool readCommitted)
{
    private Dictionary<TopicPartition, long>? _ends;

    public IReadOnlyList<TopicPartition> Partitions => partitions;

    /// <summary>Selects one partition, or all if <paramref name="partition"/> is null.</summary>
    /// <exception cref="CommandException">The partition does not exist.</exception>
    public static async Task<TopicOffsets> OpenAsync(AdminClient admin, string topic, int? partition, IsolationLevel isolation, CancellationToken cancellation)
    {
        var all = (await admin.DescribeTopicAsync(topic, cancellation)).Partitions.Select(one => new TopicPartition(topic, one.Index)).ToList();
        var selected = all.FindAll(one => partition is null || one.Partition == partition);
        if (selected.Count == 0)
            throw new CommandException($"{topic} has partitions 0 to {all.Count - 1}, not {partition}");
        return new TopicOffsets(admin, selected, isolation == IsolationLevel.ReadCommitted);
    }

    /// <summary>The latest offsets as of the first call, so that start and end refer to the same moment.</summary>
    public async Task<Dictionary<TopicPartition, long>> EndsAsync(CancellationToken cancellation) =>
        _ends ??= await FindAsync(OffsetSpec.Latest, readCommitted, cancellation);

    /// <summary>Looks up an offset in each partition, regardless of transactions.</summary>
    /// <exception cref="UnfinishedException">A partition is offline.</exception>
    public Task<Dictionary<TopicPartition, long>> FindAsync(OffsetSpec spec, CancellationToken cancellation) =>
        FindAsync(spec, isCommitted: false, cancellation);

    /// <summary>Warns if a transaction hides records that were written before the command started.</summary>
    public async Task WarnOfOpenTransactionsAsync(CancellationToken cancellation)
    {
        if (!readCommitted)
            return;
        // In this order, a record that is appended between the two requests cannot look like an open transaction.
        var highWatermarks = await FindAsync(OffsetSpec.Latest, cancellation);
        var stable = await FindAsync(OffsetSpec.Latest, isCommitted: true, cancellation);
        var blocked = partitions.FindAll(partition => stable[partition] < highWatermarks[partition]);
        if (blocked.Count > 0)
            Output.Warning($"the output ends before an open transaction in {PartitionNames.InWords(blocked)}. "
                + "--isolation-level read_uncommitted includes the later records");
    }

    private async Task<Dictionary<TopicPartition, long>> FindAsync(OffsetSpec spec, bool isCommitted, CancellationToken cancellation)
    {
        var found = await LedPartitions.OffsetsAsync(admin, partitions, spec, cancellation, isCommitted);
        var unknown = partitions.FindAll(partition => found[partition] is null);
        if (unknown.Count > 0)
            throw new UnfinishedException($"cannot get the offsets of {PartitionNames.InWords(unknown)}. "
                + $"'platform topics describe {unknown[0].Topic}' shows whether a partition is offline");
        return partitions.ToDictionary(partition => partition, partition => found[partition]!.Value);
    }
}
