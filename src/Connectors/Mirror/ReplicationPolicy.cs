using System.Text.RegularExpressions;

namespace Platform.Connectors.Mirror;

/// <summary>Decides which topics are replicated, and names them and the internal topics as Apache Kafka's two policies do.</summary>
internal sealed class ReplicationPolicy(Config config)
{
    public const string HeartbeatsTopic = "heartbeats";

    private readonly string _source = config.Get(MirrorConnector.SourceAlias);
    private readonly string _target = config.Get(MirrorConnector.TargetAlias);
    private readonly string _separator = config.Get(MirrorConnector.Separator);
    private readonly bool _keepsNames = config.Get(MirrorConnector.KeepsTopicNames);
    private readonly IReadOnlyList<Regex> _included = config.Get(TopicMirrorConnector.Topics);
    private readonly IReadOnlyList<Regex> _excluded = config.Get(TopicMirrorConnector.ExcludedTopics);
    private readonly bool _includesHeartbeats = config.Get(MirrorSourceConnector.ReplicateHeartbeats);

    public string CheckpointsTopic => _source + CheckpointsSuffix;

    /// <summary>It is named after the cluster that it is not in.</summary>
    public string OffsetSyncsTopic =>
        $"mm2-offset-syncs{_separator}{(config.Get(TopicMirrorConnector.OffsetSyncsLocation) == "source" ? _target : _source)}{_separator}internal";

    private string CheckpointsSuffix => $"{_separator}checkpoints{_separator}internal";

    /// <exception cref="FormatException">The class is a Java plugin.</exception>
    public static bool IsIdentity(string className) => className[(className.LastIndexOf('.') + 1)..] switch
    {
        "DefaultReplicationPolicy" => false,
        "IdentityReplicationPolicy" => true,
        _ => throw new FormatException("Java classes cannot be loaded. Use DefaultReplicationPolicy, or IdentityReplicationPolicy to keep the topic names"),
    };

    public static bool Matches(string name, IReadOnlyList<Regex> included, IReadOnlyList<Regex> excluded) =>
        included.Any(pattern => pattern.IsMatch(name)) && !excluded.Any(pattern => pattern.IsMatch(name));

    /// <summary>Heartbeats are always renamed, because each cluster has that topic.</summary>
    public string TargetNameOf(string topic) => _keepsNames && !IsHeartbeats(topic) ? topic : _source + _separator + topic;

    public bool IsReplicated(string topic)
    {
        var isInternal =
            topic.StartsWith("__", StringComparison.Ordinal) || topic.StartsWith('.') || topic.EndsWith(CheckpointsSuffix, StringComparison.Ordinal)
            || (topic.StartsWith("mm2", StringComparison.Ordinal) && topic.EndsWith($"{_separator}internal", StringComparison.Ordinal));
        // A topic that has come from the target must not go back there.
        var isCycle = (!_keepsNames || IsHeartbeats(topic)) && topic.Split(_separator).SkipLast(1).Contains(_target);
        return !isInternal && !isCycle && (Matches(topic, _included, _excluded) || (_includesHeartbeats && IsHeartbeats(topic)));
    }

    private bool IsHeartbeats(string topic) => topic.Split(_separator)[^1] == HeartbeatsTopic;
}
