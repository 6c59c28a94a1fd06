using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Without a controller no topic can be made or changed, and no leader can be replaced.</summary>
internal static class NoControllerRule
{
    public const string Id = "no-controller";

    public static Finding? Evaluate(ClusterSnapshot snapshot) => snapshot.ControllerId is not < 0 ? null : new Finding(
        Id, HealthLevel.Impaired,
        "No controller is active: topics cannot be changed, and partition leaders cannot be elected.",
        "Start the controllers until a majority of the quorum is running. Check their logs for unreachable voters.",
        "brokers");
}
