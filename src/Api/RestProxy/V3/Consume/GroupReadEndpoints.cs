using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Client.Consuming;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Ordered reads in a consumer group, with explicit commits and without a session.</summary>
internal static class GroupReadEndpoints
{
    public const string PollDescription =
        "The group's members share the partitions, and each worker needs its own member name. A poll starts at the committed "
        + "offsets, or at position where that is further. A member that does not poll within the group's session timeout "
        + "(45 s by default) loses its partitions.";

    public const string CommitDescription =
        "Commits the position of a page or an event. A commit never moves an offset back. It fails with 409 if the group has "
        + "rebalanced since that read; the records are then delivered again, or covered by a later commit.";

    private const string DefaultMember = "default";

    // The coordinator does not tell a member when another one has given up a partition.
    private static readonly TimeSpan AssignmentBackoff = TimeSpan.FromMilliseconds(200);

    // A coordinator computes an assignment at most once a second, and the first poll of a member should not be empty for that.
    private static readonly TimeSpan MinJoinWait = TimeSpan.FromSeconds(2);

    public static void MapGroupReads(this RouteGroupBuilder v3)
    {
        var topic = v3.MapGroup("/{clusterId}/topics/{topicName}").WithTags("Records (v3)");
        topic.MapPost("/records:poll", async (HttpContext context, ClusterGateway gateway, string clusterId, string topicName) =>
            {
                var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
                await PollAsync(context, gateway, topicName, links.Url("topics", PathSegment.Decode(topicName), "records"));
            })
            .WithName("pollRecords").Takes<PollRecordsRequest>().WithMetadata(OwnIdempotency.ReadOnly)
            .Produces<KafkaRecordList>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary("Read records as a member of a consumer group").WithDescription(PollDescription);
        topic.MapPost("/records:commit", async (HttpContext context, ClusterGateway gateway, string clusterId, string topicName) =>
            {
                await ResourceLinks.ForAsync(context, gateway, clusterId);
                return await CommitAsync(context, gateway, topicName);
            })
            .WithName("commitRecords").Takes<CommitRecordsRequest>()
            .WithSummary("Commit a position for a consumer group").WithDescription(CommitDescription);
    }

    /// <param name="context">The request.</param>
    /// <param name="gateway">The caller's connections.</param>
    /// <param name="topicName">The topic, as the path has it.</param>
    /// <param name="self">The URL of the topic's records.</param>
    /// <param name="subjects">Null unless the route is below /v3/topics.</param>
    public static async Task PollAsync(
        HttpContext context, ClusterGateway gateway, string topicName, string self, TopicSubjects? subjects = null)
    {
        var request = await JsonBody.ReadAsync<PollRecordsRequest>(context);
        var query = ConsumeQuery.ForPoll(request, subjects);
        var topic = await TopicEndpoints.RequireAsync(gateway, topicName, context.RequestAborted);
        var memberId = PollingMember.IdOf(NameOf("member", request.Member ?? DefaultMember), topic.Name);
        var member = new PollingMember(gateway, NameOf("group", request.Group), topic, memberId);
        query.From.Position?.RequireUsableBy(request.Group);
        using var slot = ReaderSlot.Take();
        var (assignment, wait) = await WaitForPartitionsAsync(context, member, LastOf(query, topic, memberId), query.WaitMs);
        using var page = new RecordPages(context, query);
        var position = PositionVector.Of(topic.Id, request.Group, assignment.Member);
        if (assignment.Partitions.Count > 0)
        {
            var offsets = new TopicOffsets(gateway, topic, assignment.Partitions, query.From);
            position = await new GroupOffsets(gateway, request.Group, offsets).StartAsync(assignment.Member, context.RequestAborted);
            await page.FillAsync(offsets, position, wait);
        }
        await page.WriteAsync(position, self, next: null);
    }

    public static async Task<NoContentAnswer> CommitAsync(HttpContext context, ClusterGateway gateway, string topicName)
    {
        var cancellation = context.RequestAborted;
        var request = await JsonBody.ReadAsync<CommitRecordsRequest>(context);
        var group = NameOf("group", request.Group);
        var position = PositionVector.Parse(request.Position)
            ?? throw ProblemException.Invalid("position is empty. Pass the position of the last page or event that was handled.");
        position.RequireUsableBy(group);
        var topic = await TopicEndpoints.RequireAsync(gateway, topicName, cancellation);
        var from = new ReadStart(position, Place: null, Offset: null) { IsolationLevel = IsolationLevel.ReadUncommitted };
        var offsets = new TopicOffsets(gateway, topic, [.. position.Next.Keys], from);
        if (!await new GroupOffsets(gateway, group, offsets).TryCommitPositionAsync(position.Member, cancellation))
        {
            throw new ProblemException(40903,
                $"Group {group} has rebalanced since this position was read. Continue reading, and commit a later position.");
        }
        if (request.LeaveGroup == true && position.Member is { } leaving)
            await new PollingMember(gateway, group, topic, leaving.Id).LeaveAsync(cancellation);
        return NoContentAnswer.Instance;
    }

    private static string NameOf(string field, string name) => name.Length is > 0 and <= ConsumerSettings.MaxNameLength
        ? name
        : throw ProblemException.Invalid($"{field} must have 1 to {ConsumerSettings.MaxNameLength} characters.");

    private static PolledAssignment? LastOf(ConsumeQuery query, TopicMetadata topic, string memberId) =>
        query.From.Position is { Member: { } member } position && member.Id == memberId && !position.IsOfOtherTopic(topic)
            ? new PolledAssignment(member, [.. position.Next.Keys], HeartbeatIntervalMs: 0)
            : null;

    // Also returns the time that is left for reading. It ends before the next heartbeat is due.
    private static async Task<(PolledAssignment Assignment, TimeSpan Wait)> WaitForPartitionsAsync(
        HttpContext context, PollingMember member, PolledAssignment? last, int waitMs)
    {
        var time = context.RequestServices.GetRequiredService<TimeProvider>();
        var started = time.GetTimestamp();
        var minWait = last is null ? MinJoinWait : TimeSpan.Zero;
        while (true)
        {
            last = await member.HeartbeatAsync(last, context.RequestAborted);
            var elapsed = time.GetElapsedTime(started);
            var left = TimeSpan.FromMilliseconds(Math.Min(waitMs, last.HeartbeatIntervalMs)) - elapsed;
            if (last.Partitions.Count > 0 || (left <= TimeSpan.Zero && elapsed >= minWait))
                return (last, left > TimeSpan.Zero ? left : TimeSpan.Zero);
            await Task.Delay(AssignmentBackoff, time, context.RequestAborted);
        }
    }
}
