using Platform.Cluster.Diagnosis.Reasons;
using static Platform.Cluster.Diagnosis.Reasons.Words;

namespace Platform.Cluster.Diagnosis.Lag;

/// <summary>Consumers that drop out of their group, as its coordinator saw it.</summary>
internal static class TimelineRules
{
    private const int ManyReturns = 3;

    /// <summary>A consumer that has stayed in, or away, for this long has stopped flapping.</summary>
    public static readonly TimeSpan Settled = TimeSpan.FromMinutes(2);

    // Once does not explain a lag, if the consumer is back.
    public static Cause? LatePoll(LagFacts facts)
    {
        var client = ByClient(facts).FirstOrDefault(static events =>
            events[^1].IsLatePoll || events.Count(static one => one.IsLatePoll) > 1);
        if (client?.FindLast(static one => one.IsLatePoll) is not { } last)
            return null;
        return new("late-poll", $"{last.ClientId} exceeded max.poll.interval.ms between two polls, and lost its partitions.",
            "Find out why its processing is slow. Lower max.poll.records so that it polls sooner, or raise max.poll.interval.ms.", Share: 1)
        {
            Evidence =
            [
                new("Poll timeouts", $"{client.Count(static one => one.IsLatePoll)} in {Time(facts.Watched)}", "0"),
                new($"Last event, {Time(last.Age)} ago", last.What),
            ],
        };
    }

    public static Cause? Flapping(LagFacts facts)
    {
        if (FlappingEvents(facts) is not { } events)
            return null;
        var last = events.FindLast(static one => one.IsDeparture)!;
        var returns = Returns(events);
        var name = events.TrueForAll(one => one.ClientId == last.ClientId) ? last.ClientId : $"A consumer (most recently {last.ClientId})";
        return new("flapping-member", $"{name} dropped out and came back {returns} times in {Time(facts.Watched)}, causing a rebalance each time.",
            "Check its log for restarts, crashes and slow polls. With group.instance.id, a short restart causes no rebalance.", Share: 1)
        {
            Evidence = [new("Rejoins", $"{returns}", "0"), new($"Last event, {Time(last.Age)} ago", last.What)],
        };
    }

    /// <summary>A consumer restarts repeatedly, and the committed offset of some partitions does not advance.</summary>
    public static Cause? PoisonRecord(LagFacts facts)
    {
        if (FlappingEvents(facts) is not { } events)
            return null;
        // A record that was written after the restarts cannot have caused them.
        var previousExit = events.Where(static one => one.IsDeparture).SkipLast(1).Last();
        var stalled = facts.Partitions
            .Where(partition => partition is { Lag: > 0, ReadPerSecond: 0, HasLeader: true, Transaction: null })
            .Where(partition => !(partition.OldestUnread < previousExit.Age))
            .OrderByDescending(static partition => partition.OldestUnread).ToList();
        // When no partition of several advances, nothing points to one record.
        if (stalled.Count == 0 || (stalled.Count > 1 && stalled.Count == facts.Partitions.Count))
            return null;
        var positions = Names(stalled.Select(static partition => $"{partition.Name} at offset {partition.Committed}"));
        return new("poison-record",
            $"A record may be crashing the consumer: it restarted {Returns(events)} times and has not passed {positions}.",
            "Inspect the records from that offset and the consumer's log. To skip one, stop the group and shift the partition's offset by 1.",
            Share: 1)
        {
            Evidence = [new("Stalled partitions", $"{stalled.Count} of {facts.Partitions.Count}", "0")],
        };
    }

    public static bool HasDropouts(LagFacts facts) => (LatePoll(facts) ?? Flapping(facts)) is not null;

    /// <summary>Number of rebalances that the coordinator reports for the last <see cref="Settled"/>.</summary>
    public static int RecentRebalances(LagFacts facts) =>
        facts.Timeline.Where(static one => one.Age < Settled).DistinctBy(static one => one.Age).Count();

    // The whole group is the last candidate, because a restarted consumer may get a new client id, such as a pod name.
    private static List<MemberEvent>? FlappingEvents(LagFacts facts) => ByClient(facts).OrderByDescending(Returns)
        .Append([.. ArrivalsAndDepartures(facts)])
        .FirstOrDefault(static events => Returns(events) >= ManyReturns && events[^1].Age < Settled);

    private static IEnumerable<MemberEvent> ArrivalsAndDepartures(LagFacts facts) =>
        facts.Timeline.Where(one => one.Age <= facts.Watched && (one.IsArrival || one.IsDeparture));

    private static IEnumerable<List<MemberEvent>> ByClient(LagFacts facts) =>
        ArrivalsAndDepartures(facts).GroupBy(static one => one.ClientId, StringComparer.Ordinal).Select(static events => events.ToList());

    // The most restarts of a single consumer. A member that joins is taken as the successor of the last one that left,
    // so a rolling restart counts once however many consumers it replaces.
    private static int Returns(List<MemberEvent> events)
    {
        var returnsByMember = new Dictionary<string, int>(StringComparer.Ordinal);
        var departed = new Stack<int>();
        var most = 0;
        foreach (var one in events)
        {
            if (one.IsDeparture)
            {
                departed.Push(returnsByMember.GetValueOrDefault(one.MemberId));
            }
            else if (departed.TryPop(out var before))
            {
                returnsByMember[one.MemberId] = before + 1;
                most = Math.Max(most, before + 1);
            }
        }
        return most;
    }
}
