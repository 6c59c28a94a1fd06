using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Operations.Diagnosis;
using Platform.Operations.Explanations;
using Platform.Operations.Health;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>The verdict and the findings of platform doctor.</summary>
/// <param name="Status">HEALTHY, DEGRADED, AT_RISK, IMPAIRED, DOWN or UNKNOWN.</param>
/// <param name="Summary">One sentence about the cluster.</param>
/// <param name="Findings">The problems and notices, the worst first.</param>
/// <param name="Balancer">The balancer's next plan, and its reasons for not acting.</param>
internal sealed record KafkaClusterHealth(
    string Status, string Summary, IReadOnlyList<KafkaHealthFinding> Findings, IReadOnlyList<string> Balancer);

/// <summary>A problem or a notice. The rule id is stable, and a notice has the status HEALTHY.</summary>
internal sealed record KafkaHealthFinding(
    string RuleId, string Subject, string Status, string Summary, string NextStep,
    IReadOnlyList<KafkaHealthCause> Causes);

/// <summary>A likely cause of a finding.</summary>
internal sealed record KafkaHealthCause(string RuleId, string Summary, string NextStep);

internal static class ClusterHealthEndpoint
{
    private const int DefaultSeconds = 10;
    private const int MaxSeconds = 80;

    public static void MapClusterHealth(this RouteGroupBuilder admin) =>
        admin.MapGet("/{clusterId}/health", GetAsync).WithTags("Cluster (v3)").WithName("getKafkaClusterHealth")
            .WithSummary($"Observe the cluster for some seconds (default {DefaultSeconds}), and get its health");

    private static async Task<V3Answer<KafkaClusterHealth>> GetAsync(
        HttpContext context, ClusterGateway gateway, HealthChecks checks, string clusterId, int? seconds)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        if (seconds is < 0 or > MaxSeconds)
            throw ProblemException.Invalid($"seconds must be between 0 and {MaxSeconds}.");
        var found = await checks.ExamineAsync(seconds ?? DefaultSeconds).WaitAsync(context.RequestAborted);
        return new(new KafkaClusterHealth(NameOf(found.Status ?? HealthLevel.Unknown), found.Summary,
            [.. found.Complaints.Select(Describe)], found.Balancer));
    }

    private static KafkaHealthFinding Describe(Complaint complaint)
    {
        var finding = complaint.Finding;
        return new(finding.RuleId, finding.Subject, NameOf(finding.Level), finding.Summary, finding.NextStep,
            [.. complaint.Explanation.Causes.Select(Describe)]);
    }

    private static KafkaHealthCause Describe(Cause cause) => new(cause.RuleId, cause.Answer, cause.NextStep);

    private static string NameOf(HealthLevel level) => JsonNamingPolicy.SnakeCaseUpper.ConvertName(level.ToString());
}
