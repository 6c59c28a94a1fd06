using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Sql.Planning;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Sets the group offsets of a query to the positions in its copied position topic.</summary>
/// <remarks>A link copies groups and topics at different moments. After a failover, the group can have a reset that
/// the query has already applied, or a commit whose records never arrived.</remarks>
internal sealed class FailoverOffsets(AdminClient admin, Handover handover, QueryDeployment deployment)
{
    private string Group => deployment.ApplicationId;

    /// <param name="inputs">The query's input partitions. The query must not be running.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task AlignAsync(Dictionary<TopicPartition, LogRange> inputs, CancellationToken cancellation)
    {
        var copied = await admin.ListGroupOffsetsAsync(Group, cancellation: cancellation);
        var partitions = inputs.Keys.Union(copied.Keys).ToList();
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var (key, position) in await ReadPositionsAsync(cancellation))
        {
            var owned = partitions.FindAll(partition => Covers(key, position, partition));
            var metadata = position.ToMetadata(owned.Select(NameOf));
            foreach (var partition in owned)
            {
                var reached = position.InputOffsetOf(NameOf(partition))!.Value;
                var log = inputs.GetValueOrDefault(partition);
                // After an interrupted import, the query may already have committed in this cluster.
                var isCopied = log is not null && position.IdOf(NameOf(partition)) != log.TopicId;
                var end = isCopied ? CopiedEndOf(partition, log!) : long.MaxValue;
                // This reset accepts the loss of the input that never arrived.
                if (reached > end)
                    offsets[partition] = new(end, Metadata: TaskPosition.FailoverReset);
                else if (!IsPendingSkip(copied.GetValueOrDefault(partition), reached))
                    offsets[partition] = new(reached, Metadata: metadata[NameOf(partition)]);
            }
        }
        if (offsets.Count == 0)
            return;
        var results = await admin.AlterGroupOffsetsAsync(Group, offsets, cancellation);
        // The group has members if an interrupted import has already started the query.
        if (results.All(static result => result.Error != ErrorCode.UnknownMemberId))
            results.ThrowIfAnyFailed();
    }

    private static string TextOf(ReadOnlyMemory<byte>? data) => Encoding.UTF8.GetString(data.GetValueOrDefault().Span);

    private static bool IsPendingSkip(OffsetAndMetadata copied, long reached) =>
        copied.Offset > reached && TaskPosition.Parse(copied.Metadata) is null;

    // The end of a partition that was offline at the failover is unknown.
    private long CopiedEndOf(TopicPartition input, LogRange log)
    {
        var ends = handover.FailoverEnds?.GetValueOrDefault(input.Topic) ?? [];
        return input.Partition < ends.Count && ends[input.Partition] >= 0 ? ends[input.Partition] : log.End;
    }

    private string NameOf(TopicPartition input) =>
        TaskPosition.NameOf(input, deployment.Keys == KeyPlacement.SingleTask);

    private bool Covers(string key, TaskPosition position, TopicPartition input)
    {
        var isOfTask = deployment.Keys == KeyPlacement.SingleTask || PositionTopic.PartitionOf(key) == input.Partition;
        return isOfTask && position.InputOffsetOf(NameOf(input)) is not null;
    }

    private async Task<Dictionary<string, TaskPosition>> ReadPositionsAsync(CancellationToken cancellation)
    {
        var positions = new Dictionary<string, TaskPosition>();
        var partition = new TopicPartition(PositionTopic.NameOf(Group), 0);
        var log = (await LogRange.ReadAsync(admin, [partition], cancellation))[partition];
        await using var reader = new RangeReader(admin.Cluster.Options);
        await foreach (var record in reader.ReadAsync(partition, log.Start, log.End, cancellation))
        {
            if (TaskPosition.Parse(TextOf(record.Value)) is { } position)
                positions[TextOf(record.Key)] = position;
        }
        return positions;
    }
}
