using Platform.Client;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>Appends fetched batches to mirror topics, with one request for each leader.</summary>
internal sealed class MirrorWriter(KafkaCluster target)
{
    private const short AcksAll = -1;
    private const int ReplicationTimeoutMs = 10_000;
    private const int BytesPerPartition = 64;

    /// <summary>Returns a partition to the refresh, which reads both logs again before the copy continues.</summary>
    public static void Release(LinkedPartition partition, string problem)
    {
        partition.Problem = problem;
        partition.Position = null;
    }

    public Task AppendAsync(Dictionary<LinkedPartition, FetchedCopy> copies, CancellationToken cancellation)
    {
        var metadata = target.Metadata;
        var byLeader = copies.GroupBy(copy => metadata.LeaderOf(copy.Key.Id)?.Id ?? -1);
        return Task.WhenAll(byLeader.Select(group => AppendAsync(group.Key, group.ToDictionary(), cancellation)));
    }

    private async Task AppendAsync(
        int leader, Dictionary<LinkedPartition, FetchedCopy> copies, CancellationToken cancellation)
    {
        var pending = copies.Keys.ToDictionary(
            partition => (partition.Topic.Target.Metadata.Id, partition.Id.Partition));
        var problem = "The target has not responded for the partition.";
        try
        {
            var response = await SendAsync(leader, copies, cancellation);
            foreach (var topic in response.Responses)
            {
                foreach (var result in topic.PartitionResponses)
                {
                    if (pending.Remove((topic.TopicId, result.Index), out var partition))
                        Complete(partition, copies[partition], result);
                }
            }
        }
        catch (KafkaException error)
        {
            problem = $"Broker {leader} of the target is unavailable: {error.Message}";
        }
        foreach (var partition in pending.Values)
            Release(partition, problem);
    }

    private async Task<ProduceResponse> SendAsync(
        int leader, Dictionary<LinkedPartition, FetchedCopy> copies, CancellationToken cancellation)
    {
        var connection = await target.ConnectAsync(Destination.Node(leader), ConnectionUse.Produce, cancellation);
        // Another broker would ignore the tagged field and assign new offsets.
        if (!connection.Versions.SupportsRestore)
            throw new KafkaException(
                ErrorCode.UnsupportedVersion, "it does not run Platform, so it cannot keep offsets");
        var request = new ProduceRequest { IsRestore = true, Acks = AcksAll, TimeoutMs = ReplicationTimeoutMs };
        foreach (var topic in copies.GroupBy(copy => copy.Key.Topic))
        {
            var data = topic.Select(copy => new ProduceRequest.PartitionProduceData
            {
                Index = copy.Key.Id.Partition,
                Records = new RecordsData(copy.Value.Bytes),
            });
            request.TopicData.Add(
                new() { Name = topic.Key.Name, TopicId = topic.Key.Target.Metadata.Id, PartitionData = [.. data] });
        }
        var size = copies.Values.Sum(copy => copy.Bytes.Length + BytesPerPartition) + BytesPerPartition;
        return await connection.SendAsync(request, new RequestSettings(SizeHint: size), cancellation);
    }

    private static void Complete(
        LinkedPartition partition, FetchedCopy copy, ProduceResponse.PartitionProduceResponse result)
    {
        if (result.ErrorCode == ErrorCode.None)
        {
            partition.Problem = null;
            partition.Topic.OnCopied(copy.Bytes.Length);
            partition.OnTargetEnd(copy.Next.TargetEnd);
            partition.Position = copy.Next;
            return;
        }
        var reason = result.ErrorCode == ErrorCode.ClusterAuthorizationFailed
            ? "a link needs Alter on the cluster."
            : result.ErrorMessage ?? result.ErrorCode.Describe();
        Release(partition, $"The target rejects the records of {partition.Id}: {reason}");
    }
}
