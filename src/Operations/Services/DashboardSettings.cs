namespace Platform.Operations.Services;

/// <summary>The kinds of records in the dashboard's topic that users set. The others are one cluster's past.</summary>
internal static class DashboardSettings
{
    public const string Mute = "mute";
    public const string LagThreshold = "lag-threshold";
    public const string WorkloadType = "workload-type";

    public static readonly IReadOnlyList<string> All = [Mute, LagThreshold, WorkloadType];
}
