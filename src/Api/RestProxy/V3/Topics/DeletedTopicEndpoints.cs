using Microsoft.AspNetCore.Mvc;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Api.RestProxy.V3.Topics;

/// <summary>Lists, undeletes and purges deleted topics. Confluent's proxy has no such routes.</summary>
internal static class DeletedTopicEndpoints
{
    private const string Collection = "deleted-topics";
    private const int NameInUse = 40910;
    private const int ForceRequired = 40911;

    public static void MapDeletedTopics(this RouteGroupBuilder v3)
    {
        var topics = v3.MapGroup("/{clusterId}/" + Collection).WithTags("Topic (v3)");
        topics.MapGet("", ListAsync).WithName("listKafkaDeletedTopics")
            .WithSummary("List the deleted topics that can be undeleted, optionally only those with one name");
        topics.MapGet("/{topicId}", GetAsync).WithName("getKafkaDeletedTopic").WithSummary("Get a deleted topic");
        topics.MapDelete("/{topicId}", PurgeAsync).WithName("purgeKafkaDeletedTopic").WithSummary("Permanently remove the data of a deleted topic");
        topics.MapPost("/{topicId}:undelete", UndeleteAsync).WithName("undeleteKafkaTopic").Accepts<UndeleteRequest>(isOptional: true, MediaTypes.Json)
            .WithSummary("Restore a deleted topic with its records, configs and group offsets");
    }

    private static async Task<V3Answer<KafkaDeletedTopicList>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, [FromQuery(Name = "topic_name")] string? topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var deleted = await gateway.Admin.ListDeletedTopicsAsync(string.IsNullOrEmpty(topicName) ? null : topicName, context.RequestAborted);
        var page = links.List("KafkaDeletedTopicList", links.Url(Collection), deleted.Topics.Select(topic => Describe(links, topic)),
            topic => new(topic.TopicName, Part: $"{topic.DeletedAt:O} {topic.TopicId}"));
        return new(new KafkaDeletedTopicList(page.Kind, page.Metadata, deleted.DisabledReason, page.Data));
    }

    private static async Task<V3Answer<KafkaDeletedTopicResource>> GetAsync(HttpContext context, ClusterGateway gateway, string clusterId, string topicId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        return new(Describe(links, await RequireAsync(gateway, topicId, context.RequestAborted)));
    }

    private static async Task<NoContentAnswer> PurgeAsync(HttpContext context, ClusterGateway gateway, string clusterId, string topicId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = await RequireAsync(gateway, topicId, context.RequestAborted);
        await gateway.Admin.PurgeDeletedTopicAsync(topic.Id, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<V3Answer<UndeleteResponse>> UndeleteAsync(HttpContext context, ClusterGateway gateway, string clusterId, string topicId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadOptionalAsync<UndeleteRequest>(context) ?? new();
        var topic = await RequireAsync(gateway, topicId, context.RequestAborted);
        var name = request.TopicName ?? topic.Name;
        try
        {
            var options = new UndeleteOptions { Replace = request.Replace, Force = request.Force };
            var id = await gateway.Admin.UndeleteTopicAsync(topic.Id, name, options, context.RequestAborted);
            return new(new UndeleteResponse(id.ToString(), name, links.Related("topics", name)));
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAlreadyExists)
        {
            throw new ProblemException(NameInUse,
                $"Topic '{name}' already exists. Set topic_name to another name, or set replace to delete the existing topic in the same step.");
        }
        catch (KafkaException error) when (error.Code is ErrorCode.EligibleLeadersNotAvailable or ErrorCode.ConcurrentTransactions)
        {
            throw new ProblemException(ForceRequired, $"{error.Message}. To force it, set force to true.");
        }
    }

    /// <summary>The deleted topic with the id in the path, or 404.</summary>
    private static async Task<DeletedTopicListing> RequireAsync(ClusterGateway gateway, string topicId, CancellationToken cancellation)
    {
        if (!Uuid.TryParse(topicId, out var id))
            throw new ProblemException(StatusCodes.Status400BadRequest,
                $"'{topicId}' is not a topic id. Use a topic_id from the list of deleted topics: 22 base64url characters.");
        var deleted = await gateway.Admin.ListDeletedTopicsAsync(cancellation: cancellation);
        if (deleted.Topics.FirstOrDefault(topic => topic.Id == id) is { } found)
            return found;
        var cause = deleted.DisabledReason is { } reason ? $"Undelete is off: {reason}." : "It may have expired, or been purged or undeleted.";
        throw new ProblemException(KafkaProblems.CodeOf(ErrorCode.UnknownTopicId), $"No deleted topic has the id {id}. {cause}");
    }

    private static KafkaDeletedTopicResource Describe(ResourceLinks links, DeletedTopicListing topic) => new(
        "KafkaDeletedTopic", links.Metadata(links.Url(Collection, topic.Id), "deleted-topic", topic.Id), links.ClusterId, topic.Id.ToString(), topic.Name,
        topic.DeletedAt, topic.ExpiresAt, topic.DeletedBy, topic.Partitions, topic.ReplicationFactor, topic.Records, topic.SizeBytes);
}
