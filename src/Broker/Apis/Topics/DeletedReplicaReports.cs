using Platform.Broker.Coordination;
using Platform.Broker.Metadata;

namespace Platform.Broker.Apis.Topics;

/// <summary>Asks the brokers which logs they retain for deleted topics.</summary>
internal sealed class DeletedReplicaReports(DescribeDeletedReplicasHandler local, PeerBrokers peers, MetadataCache metadata, TimeProvider time)
{
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(50);

    /// <summary>Collects the reports of the active brokers that have replicas. A broker that does not report within the timeout is left out.</summary>
    public async Task<List<DescribeDeletedReplicasResponse>> CollectAsync(List<DeletedTopic> topics, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        var brokers = topics.SelectMany(static deleted => deleted.Topic.Partitions).SelectMany(static partition => partition.Replicas).Distinct();
        var reports = await Task.WhenAll(brokers.Select(broker => AskAsync(broker, topics, limit.Token)));
        return [.. reports.OfType<DescribeDeletedReplicasResponse>()];
    }

    private async Task<DescribeDeletedReplicasResponse?> AskAsync(int broker, List<DeletedTopic> topics, CancellationToken limit)
    {
        var request = new DescribeDeletedReplicasRequest { TopicIds = topics.ConvertAll(static deleted => deleted.Topic.Id) };
        DescribeDeletedReplicasResponse? report = null;
        try
        {
            while (metadata.Image.Cluster.IsActive(broker))
            {
                report = await TrySendAsync(broker, request).WaitAsync(limit);
                if (report is not null && IsUpToDate(report, topics))
                    break;
                await Task.Delay(RetryBackoff, time, limit);
            }
            return report;
        }
        catch (OperationCanceledException)
        {
            return report;
        }
    }

    private async Task<DescribeDeletedReplicasResponse?> TrySendAsync(int broker, DescribeDeletedReplicasRequest request)
    {
        try
        {
            return broker == metadata.NodeId ? local.Describe(request) : await peers.SendAsync(broker, request);
        }
        catch (KafkaException)
        {
            return null;
        }
    }

    // False while the broker has not applied one of the deletions. Topics that were purged or undeleted in the meantime do not count.
    private bool IsUpToDate(DescribeDeletedReplicasResponse report, List<DeletedTopic> topics)
    {
        var reported = report.Topics.ToDictionary(static topic => topic.TopicId, static topic => topic.DeletionOffset);
        var deletedTopics = metadata.Image.DeletedTopics;
        return topics.TrueForAll(deleted => reported.GetValueOrDefault(deleted.Topic.Id, -1) >= deleted.DeletionOffset
            || deletedTopics.Find(deleted.Topic.Id) is null);
    }
}
