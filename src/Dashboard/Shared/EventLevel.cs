using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Shared;

/// <summary>Which events stand out.</summary>
internal static class EventLevel
{
    /// <summary>A pill's kind; null for what is as it should be.</summary>
    // Colour is for what should not have happened.
    public static string? Of(string kind) => kind switch
    {
        "UncleanElection" or "BrokerFenced" => "critical",
        "LeaderMoved" or "IsrShrank" or "QuorumLeader" or "BrokerShutsDown" or GroupEvents.Stuck => "warning",
        _ => null,
    };
}
