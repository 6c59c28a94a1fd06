namespace Platform.Connect.Herding;

/// <summary>An instance of a connector or task on this worker.</summary>
/// <param name="Version">The <see cref="Reconciliation.VersionOf"/> that it was started with.</param>
/// <param name="IsFailed">Whether it has failed. It then stays until it is restarted.</param>
internal readonly record struct LocalWork(long Version, bool IsFailed);

/// <summary>What a worker must do so that it runs exactly its assignment, with the current configs.</summary>
/// <param name="Stop">The instances to stop first.</param>
/// <param name="Start">The instances to start afterwards. An item in both lists restarts.</param>
internal sealed record Reconciliation(IReadOnlyList<WorkItem> Stop, IReadOnlyList<WorkItem> Start)
{
    /// <param name="config">The current configs.</param>
    /// <param name="assigned">The worker's assignment.</param>
    /// <param name="local">What the worker runs.</param>
    /// <param name="reconciledOffset">The <see cref="ClusterConfig.Offset"/> of the last reconciliation. Later restart requests are new.</param>
    public static Reconciliation Plan(
        ClusterConfig config, IEnumerable<WorkItem> assigned, IReadOnlyDictionary<WorkItem, LocalWork> local, long reconciledOffset)
    {
        var wanted = assigned.Where(item => CanRun(config, item)).ToHashSet();
        var restarts = config.Restarts.Where(restart => restart.Offset >= reconciledOffset).Select(restart => restart.Request).ToList();
        var stop = new SortedSet<WorkItem>();
        foreach (var (item, work) in local)
        {
            var isCurrent = wanted.Contains(item) && work.Version == VersionOf(config, item);
            if (!isCurrent || restarts.Exists(restart => restart.Covers(item, work.IsFailed)))
                stop.Add(item);
        }
        return new Reconciliation([.. stop], [.. wanted.Where(item => !local.ContainsKey(item) || stop.Contains(item)).Order()]);
    }

    /// <summary>The offset of the record that configures an item. The item restarts when it changes.</summary>
    public static long VersionOf(ClusterConfig config, WorkItem item)
    {
        var connector = config.Connectors[item.Connector];
        return item.IsTask ? connector.Tasks.Offset : connector.Version;
    }

    private static bool CanRun(ClusterConfig config, WorkItem item) =>
        config.Contains(item) && (!item.IsTask || config.Connectors[item.Connector].Tasks.IsNative);
}
