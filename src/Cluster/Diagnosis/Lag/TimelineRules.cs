using Platform.Cluster.Diagnosis.Reasons;
using static Platform.Cluster.Diagnosis.Reasons.Words;

namespace Platform.Cluster.Diagnosis.Lag;

/// <summary>Consumers that drop out of their group, as its coordinator saw it.</summary>
internal static class TimelineRules
{
    private const int ManyReturns = 3;

    /// <summary>A consumer that has stayed in, or away, for this long has stopped flapping.</summary>
    private static readonly TimeSpan Settled = TimeSpan.FromMinutes(2);

    // Once does not explain a lag, if the consumer is back.
    public static Cause? LatePoll(LagFacts facts)
    {
        var client = ByClient(facts).FirstOrDefault(static events =>
            events[^1].IsLatePoll || events.Count(static one => one.IsLatePoll) > 1);
        if (client?.FindLast(static one => one.IsLatePoll) is not { } last)
            return null;
        return new("late-poll", $"{last.ClientId} took longer than max.poll.interval.ms between two polls, and lost its partitions.",
            "Find what it is busy with. Lower max.poll.records so that it polls sooner, or raise max.poll.interval.ms.", Share: 1)
        {
            Evidence =
            [
                new("Late polls", $"{client.Count(static one => one.IsLatePoll)} in {Time(facts.Watched)}", "0"),
                new($"{Time(last.Age)} ago it", last.What),
            ],
        };
    }

    public static Cause? Flapping(LagFacts facts)
    {
        var client = ByClient(facts).Where(static events => events[^1].Age < Settled).MaxBy(Returns);
        if (client is null || Returns(client) < ManyReturns)
            return null;
        var last = client.FindLast(static one => one.IsDeparture)!;
        return new("flapping-member", $"{last.ClientId} dropped out and came back {Returns(client)} times in {Time(facts.Watched)}; each time partitions move.",
            "Look into its log for restarts, crashes and slow polls. With a group.instance.id a short absence moves nothing.", Share: 1)
        {
            Evidence = [new("Times that it came back", $"{Returns(client)}", "0"), new($"{Time(last.Age)} ago it", last.What)],
        };
    }

    public static bool HasDropouts(LagFacts facts) => (LatePoll(facts) ?? Flapping(facts)) is not null;

    private static IEnumerable<List<MemberEvent>> ByClient(LagFacts facts) => facts.Timeline
        .Where(one => one.Age <= facts.Watched && (one.IsArrival || one.IsDeparture))
        .GroupBy(static one => one.ClientId, StringComparer.Ordinal).Select(static events => events.ToList());

    private static int Returns(List<MemberEvent> events) => events.Zip(events.Skip(1)).Count(static pair => pair.First.IsDeparture && pair.Second.IsArrival);
}
