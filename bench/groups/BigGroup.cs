namespace Platform.Groups;

/// <summary>How long one big group takes to be assigned again, and how much moves, when a member leaves.</summary>
internal static class BigGroup
{
    private const int Connections = 20;
    private const int PartitionsEach = 10;
    private const string Topic = "big";

    public static async Task RunAsync(string broker, int members)
    {
        var partitions = members * PartitionsEach;
        await Cluster.PrepareAsync(broker, Topic, partitions);
        var connections = await Task.WhenAll(Enumerable.Range(0, Connections).Select(_ => Cluster.ConnectAsync(broker)));
        await Cluster.WhenServedAsync(connections[0], Topic);
        var group = Enumerable.Range(0, members).Select(place => new Member(connections[place % Connections], Topic, Topic)).ToList();
        await SettleAsync(group, partitions);
        var before = group.SelectMany(static member => member.Owned.Select(partition => (partition, member))).ToDictionary();

        var gone = group[0];
        var had = gone.Owned.Count;
        await gone.LeaveAsync();
        group.RemoveAt(0);
        // Assignments of a group follow each other after a second at the soonest.
        await Task.Delay(1_500);
        var start = Stopwatch.GetTimestamp();
        await group[0].BeatAsync();
        var time = Stopwatch.GetElapsedTime(start).TotalMilliseconds;

        await SettleAsync(group, partitions);
        var moved = group.Sum(member => member.Owned.Count(partition => before[partition] != member));
        Console.WriteLine($"{members:N0} members on {partitions:N0} partitions, one leaves: assigned again within a heartbeat of {time:N0} ms; it had {had} "
            + $"partitions, and {moved} moved");
        foreach (var connection in connections)
            connection.Dispose();
    }

    // The first to join has everything until the next assignment, a second later.
    private static async Task SettleAsync(IReadOnlyList<Member> members, int partitions)
    {
        do
        {
            await Task.WhenAll(members.Select(static member => member.BeatAsync()));
            await Task.Delay(100);
        }
        while (members.Sum(static member => member.Owned.Count) != partitions || members.Any(static member => member.HasChanged || member.Owned.Count == 0));
    }
}
