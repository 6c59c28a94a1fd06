using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;

namespace Platform.Api.RestProxy.Reading;

/// <summary>The offsets of a consumer group whose readers keep their state in a position. Commits only move forward.</summary>
internal sealed class GroupOffsets(ClusterGateway gateway, string group, TopicOffsets offsets)
{
    /// <summary>The commit metadata of the partition whose turn is next, for a worker that polls without a position.</summary>
    private const string NextInTurn = "next";

    private int _committedTurn;

    /// <summary>Where a member begins: at the committed offsets, or at the request's position where that is further.</summary>
    /// <remarks>A partition without either gets a commit now. Otherwise "latest" would mean a later offset next time.</remarks>
    public async Task<PositionVector> StartAsync(GroupMemberId? member, CancellationToken cancellation)
    {
        var resumed = offsets.Resumed();
        // In this order, the initial offsets are no later than those of a member that commits at the same time.
        if (!offsets.Partitions.All(resumed.ContainsKey))
            await offsets.InitialAsync(cancellation);
        var lookup = CommittedAsync(cancellation);
        await Task.WhenAll(offsets.LoadBoundsAsync(cancellation), lookup);
        var committed = await lookup;
        // If the group has offsets in other partitions, this one was added since, and all of it is new.
        var initial = await (committed.Count > 0 ? offsets.LogStartsAsync(cancellation) : offsets.InitialAsync(cancellation));
        var start = PositionVector.Of(offsets.Topic.Id, group, member);
        start.Turn = _committedTurn;
        var fresh = new Dictionary<int, long>();
        foreach (var partition in offsets.Partitions)
        {
            var stored = committed.GetValueOrDefault(partition, -1);
            var known = Math.Max(stored, resumed.GetValueOrDefault(partition, -1));
            // The log was truncated or restored. Waiting for it to reach the offset would skip the records before it.
            if (await offsets.EndBelowAsync(partition, stored, cancellation) is { } end)
                known = offsets.From.SkipsMissing ? -1 : throw ReadProblems.CommitBeyondEnd(offsets.At(partition), stored, end);
            if (known < 0)
                fresh[partition] = initial[partition];
            start.Advance(partition, known < 0 ? initial[partition] : await offsets.CheckAsync(partition, known, cancellation));
        }
        await SendAsync(fresh, member, cancellation);
        return start;
    }

    /// <summary>Fails now if the caller may not join the group, because a stream cannot change its status later.</summary>
    /// <remarks>The coordinator checks Read on the group and the topic, and then rejects the commit's unknown member.</remarks>
    public Task RequireReadAsync(PositionVector start, CancellationToken cancellation) =>
        SendAsync(start.Next.Take(1).ToDictionary(), new GroupMemberId("platform-api-acl-check", Epoch: 1), cancellation);

    public async Task<Dictionary<int, long>> CommittedAsync(CancellationToken cancellation)
    {
        var committed = await gateway.Admin.ListGroupOffsetsAsync(group, requireStable: true, cancellation);
        var own = committed.Where(one => one.Key.Topic == offsets.Topic.Name)
            .ToDictionary(one => one.Key.Partition, one => one.Value);
        _committedTurn = offsets.Partitions.FirstOrDefault(one => own.GetValueOrDefault(one).Metadata == NextInTurn);
        return own.ToDictionary(one => one.Key, one => one.Value.Offset);
    }

    /// <summary>Returns false if the group has rebalanced, and has members of which <paramref name="member"/> is none.</summary>
    /// <param name="next">The offsets. One behind the committed offset is ignored.</param>
    /// <param name="member">The member that has read up to them.</param>
    /// <param name="renews">
    /// Also commits the offsets that have not moved, which would otherwise expire. Only for the partitions' owner,
    /// because it would undo the concurrent commit of another member.
    /// </param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task<bool> TryCommitAsync(
        IReadOnlyDictionary<int, long> next, GroupMemberId? member, bool renews, CancellationToken cancellation) =>
        next.Count == 0 || await TryCommitAsync(next, await CommittedAsync(cancellation), member, renews, cancellation);

    /// <summary>Commits the request's position, after checking it against the partitions.</summary>
    /// <returns>False if the group has rebalanced.</returns>
    public async Task<bool> TryCommitPositionAsync(GroupMemberId? member, CancellationToken cancellation)
    {
        var next = offsets.Resumed();
        if (next.Count == 0)
            return true;
        var committed = CommittedAsync(cancellation);
        await Task.WhenAll(offsets.RequireNotBeyondEndAsync(cancellation), committed);
        var renews = member is null || PollingMember.IsPolling(member);
        return await TryCommitAsync(next, await committed, member, renews, cancellation);
    }

    private async Task<bool> TryCommitAsync(
        IReadOnlyDictionary<int, long> next, Dictionary<int, long> committed, GroupMemberId? member, bool renews,
        CancellationToken cancellation)
    {
        var ahead = next.Where(one => one.Value > committed.GetValueOrDefault(one.Key, -1)).ToDictionary();
        var sent = renews ? next.Where(one => one.Value >= committed.GetValueOrDefault(one.Key, -1)).ToDictionary() : ahead;
        // A member that has left, or was too slow, can still commit while the group is empty.
        return await SendAsync(sent, member, cancellation)
            || (member is not null && await SendAsync(sent, null, cancellation))
            || ahead.Count == 0;
    }

    private async Task<bool> SendAsync(Dictionary<int, long> next, GroupMemberId? member, CancellationToken cancellation)
    {
        if (next.Count == 0)
            return true;
        var turn = offsets.From.Position is { } position && position.Turn > position.Next.Keys.FirstOrDefault() ? position.Turn : -1;
        var commit = next.ToDictionary(
            one => offsets.At(one.Key), one => new OffsetAndMetadata(one.Value, Metadata: one.Key == turn ? NextInTurn : ""));
        var results = await gateway.Admin.CommitOffsetsAsync(group, member is null ? null : (member.Id, member.Epoch), commit, cancellation);
        var error = results.Select(result => result.Error).FirstOrDefault(code => code != ErrorCode.None);
        if (IsRebalance(error))
            return false;
        if (error != ErrorCode.None)
            throw new ProblemException(KafkaProblems.CodeOf(error), $"The commit of group {group} failed: {error.Describe()}");
        return true;
    }

    public static bool IsRebalance(ErrorCode error) => error is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration
        or ErrorCode.RebalanceInProgress or ErrorCode.StaleMemberEpoch or ErrorCode.FencedMemberEpoch
        or ErrorCode.GroupIdNotFound;
}
