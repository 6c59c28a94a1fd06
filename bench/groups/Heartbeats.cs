using Platform.Bench.Load;

namespace Platform.Groups;

/// <summary>What heartbeats of many groups cost a broker, each member's every five seconds as it is usual.</summary>
internal static class Heartbeats
{
    private const int MembersEach = 10;

    /// <summary>Real members have one each; so many fit into the usual limit of open files.</summary>
    private const int Connections = 10_000;
    private const int IntervalMs = 5_000;
    private const int Seconds = 20;
    private const string Topic = "beats";

    public static async Task RunAsync(string broker, int pid, int groups)
    {
        await Cluster.PrepareAsync(broker, Topic, MembersEach);
        var connections = new List<BrokerConnection>();
        while (connections.Count < Math.Min(Connections, groups * MembersEach))
            connections.Add(await Cluster.ConnectAsync(broker));
        await Cluster.WhenServedAsync(connections[0], Topic);
        var members = Enumerable.Range(0, groups * MembersEach)
            .Select(place => new Member(connections[place % connections.Count], $"beats-{place / MembersEach}", Topic)).ToList();

        var start = Stopwatch.GetTimestamp();
        await BeatAsync(members, perMs: int.MaxValue);
        Console.WriteLine($"{members.Count:N0} members of {groups:N0} groups joined in {Stopwatch.GetElapsedTime(start).TotalSeconds:N1} s");
        while (members.Exists(static member => member.HasChanged))
            await BeatAsync([.. members.Where(static member => member.HasChanged)], members.Count / IntervalMs);
        await BeatAsync(members, members.Count / IntervalMs);

        var (count, cpu, from) = (0, ProcessUsage.CpuSeconds(pid), Stopwatch.GetTimestamp());
        for (; Stopwatch.GetElapsedTime(from).TotalSeconds < Seconds; count += members.Count)
            await BeatAsync(members, members.Count / IntervalMs);
        var time = Stopwatch.GetElapsedTime(from).TotalSeconds;
        var share = (ProcessUsage.CpuSeconds(pid) - cpu) / time;
        Console.WriteLine($"{count / time:N0} heartbeats a second over {connections.Count:N0} connections take {share:P1} of a core");
        foreach (var connection in connections)
            connection.Dispose();
    }

    // As many as are due by now, at most a thousand at once.
    private static async Task BeatAsync(IReadOnlyList<Member> members, int perMs)
    {
        var start = Stopwatch.GetTimestamp();
        for (var done = 0; done < members.Count;)
        {
            var due = (int)Math.Min(Math.Min(members.Count, done + 1_000L), perMs * (long)Stopwatch.GetElapsedTime(start).TotalMilliseconds + perMs);
            await Task.WhenAll(members.Skip(done).Take(due - done).Select(static member => member.BeatAsync()));
            done = Math.Max(done, due);
            await Task.Delay(perMs == int.MaxValue ? 0 : 1);
        }
    }
}
