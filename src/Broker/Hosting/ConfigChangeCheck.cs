using System.Text;
using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Hosting;

/// <summary>Stops a node whose configs have changed in a way that a rolling restart cannot apply (ADR 40).</summary>
internal static class ConfigChangeCheck
{
    private const string FileName = "checked-configs.properties";

    /// <summary>Compares the configs with those of the previous start, and stores them for the next one.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The log directory that holds the metadata log.</param>
    /// <param name="config">The node's configs.</param>
    /// <param name="hasMetadata">False for a node that has never joined a quorum. Its configs may change.</param>
    /// <exception cref="BrokerStartException">A config has changed.</exception>
    public static void Run(IFileSystem files, string directory, BrokerConfig config, bool hasMetadata)
    {
        var path = Path.Combine(directory, FileName);
        var isEnabled = config[BrokerConfigs.ConfigChangeCheckEnable];
        if (!isEnabled && !files.FileExists(path))
            return;
        var stored = Encoding.UTF8.GetString(AtomicFile.Read(files, path) ?? []);
        var checkedConfigs = CheckedConfigs(config).ToList();
        if (isEnabled && hasMetadata)
            RequireUnchanged(stored.Split('\n'), checkedConfigs);
        var current = string.Concat(checkedConfigs.Select(static entry => $"{entry.Name}={entry.Value}\n"));
        if (current != stored)
            AtomicFile.Write(files, path, Encoding.UTF8.GetBytes(current));
    }

    private static void RequireUnchanged(string[] storedLines, List<CheckedConfig> checkedConfigs)
    {
        foreach (var (name, value, risk) in checkedConfigs)
        {
            var line = storedLines.FirstOrDefault(line => line.StartsWith($"{name}=", StringComparison.Ordinal));
            if (line?[(name.Length + 1)..] is not { } previous || previous == value)
                continue;
            throw new BrokerStartException(
                $"{name} has changed from '{previous}' to '{value}'. In a rolling restart, {risk}. Restore the value, "
                + $"or stop all nodes and start them once with {BrokerConfigs.ConfigChangeCheckEnable.Name}=false "
                + "(allowIncompatibleChanges=true in the Helm chart)");
        }
    }

    private static IEnumerable<CheckedConfig> CheckedConfigs(BrokerConfig config)
    {
        // A quorum recovery removes the static voters, and that is safe: such a node never votes with an empty log.
        if (config.Node.Voters.Count > 0)
        {
            var voters = string.Join(',', config.Node.Voters.OrderBy(static voter => voter.NodeId));
            yield return new(BrokerConfigs.ControllerQuorumVoters.Name, voters, "the nodes could elect two leaders");
        }
        var protocols = BrokerConfigs.ListenerSecurityProtocolMap.Name;
        if (config.Properties.TryGetValue(protocols, out var map))
            yield return new(protocols, map, "updated nodes could not reach the others");
    }

    private sealed record CheckedConfig(string Name, string Value, string Risk);
}
