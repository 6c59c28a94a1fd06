using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Cluster.Telemetry;

namespace Platform.Broker.Apis.Topics;

/// <summary>DescribeTopicClients (key 246): this broker's client table. Unknown topics are omitted.</summary>
internal sealed class DescribeTopicClientsHandler(TopicClientTable table, MetadataCache metadata, TimeProvider time)
    : IApiHandler<DescribeTopicClientsRequest, DescribeTopicClientsResponse>
{
    private readonly long _startedMs = time.SteadyMs();

    public async ValueTask<DescribeTopicClientsResponse?> HandleAsync(
        DescribeTopicClientsRequest request, RequestContext context)
    {
        // A large table would delay the other connections of the network thread.
        await Task.Yield();
        var image = metadata.Image;
        var nowMs = time.SteadyMs();
        var response = new DescribeTopicClientsResponse
        {
            PeriodMs = Math.Min(nowMs - _startedMs, TopicClientTable.RetentionMs),
            BrokerIds = [.. image.Cluster.Brokers.Keys],
        };
        foreach (var name in request.Names?.Distinct() ?? image.Topics.ByName.Keys)
            if (image.Topics.Find(name) is { } topic && table.Describe(topic.Id, name, nowMs) is { } described)
                response.Topics.Add(described);
        return response;
    }
}
