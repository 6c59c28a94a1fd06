using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Shell;

/// <summary>Provides search results that are not in the cluster's snapshot.</summary>
internal interface IPaletteSource
{
    /// <summary>A server that does not respond contributes no entries.</summary>
    Task<IReadOnlyList<PaletteEntry>> ListAsync(ClusterSnapshot? cluster);
}
