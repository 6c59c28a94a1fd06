using Platform.Cluster.Metadata;
using Target = Platform.Protocol.Messages.CreatePartitionsRequest.CreatePartitionsTopic;

namespace Platform.Cluster.Controller;

/// <summary>CreatePartitions (key 37): topics only grow.</summary>
public static class CreatePartitions
{
    /// <summary>Answers the request; a name that comes twice has one result.</summary>
    public static ControllerResult<CreatePartitionsResponse> Handle(ControllerContext controller,
        CreatePartitionsRequest request)
    {
        var (response, records) = (new CreatePartitionsResponse(), new List<IMetadataRecord>());
        foreach (var targets in request.Topics.GroupBy(topic => topic.Name, StringComparer.Ordinal))
        {
            var target = targets.First();
            var topic = controller.Image.Topics.Find(target.Name);
            var error = targets.Skip(1).Any()
                ? new ApiError(ErrorCode.InvalidRequest, "Duplicate topic name.")
                : Check(controller, target, topic, room: ControllerLimits.MaxPartitionsPerRequest - records.Count)
                    ?? NewPartition.CheckQuota(controller, target.Count - topic!.Partitions.Count);
            response.Results.Add(new()
            {
                Name = target.Name,
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            });
            if (error is null)
                Create(controller, target, topic!, records);
        }
        response.ThrottleTimeMs = controller.Mutations.ThrottleMs;
        return new(request.ValidateOnly ? [] : records, response);
    }

    private static ApiError? Check(ControllerContext controller, Target target, TopicImage? topic, int room)
    {
        if (topic is null)
            return new ApiError(ErrorCode.UnknownTopicOrPartition, $"topic '{target.Name}' does not exist");
        if (InternalTopics.IsInternal(target.Name))
            return new ApiError(ErrorCode.InvalidPartitions, "the partition count of this internal topic cannot change: "
                + "it maps groups and transactions to coordinators, so committed offsets and open transactions would be lost");
        var current = topic.Partitions.Count;
        if (target.Count <= current)
            return new ApiError(ErrorCode.InvalidPartitions, target.Count == current
                ? $"Topic already has {current} partition(s)."
                : $"The topic {target.Name} currently has {current} partition(s); {target.Count} would not be an increase.");
        if (target.Count - current > room)
            return new ApiError(ErrorCode.PolicyViolation, "Excessively large number of additional partitions per request. "
                + $"At most {ControllerLimits.MaxPartitionsPerRequest} can be created at a time");
        if (topic.Partitions.Any(partition => partition.IsReassigning))
            return new ApiError(ErrorCode.ReassignmentInProgress,
                "partitions of the topic are being reassigned; retry when the reassignment has completed");
        var replicationFactor = topic.Partitions[0].Replicas.Count;
        return target.Assignments is { } assignments
            ? CheckAssignments(controller, target, assignments, current, replicationFactor)
            : NewPartition.CheckPlacement(controller.Image.Cluster, replicationFactor);
    }

    private static ApiError? CheckAssignments(ControllerContext controller, Target target,
        List<CreatePartitionsRequest.CreatePartitionsAssignment> assignments, int current, int replicationFactor)
    {
        if (assignments.Count != target.Count - current)
            return new ApiError(ErrorCode.InvalidReplicaAssignment,
                $"Attempted to add {target.Count - current} additional partition(s), but only {assignments.Count} "
                + "assignment(s) were specified.");
        foreach (var (index, assignment) in assignments.Index())
        {
            if (NewPartition.CheckAssignment(controller.Image.Cluster, current + index, assignment.BrokerIds,
                replicationFactor) is { } error)
                return error;
        }
        return null;
    }

    private static void Create(ControllerContext controller, Target target, TopicImage topic,
        List<IMetadataRecord> records)
    {
        var current = topic.Partitions.Count;
        IReadOnlyList<IReadOnlyList<int>> placements = target.Assignments is { } assignments
            ? [.. assignments.Select(assignment => assignment.BrokerIds)]
            : controller.Placer.Place(target.Count - current, topic.Partitions[0].Replicas.Count,
            NewPartition.Candidates(controller.Image.Cluster));
        foreach (var (index, replicas) in placements.Index())
            records.Add(NewPartition.Record(controller, topic.Id, current + index, replicas));
    }
}
