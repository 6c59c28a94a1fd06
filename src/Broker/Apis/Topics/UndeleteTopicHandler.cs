using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Quorum;

namespace Platform.Broker.Apis.Topics;

/// <summary>UndeleteTopic (key 241): adds the brokers' reports of their logs, from which the controller chooses the leaders.</summary>
internal sealed class UndeleteTopicHandler(IControllerChannel controller, MetadataBarrier barrier, DeletedReplicaReports reports, MetadataCache metadata)
    : IApiHandler<UndeleteTopicRequest, UndeleteTopicResponse>
{
    // Longer than a default broker session, so that a broker that stalls is fenced before the controller decides without it.
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(10);

    public async ValueTask<UndeleteTopicResponse?> HandleAsync(UndeleteTopicRequest request, RequestContext context)
    {
        await barrier.CatchUpAsync(CancellationToken.None);
        request.Reports = [];
        if (metadata.Image.DeletedTopics.Find(request.TopicId) is { } deleted)
            request.Reports = (await reports.CollectAsync([deleted], ReportTimeout)).ConvertAll(Encode);
        return await controller.SendAsync(request, context);
    }

    private static UndeleteTopicRequest.ReplicaReport Encode(DescribeDeletedReplicasResponse report)
    {
        using var writer = new ProtocolWriter();
        report.Write(writer, 0);
        return new() { Response = writer.Written.ToArray() };
    }
}
