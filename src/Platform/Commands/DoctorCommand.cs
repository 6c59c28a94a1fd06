using Platform.Client;
using Platform.Cluster.Diagnosis.Reasons;
using Platform.Dashboard;
using Platform.Dashboard.Live;

namespace Platform.Commands;

/// <summary>`platform doctor`: what is wrong with a cluster, why, and what to do.</summary>
internal static class DoctorCommand
{
    private static readonly Option<string?> Group = new("--group", "-g") { Description = "Explain the consumer lag of this group." };
    private static readonly Option<int?> Seconds = new("--seconds")
    {
        Description = "How long to observe the cluster. Default: 10 seconds, or up to a minute if a partition of the group is stalled.",
    };

    /// <summary>The verb.</summary>
    public static Command Create() =>
        ClientCommand.For("doctor", "Diagnose problems in the cluster, and show their causes and remedies.", RunAsync, Group, Seconds);

    private static async Task RunAsync(ClientOptions client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        await using var doctor = new ClusterDoctor(new DashboardOptions { BootstrapServers = client.BootstrapServers, Security = client.Security });
        var found = await (parsed.GetValue(Seconds) is { } seconds
            ? doctor.ExamineAsync(TimeSpan.FromSeconds(seconds), parsed.GetValue(Group), cancellation)
            : doctor.ExamineAsync(parsed.GetValue(Group), SayItTakesLonger, cancellation));
        if (output.IsJson)
        {
            Output.Json(found);
            return;
        }
        Output.Line(found.Summary);
        foreach (var complaint in found.Complaints)
            Print(complaint, found.Summary);
        foreach (var sentence in found.Balancer)
        {
            Output.Line("");
            Output.Line(sentence);
        }
    }

    private static void SayItTakesLonger() => Console.Error.WriteLine("A partition is stalled; observing it for up to a minute.");

    private static void Print(Complaint complaint, string summary)
    {
        Output.Line("");
        if (complaint.Finding.Summary != summary)
            Output.Line(complaint.Finding.Summary);
        if (complaint.Explanation.Causes.Count == 0)
            Output.Line($"  Next step: {complaint.Finding.NextStep}");
        foreach (var cause in complaint.Explanation.Causes)
        {
            if (!complaint.Finding.Summary.EndsWith(cause.Answer, StringComparison.Ordinal))
                Output.Line($"  {cause.Answer}");
            Print(cause);
        }
        if (complaint.Explanation.RuledOut.Count > 0)
            Output.Line($"  Ruled out: {string.Join("; ", complaint.Explanation.RuledOut)}.");
    }

    private static void Print(Cause cause)
    {
        foreach (var fact in cause.Evidence)
            Output.Line($"    {fact.Fact}: {fact.Value}{(fact.Normal.Length > 0 ? $" (usual: {fact.Normal})" : "")}");
        if (cause.NextStep.Length > 0)
            Output.Line($"    Next step: {cause.NextStep}");
    }
}
