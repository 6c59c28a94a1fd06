using Platform.Dashboard.Features.Moves;

namespace Platform.Dashboard.Tests.Features;

public sealed class ChosenCopiesTests
{
    private static readonly PartitionState Partition = new("orders", 0, LeaderId: 1, Replicas: [1, 2], InSyncReplicas: [1, 2], 0, 100, SizeBytes: 2048, 0);

    [Theory]
    [InlineData(new[] { 1, 2 }, 1, new[] { 1, 2 }, "")]
    [InlineData(new[] { 1, 2 }, 2, new[] { 2, 1 }, "Broker 2 will become the leader.")]
    [InlineData(new[] { 2, 3, 4 }, 2, new[] { 2, 3, 4 },
        "Brokers 3, 4 will replicate 1.00 KiB each. Broker 1 will delete its replica. Broker 2 will become the leader.")]
    [InlineData(new[] { 1 }, 1, new[] { 1 }, "Broker 2 will delete its replica. With a single replica, a disk failure loses the partition's data.")]
    public void What_stays_keeps_its_place_and_the_preview_says_what_happens(int[] chosen, int leader, int[] expected, string words)
    {
        var to = ChosenCopies.Order(Partition, chosen.ToHashSet(), leader);

        Assert.Equal(expected, to);
        Assert.Equal(words, string.Join(" ", ChosenCopies.InWords(Partition, to)));
        Assert.Equal(words.Length > 0 ? 1 : 0, ChosenCopies.Plan(Partition, to).Moves.Count);
    }
}
