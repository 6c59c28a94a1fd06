namespace Platform.Simulation.Nodes;

/// <summary>What the loss of one node may not do to the others.</summary>
public sealed class IsolationTests
{
    private const int LongerThanAnySessionMs = 5_000;

    [Fact]
    public void A_controller_that_is_cut_off_does_not_get_the_others_fenced()
    {
        using var cluster = new NodeCluster(seed: 1);
        cluster.Found();
        var cutOff = cluster.Machines.Single(machine => machine.Node!.IsActiveController);
        var others = cluster.Machines.Where(machine => machine != cutOff).ToList();

        foreach (var other in others)
        {
            cluster.Wire.Cut(cutOff.Id, other.Id);
            cluster.Wire.Cut(other.Id, cutOff.Id);
        }
        cluster.RunUntil(() => others.Exists(IsNewController), LongerThanAnySessionMs, "another controller is active");
        var end = cluster.Scheduler.NowMs + LongerThanAnySessionMs;
        cluster.RunUntil(() => cluster.Scheduler.NowMs >= end || others.Exists(IsFenced), LongerThanAnySessionMs + 1, "time passes");

        Assert.DoesNotContain(others, IsFenced);
        Assert.True(IsFenced(cutOff));

        bool IsNewController(SimMachine machine) => machine.Node!.IsActiveController;
        bool IsFenced(SimMachine machine) => others.Select(static other => other.Node!.Image).MaxBy(static image => image.Offset)!
            .Cluster.Broker(machine.Id)!.Fenced;
    }
}
