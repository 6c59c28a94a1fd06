using System.Text.RegularExpressions;

namespace Platform.Connectors.Mirror;

/// <summary>What the connectors that follow the source's topics share.</summary>
public abstract class TopicMirrorConnector : MirrorConnector
{
    internal static readonly ConfigKey<IReadOnlyList<Regex>> Topics = ConfigKey.Patterns("topics", "The topics to replicate, as regular expressions.", ".*");

    internal static readonly ConfigKey<IReadOnlyList<Regex>> ExcludedTopics =
        ConfigKey.Patterns("topics.exclude", "The topics to leave out.", @"mm2.*\.internal, .*\.replica, __.*") with { Aliases = ["topics.blacklist"] };

    internal static readonly ConfigKey<string> OffsetSyncsLocation = ConfigKey.Choice("offset-syncs.topic.location",
        "The cluster with the topic that maps source offsets to target offsets.", "source", "source", "target");

    // Ignoring a custom filter would replicate what it is meant to hold back.
    private static readonly ConfigKey<string?> TopicFilter = FilterKey("topic.filter.class", "DefaultTopicFilter");
    private static readonly ConfigKey<string?> GroupFilter = FilterKey("group.filter.class", "DefaultGroupFilter");
    private static readonly ConfigKey<string?> ConfigFilter = FilterKey("config.property.filter.class", "DefaultConfigPropertyFilter");

    private protected TopicMirrorConnector()
    {
    }

    private static ConfigKey<string?> FilterKey(string name, string builtIn) => ConfigKey.OptionalString(name, $"Only {builtIn} is supported.").Select(
        className => className?.EndsWith(builtIn, StringComparison.Ordinal) == false ? throw new FormatException("Java classes cannot be loaded") : className);
}
