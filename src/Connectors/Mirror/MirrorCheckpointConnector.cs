using System.Text.RegularExpressions;

namespace Platform.Connectors.Mirror;

/// <summary>Translates the committed offsets of the source's consumer groups to the replicated topics.</summary>
[Plugin("org.apache.kafka.connect.mirror.MirrorCheckpointConnector")]
public sealed class MirrorCheckpointConnector : TopicMirrorConnector
{
    internal static readonly ConfigKey<IReadOnlyList<Regex>> Groups = ConfigKey.Patterns("groups", "The consumer groups, as regular expressions.", ".*");

    internal static readonly ConfigKey<IReadOnlyList<Regex>> ExcludedGroups =
        ConfigKey.Patterns("groups.exclude", "The groups to leave out.", "console-consumer-.*, connect-.*, __.*") with { Aliases = ["groups.blacklist"] };

    internal static readonly ConfigKey<bool> Emit = ConfigKey.Boolean("emit.checkpoints.enabled", "Whether translated offsets are written to a topic.", true);
    internal static readonly ConfigKey<TimeSpan?> EmitInterval = IntervalKey("emit.checkpoints", "writes checkpoints", 60);

    internal static readonly ConfigKey<bool> SyncGroups = ConfigKey.Boolean("sync.group.offsets.enabled",
        "Whether translated offsets are committed in the target, for groups that have no members there.", false);

    internal static readonly ConfigKey<TimeSpan?> SyncInterval = IntervalKey("sync.group.offsets", "commits translated offsets", 60);

    private static readonly ConfigKey<int> ReplicationFactor = ReplicationFactorKey("checkpoints.topic.replication.factor", "the checkpoints topic", 3);

    /// <summary>One task serves all groups, and finds new ones each time that it translates offsets.</summary>
    public override ValueTask<IReadOnlyList<Config>> DivideAsync(PluginContext context, int maxTasks, CancellationToken cancellation) =>
        MirrorClusters.RetryOutageAsync<IReadOnlyList<Config>>(async () =>
        {
            var topic = new ReplicationPolicy(context.Config).CheckpointsTopic;
            await new MirrorClusters(context).CreateInternalTopicAsync(MirrorClusters.Target, topic, ReplicationFactor, cancellation);
            return [new Config()];
        });

    /// <inheritdoc/>
    public override SourceTask CreateTask(SourceTaskContext context) => new MirrorCheckpointTask(context.Plugin);
}
