using Platform.Cluster.Configuration;
using Platform.Cluster.Coordination;
using Platform.Cluster.Groups.Consumer;
using Platform.Cluster.Groups.Members;
using Platform.Cluster.Groups.Rebalances;
using Tasks = Platform.Protocol.Messages.StreamsGroupHeartbeatResponse.TaskIds;

namespace Platform.Cluster.Groups.Streams;

/// <summary>A sign of life of a member that joins or stays, and what it changes in the group.</summary>
internal sealed class StreamsBeat(GroupShardState shard, StreamsGroup group, StreamsGroupHeartbeatRequest request, CoordinatorCall call)
{
    private readonly StreamsMember? _known = group.Member(request.MemberId);
    private readonly GroupConfig _config = shard.Metadata.ConfigOf(group.GroupId);
    private StreamsGroupTopologyValue? _topology = group.Topology;
    private bool _isSettled = true;
    private bool _isDelayed;

    public void Respond()
    {
        if (request.Topology is { } told && Take(StreamsTopology.From(told)) is { } problem)
        {
            StreamsHeartbeat.Refuse(call, problem);
            return;
        }
        if (request.ShutdownApplication)
            group.StoppedBy = request.MemberId;
        group.Hear(request, call.Context.ApiVersion, call.NowMs);
        var next = _known is not null && IsNothingNew(_known) ? _known : Change();
        StreamsSessions.Renew(shard, group, next, _known?.State == MemberState.Unrevoked, call);
        shard.Hear(group.GroupId, next.Id, _known, call);
        var plan = _topology is null ? null : group.PlanOf(_topology, shard.Metadata);
        if (plan?.Missing is { Count: > 0 } missing)
            call.Context.OnMissingTopics(missing);
        Answer(next, plan);
    }

    // An application that was changed runs side by side with its last version for a while.
    private Refusal? Take(StreamsGroupTopologyValue told)
    {
        if (_topology is null || told.Epoch > _topology.Epoch)
        {
            _topology = told;
            call.Append(StreamsRecords.Topology(group.GroupId, told));
        }
        return told.Epoch < _topology.Epoch || StreamsTopology.IsSame(told, _topology) ? null : new(ErrorCode.InvalidRequest,
            $"The group {group.GroupId} has a different topology with the same epoch {told.Epoch}. "
            + "To change the topology, stop all instances and use a new application.id, or delete the group, which also deletes its offsets.");
    }

    // Nearly every heartbeat is of this kind.
    private bool IsNothingNew(StreamsMember member) => request.MemberEpoch == member.Epoch && member.State == MemberState.Stable
        && member.Epoch == group.Epoch && member.Epoch == group.TargetEpoch && !IsWarm(member)
        && group.Configs == AssignmentConfigs.From(_config)
        && group.Checked?.Holds(shard.Metadata.Version, call.NowMs) == true && Described(member).IsDescribedAs(member);

    // It can take over a task from whoever has run it until now.
    private bool IsWarm(StreamsMember member) => group.Epoch == group.TargetEpoch
        && group.TargetOf(member.Id).Warmup.Any(task => group.HasRestored(member.Id, task, _config, call.NowMs));

    private StreamsMember Change()
    {
        var change = new StreamsChange(shard, group, _topology, call);
        var away = _known is null && request.InstanceId is { } instance ? group.Instance(instance) : null;
        var member = Described(_known ?? (away is null ? new StreamsMember(request.MemberId) : TakeOver(away, change)));
        if (_known is null || !member.IsDescribedAs(_known))
            call.Append(StreamsRecords.Member(group.GroupId, member));
        change.Put(member);
        var isNew = !ReferenceEquals(_topology, group.Topology) || (_known ?? away)?.ProcessId != member.ProcessId;
        var hasOtherTags = (_known ?? away)?.Tags.SequenceEqual(member.Tags) == false;
        change.RaiseEpoch(isNeeded: isNew || hasOtherTags || IsWarm(member));
        var (target, targetEpoch) = change.Decide(member);
        var others = group.Members.Where(other => other.Id != member.Id && other.Id != away?.Id).ToList();
        var next = StreamsReconciliation.Next(member, target, targetEpoch, others, Owned(request));
        // A member that joins again has forgotten its epoch, whatever else is as it was.
        if (!ReferenceEquals(next, member) || request.MemberEpoch == 0)
            call.Append(StreamsRecords.Current(group.GroupId, next));
        var arrival = away is null ? RebalanceEvent.Joined() : RebalanceEvent.StaticMemberReturned;
        if (_known is null)
            shard.Begin(group.GroupId, new(member.Id, member.ClientId, arrival), call);
        shard.Step(group.GroupId, () => group.IsSettled, next.Id, (_known ?? away)?.Assigned.Active ?? TaskRoles.None.Active, next.Assigned.Active, call);
        (_isDelayed, _isSettled) = (change.IsDelayed, next.State == MemberState.Stable && next.Epoch == change.Epoch);
        return next;
    }

    // A static member that comes back under another id gets all that waited for it.
    private StreamsMember TakeOver(StreamsMember away, StreamsChange change)
    {
        change.Remove(away);
        call.Append(StreamsRecords.Target(group.GroupId, request.MemberId, group.TargetOf(away.Id)));
        return away with { Id = request.MemberId, FormerId = away.Id, PreviousEpoch = -1, State = MemberState.Stable };
    }

    private StreamsMember Described(StreamsMember member) => member with
    {
        InstanceId = request.InstanceId ?? member.InstanceId,
        RackId = request.RackId ?? member.RackId,
        ClientId = call.Context.ClientId,
        ClientHost = call.Context.ClientHost,
        RebalanceTimeoutMs = request.RebalanceTimeoutMs < 0 ? member.RebalanceTimeoutMs : request.RebalanceTimeoutMs,
        TopologyEpoch = request.Topology?.Epoch ?? member.TopologyEpoch,
        ProcessId = request.ProcessId ?? member.ProcessId,
        Endpoint = request.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : member.Endpoint,
        Tags = request.ClientTags is { } tags ? [.. tags.Select(static tag => (tag.Key, tag.Value))] : member.Tags,
        // Who joins has nothing, whatever it had before.
        Epoch = request.MemberEpoch == 0 ? 0 : member.Epoch,
    };

    /// <summary>What the member says that it has; null when it does not say.</summary>
    public static TaskRoles? Owned(StreamsGroupHeartbeatRequest request) => request is { ActiveTasks: null, StandbyTasks: null, WarmupTasks: null } ? null
        : new(Set(request.ActiveTasks), Set(request.StandbyTasks), Set(request.WarmupTasks));

    private static HashSet<StreamsTask> Set(List<StreamsGroupHeartbeatRequest.TaskIds>? tasks) =>
        [.. (tasks ?? []).SelectMany(static part => part.Partitions.Select(partition => new StreamsTask(part.SubtopologyId, partition)))];

    private void Answer(StreamsMember member, TopologyPlan? plan)
    {
        var interval = _config[GroupConfigs.StreamsHeartbeatIntervalMs];
        // Kafka Streams waits two heartbeat intervals for a missing source topic and then fails, so the interval must stay long.
        var lacksSourceTopics = plan?.Trouble?.Status == StreamsStatus.MissingSourceTopics;
        var isWaiting = !lacksSourceTopics && (!_isSettled || plan?.Missing.Count > 0);
        var response = new StreamsGroupHeartbeatResponse
        {
            MemberId = member.Id,
            MemberEpoch = member.Epoch,
            HeartbeatIntervalMs = isWaiting ? HeartbeatPace.Soon(interval, group.Members.Count) : interval,
            AcceptableRecoveryLag = _config[GroupConfigs.StreamsAcceptableRecoveryLag],
            TaskOffsetIntervalMs = _config[GroupConfigs.StreamsTaskOffsetIntervalMs],
            Status = [.. Statuses(member, plan)],
            EndpointInformationEpoch = group.EndpointEpoch,
            PartitionsByUserEndpoint = request.EndpointInformationEpoch == group.EndpointEpoch || plan is null ? null : StreamsEndpoints.Of(group, plan),
        };
        if (call.Context.ApiVersion == 0)
            response.AcceptableRecoveryLagLegacy = (int)Math.Min(response.AcceptableRecoveryLag, int.MaxValue);
        else
            response.TopologyDescriptionRequired = _isSettled && group.Description?.Epoch != group.Topology?.Epoch
                && group.Members.FirstOrDefault()?.Id == member.Id;
        if (request.MemberEpoch != member.Epoch || request.RebalanceTimeoutMs >= 0 || !member.Assigned.IsSame(_known?.Assigned ?? TaskRoles.None)
            || group.MustHear(member))
            (response.ActiveTasks, response.StandbyTasks, response.WarmupTasks) =
                (ById(member.Assigned.Active), ById(member.Assigned.Standby), ById(member.Assigned.Warmup));
        call.Respond(response);
    }

    private IEnumerable<StreamsGroupHeartbeatResponse.StatusData> Statuses(StreamsMember member, TopologyPlan? plan)
    {
        if (_topology is { } topology && member.TopologyEpoch < topology.Epoch)
            yield return Status(StreamsStatus.StaleTopology,
                $"The member's topology epoch is {member.TopologyEpoch}, but the group's is {topology.Epoch}. Restart the member with the new topology.");
        if (plan?.Trouble is { } trouble)
            yield return Status(trouble.Status, trouble.Text);
        if (group.StoppedBy is { } stopper)
            yield return Status(StreamsStatus.ShutdownApplication,
                $"Streams group member {stopper} encountered a fatal error and requested a shutdown for the entire application.");
        if (_isDelayed)
            yield return Status(StreamsStatus.AssignmentDelayed, "The group is new and is waiting for more members (streams.initial.rebalance.delay.ms).");
        var missingTags = _config[GroupConfigs.StreamsRackAwareAssignmentTags].Except(member.Tags.Select(static tag => tag.Key));
        // Clients that send version 0 do not know this status.
        if (call.Context.ApiVersion > 0 && missingTags.Any())
            yield return Status(StreamsStatus.MissingClientTags,
                $"The member lacks these tags of streams.rack.aware.assignment.tags: {string.Join(", ", missingTags)}. "
                + "Set client.tag.<key> for each.");
    }

    private static StreamsGroupHeartbeatResponse.StatusData Status(StreamsStatus status, string text) =>
        new() { StatusCode = (sbyte)status, StatusDetail = text };

    private static List<Tasks> ById(IEnumerable<StreamsTask> tasks) =>
        StreamsRecords.BySubtopology(tasks, static (id, partitions) => new Tasks { SubtopologyId = id, Partitions = partitions });
}
