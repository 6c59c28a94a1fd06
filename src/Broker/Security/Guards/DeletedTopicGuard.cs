using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Cluster.Controller;

namespace Platform.Broker.Security.Guards;

/// <summary>
/// UndeleteTopic (key 241) requires the ACLs to delete the old topic and to create the new one. PurgeDeletedTopic (key 242) requires the ACL
/// to delete the topic. As in DeleteTopics and CreateTopics, the same operation on the cluster also suffices.
/// </summary>
internal sealed class DeletedTopicGuard(Authorizer authorizer, MetadataCache metadata)
    : IApiGuard<UndeleteTopicRequest, UndeleteTopicResponse>, IApiGuard<PurgeDeletedTopicRequest, PurgeDeletedTopicResponse>
{
    /// <inheritdoc/>
    public ValueTask<UndeleteTopicResponse?> HandleAsync(
        UndeleteTopicRequest request, RequestContext context, IApiHandler<UndeleteTopicRequest, UndeleteTopicResponse> next)
    {
        var error = CheckDeleted(context, request.TopicId) ?? Check(context, AclOperation.Create, request.Name, $"topic {request.Name}");
        if (request.Replace)
            error ??= Check(context, AclOperation.Delete, request.Name, $"topic {request.Name}");
        return error is null ? next.HandleAsync(request, context) : new(request.ToError(error.Code, error.Message));
    }

    /// <inheritdoc/>
    public ValueTask<PurgeDeletedTopicResponse?> HandleAsync(
        PurgeDeletedTopicRequest request, RequestContext context, IApiHandler<PurgeDeletedTopicRequest, PurgeDeletedTopicResponse> next)
    {
        // Brokers purge topics when a disk runs low.
        var error = authorizer.Sees(context, Needed.Cluster(AclOperation.ClusterAction)) ? null : CheckDeleted(context, request.TopicId);
        return error is null ? next.HandleAsync(request, context) : new(request.ToError(error.Code, error.Message));
    }

    private ApiError? CheckDeleted(RequestContext context, Uuid topicId)
    {
        // The controller may know a topic that this node does not know yet, and would change it unchecked.
        if (new TopicLineage(metadata.Image).Find(topicId) is not { } topic)
            return UndeleteSupport.NotDeleted(topicId);
        // The message omits the name, which the principal may not be allowed to see.
        return Check(context, AclOperation.Delete, topic.Name, "the deleted topic");
    }

    private ApiError? Check(RequestContext context, AclOperation operation, string topic, string description)
    {
        if (authorizer.Sees(context, Needed.Cluster(operation)) || authorizer.Allows(context, Needed.Topic(operation, topic)))
            return null;
        return new ApiError(ErrorCode.TopicAuthorizationFailed, $"{context.Connection.Principal} needs an ACL that allows {operation} on {description}");
    }
}
