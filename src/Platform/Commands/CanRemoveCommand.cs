namespace Platform.Commands;

/// <summary>`platform brokers can-remove`: the check before a cluster is scaled down.</summary>
internal static class CanRemoveCommand
{
    private static readonly Argument<int> Id = new("id") { Description = "Id of the broker." };

    private static readonly Option<bool> AndAbove = new("--and-above")
    {
        Description = "Also check all brokers with a higher id, which a StatefulSet removes too.",
    };

    /// <summary>The command.</summary>
    public static Command Create() => ClientCommand.ForAdmin("can-remove",
        "Check that a broker hosts no replicas. Exits with 1 if it does.", RunAsync, Id, AndAbove);

    private static async Task RunAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var first = parsed.GetValue(Id);
        var last = parsed.GetValue(AndAbove) ? int.MaxValue : first;
        var reasons = (
            from hosted in await NodeChecks.ReplicasByBrokerAsync(admin, first, cancellation)
            where hosted.Key >= first && hosted.Key <= last
            orderby hosted.Key
            select $"broker {hosted.Key} cannot be removed, because it hosts "
                + $"{Output.Count(hosted.Count(), "partition")} ({PartitionNames.InWords([.. hosted])}). "
                + $"Run 'platform brokers drain {hosted.Key}' first").ToList();
        if (reasons.Count > 0)
            throw new UnfinishedException(string.Join('\n', reasons));
        var brokers = first == last ? $"broker {first}" : $"brokers {first} and above";
        output.Done($"{brokers} can be removed", new { Broker = first, CanRemove = true });
    }
}
