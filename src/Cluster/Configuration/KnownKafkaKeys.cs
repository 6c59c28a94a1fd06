using System.Diagnostics.CodeAnalysis;

namespace Platform.Cluster.Configuration;

/// <summary>
/// Settings of Kafka's brokers that this one knows by name and does not act on. They are kept and reported, so that a
/// configuration written for Kafka starts, and nobody believes in an effect that is not there.
/// </summary>
public static partial class KnownKafkaKeys
{
    private const string NotBuilt = "not supported by this broker";

    // Plug-ins of Kafka read settings of their own, and vendors' images set some: such prefixes are let through.
    private static readonly string[] Prefixes =
        ["rsm.config.", "rlmm.config.", "confluent.", "config.providers.", "metrics.context.", "strimzi."];

    private static readonly ConfigGroup Group = Declare();

    private static readonly Dictionary<string, string> Reasons = Build();

    /// <summary>True when the name is known; <paramref name="reason"/> says why it has no effect.</summary>
    public static bool Contains(string name, out string reason)
    {
        if (Reasons.TryGetValue(name, out reason!))
            return true;
        reason = NotBuilt;
        // Our own remote storages tell their settings: a slip in one of them must not pass for a plug-in's.
        if (RemoteStoragePrefix.IsOwn(name))
            return false;
        return Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)) || IsOfListener(name, out _);
    }

    /// <summary>All names, sorted.</summary>
    public static IEnumerable<string> All => Reasons.Keys.Order(StringComparer.Ordinal);

    /// <summary>The names that stop the start, because ignoring them would leave the node less protected.</summary>
    public static IEnumerable<string> Rejected => ProtectiveConfigs.UnsupportedNames;

    /// <summary>Those that Kafka tells its clients of.</summary>
    public static IReadOnlyList<ConfigKey> Described => Group.Keys;

    /// <summary>What Kafka says of a setting; null for one that it keeps to itself.</summary>
    public static ConfigKey? Find(string name) => Group.Find(name);

    /// <summary>True for the setting of one listener, <c>listener.name.(listener).[(mechanism).](key)</c>.</summary>
    // The key may itself contain dots, so every tail is tried.
    internal static bool IsOfListener(string name, [NotNullWhen(true)] out string? key)
    {
        key = null;
        if (!name.StartsWith(ListenerSettings.Prefix, StringComparison.Ordinal))
            return false;
        for (var dot = name.IndexOf('.', ListenerSettings.Prefix.Length); dot >= 0; dot = name.IndexOf('.', dot + 1))
        {
            key = name[(dot + 1)..];
            if (Reasons.ContainsKey(key) || BrokerConfigs.Find(key) is not null)
                return true;
        }
        return false;
    }

    private static Dictionary<string, string> Build()
    {
        var reasons = Group.Keys.ToDictionary(key => key.Name, _ => NotBuilt, StringComparer.Ordinal);
        Add(reasons, NotBuilt, Internal);
        Add(reasons, "metadata is stored in the controller quorum; set process.roles and controller.quorum.voters",
            ZooKeeper);
        Add(reasons, "removed from Kafka", Removed);
        return reasons;
    }

    private static void Add(Dictionary<string, string> reasons, string reason, string names)
    {
        foreach (var name in names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            reasons.Add(name, reason);
    }

    private static ConfigGroup Declare()
    {
        var group = new ConfigGroup(ConfigScope.Broker);
        foreach (var line in string.Join('\n', Security, TieredStorage, GroupsOfNewProtocols, Others).Split('\n'))
        {
            var parts = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            var type = Enum.Parse<ConfigType>(parts[0].TrimEnd('*'), ignoreCase: true);
            var value = parts.Length < 3 ? null : parts[2].Trim('"');
            group.Custom(parts[1], ConfigValueTypes.Text<string?>(type, []), value, "", noEffect: NotBuilt,
                update: parts[0].EndsWith('*') ? ConfigUpdateMode.ClusterWide : ConfigUpdateMode.ReadOnly);
        }
        return group;
    }
}
