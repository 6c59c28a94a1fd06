using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Voters that do not fetch. No other rule reports a controller that hosts no replicas.</summary>
internal static class VoterDownRule
{
    public const string Id = "voter-down";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        var down = snapshot.Voters.Where(voter => voter.IsDown).Select(voter => voter.Id).ToList();
        if (down.Count == 0)
            return null;
        var voters = snapshot.Voters.Count;
        var up = voters - down.Count;
        var majority = voters / 2 + 1;
        var isAtRisk = up <= majority;
        var ids = string.Join(", ", down);
        var subject = down.Count == 1 ? $"Controller {ids} is" : $"Controllers {ids} are";
        var risk = isAtRisk ? ", and one more failure loses the quorum" : "";
        return new Finding(Id, isAtRisk ? HealthLevel.AtRisk : HealthLevel.Degraded,
            $"{subject} down or unreachable: {up} of {voters} quorum voters are up{risk}.",
            $"Start {(down.Count == 1 ? "node" : "nodes")} {ids}, or check the network. The balancer does not replace "
            + "a lost controller: see 'platform quorum describe', and \"Replaced disk\" in the runbook.",
            "brokers");
    }
}
