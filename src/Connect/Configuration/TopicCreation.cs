using System.Text.RegularExpressions;
using Platform.Client.Admin;

namespace Platform.Connect.Configuration;

/// <summary>The <c>topic.creation.*</c> configs of a source connector (KIP-158).</summary>
internal sealed class TopicCreation
{
    public const string Prefix = "topic.creation.";

    private const string DefaultGroup = "default";

    private readonly List<(IReadOnlyList<Regex> Include, IReadOnlyList<Regex> Exclude, NewTopic Template)> _groups = [];

    /// <exception cref="ConfigException">A config is missing or invalid.</exception>
    public TopicCreation(Config config)
    {
        var groups = config.Get(SourceKeys.TopicGroups).Except([DefaultGroup]).ToList();
        if (groups.Count == 0 && config.WithPrefix($"{Prefix}{DefaultGroup}.").Values.Count == 0)
            return;
        var fallback = TemplateOf(config, DefaultGroup, fallback: null);
        foreach (var group in groups)
            _groups.Add((config.Get(Patterns(group, "include")), config.Get(Patterns(group, "exclude")), TemplateOf(config, group, fallback)));
        Default = fallback;
    }

    private NewTopic? Default { get; }

    /// <summary>The topic to create, or null if the connector leaves that to the broker.</summary>
    public NewTopic? For(string topic)
    {
        foreach (var (include, exclude, template) in _groups)
        {
            if (include.Any(pattern => pattern.IsMatch(topic)) && !exclude.Any(pattern => pattern.IsMatch(topic)))
                return template with { Name = topic };
        }
        return Default is null ? null : Default with { Name = topic };
    }

    private static ConfigKey<IReadOnlyList<Regex>> Patterns(string group, string name) => ConfigKey.Patterns($"{Prefix}{group}.{name}", "");

    private static NewTopic TemplateOf(Config config, string group, NewTopic? fallback)
    {
        int Count(string name, int? defaultValue, int max)
        {
            var key = ConfigKey.Int32($"{Prefix}{group}.{name}", "", defaultValue, min: -1, max: max);
            var count = config.Get(key);
            return count != 0 ? count : throw key.Invalid("0", "Value must be positive, or -1 for the broker's default");
        }

        var partitions = Count("partitions", fallback?.Partitions, int.MaxValue);
        var replicationFactor = Count("replication.factor", fallback?.ReplicationFactor, short.MaxValue);
        var configs = config.WithPrefix($"{Prefix}{group}.").Values
            .Where(topicConfig => topicConfig.Key is not ("include" or "exclude" or "partitions" or "replication.factor"))
            .ToDictionary(topicConfig => topicConfig.Key, string? (topicConfig) => topicConfig.Value);
        return new NewTopic("", partitions, (short)replicationFactor) { Configs = configs };
    }
}
