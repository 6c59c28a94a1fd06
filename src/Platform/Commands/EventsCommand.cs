using Platform.Client.Observability;

namespace Platform.Commands;

/// <summary>`platform events`: what has happened in the cluster lately, and why.</summary>
internal static class EventsCommand
{
    private static readonly TimeSpan FollowInterval = TimeSpan.FromSeconds(1);

    // The first request also loads the HTTP client, which takes seconds on a busy machine.
    private static readonly TimeSpan BrokerTimeout = TimeSpan.FromSeconds(15);

    private static readonly Option<int> Last = new("--last", "-n")
    {
        Description = "Number of events to show. The latest is printed last.",
        DefaultValueFactory = _ => 50,
    };
    private static readonly Option<string?> About = new("--about")
    {
        Description = "Only events about this subject, such as orders-3, 'broker 2' or 'quorum'.",
    };
    private static readonly Option<bool> Follow = new("--follow", "-f") { Description = "Keep running and print new events." };
    private static readonly Option<bool> Each = new("--each")
    {
        Description = "Print one line per partition, instead of one line for simultaneous events of many partitions.",
    };

    /// <summary>The verb.</summary>
    public static Command Create() => ClientCommand.ForAdmin("events",
        "Show cluster events and their causes: leader changes, ISR changes, elections, fencing and reassignments.",
        RunAsync, Last, About, Follow, Each);

    private static async Task RunAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        output.IsEndless = parsed.GetValue(Follow);
        var reader = new ClusterEventReader(admin) { BrokerTimeout = BrokerTimeout };
        var shown = new HashSet<string>();
        do
        {
            var read = await reader.ReadAsync(cancellation);
            var about = parsed.GetValue(About);
            var fresh = read.Events.Where(told => about is null || told.Subject == about)
                .Where(told => shown.Add(told.Key));
            var lines = parsed.GetValue(Each) || output.IsJson
                ? fresh.Select(told => new ClusterEventGroup(told, [])) : ClusterEventGroup.Of(fresh);
            foreach (var line in lines.TakeLast(parsed.GetValue(Last)))
                Print(line, output);
            if (!parsed.GetValue(Follow) && read is { Events.Count: 0, Missing.Count: > 0 })
                throw new UnfinishedException($"events may be missing: {string.Join("; ", read.Missing)}");
            if (!parsed.GetValue(Follow) || shown.Count == 0)
                foreach (var missing in read.Missing)
                    await Console.Error.WriteLineAsync($"events are missing: {missing}");
            if (parsed.GetValue(Follow))
                await Task.Delay(FollowInterval, cancellation);
        }
        while (parsed.GetValue(Follow) && StandardOutput.IsRead);
    }

    private static void Print(ClusterEventGroup told, Output output)
    {
        if (output.IsJson)
            Output.Json(told.First);
        else
            Output.Line($"{DateTimeOffset.FromUnixTimeMilliseconds(told.First.TimeMs):yyyy-MM-dd HH:mm:ss.fff}Z  {told.First.Text}"
                + (told.More == 0 ? "" : $"; the same for {told.MoreInWords}"));
    }
}
