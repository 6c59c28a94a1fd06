using Platform.Api.Http;
using Platform.Api.RestProxy.V3.Links;
using Platform.Client.Configuration;
using Platform.Connect;
using Platform.Connectors.Links;

namespace Platform.Hosting;

/// <summary>Translates between Confluent's link configs in the REST API and those of the connector.</summary>
internal static class ConfluentLinkConfigs
{
    private const string AllTopics = "auto.create.mirror.topics.enable";

    /// <summary>Confluent's configs for which a link has only one behavior, with the value that describes it.</summary>
    private static readonly Dictionary<string, string> Fixed = new()
    {
        ["link.mode"] = "DESTINATION",
        ["connection.mode"] = "OUTBOUND",
        ["cluster.link.prefix"] = "",
        ["consumer.group.prefix.enable"] = "false",
        ["cluster.link.paused"] = "false",
        ["mirror.start.offset.spec"] = "earliest",
    };

    private static readonly Dictionary<string, string> Alternatives = new()
    {
        ["auto.create.mirror.topics.filters"] = "Use topics and topics.exclude.",
        ["consumer.offset.group.filters"] = "Use groups.exclude.",
        ["acl.filters"] = "acl.sync.enable copies all ACLs.",
    };

    /// <summary>As in Confluent, a link from the REST API copies no topics and no ACLs unless asked to.</summary>
    public static Dictionary<string, string> NewConfig(string link) => new(LinkConnector.NewConfig(link))
    {
        [ClusterLinkConnector.Topics.Name] = "",
        [ClusterLinkConnector.SyncsAcls.Name] = "false",
    };

    public static string ConnectorNameOf(string name) =>
        name == "bootstrap.servers" || PropertyGroups.Of(name) is PropertyGroup.Security or PropertyGroup.Registry
            ? LinkConnector.NameOfSourceProperty(name)
            : name;

    public static string RestNameOf(string connectorName)
    {
        var name = connectorName.StartsWith(LinkConnector.ClusterPrefix, StringComparison.Ordinal)
            ? connectorName[LinkConnector.ClusterPrefix.Length..]
            : connectorName;
        return ConnectorNameOf(name) == connectorName ? name : connectorName;
    }

    /// <summary>Confluent's configs that the connector does not store. A client reads back what it has set.</summary>
    public static IEnumerable<LinkConfig> DerivedFrom(Dictionary<string, string> config)
    {
        var selectsAll = new Config(config).Get(ClusterLinkConnector.Topics).Contains("*");
        return Fixed.Select(one => new LinkConfig(one.Key, one.Value, IsDefault: true, IsSensitive: false))
            .Append(new(AllTopics, selectsAll ? "true" : "false", IsDefault: !selectsAll, IsSensitive: false));
    }

    /// <summary>Whether the config identifies the connector, and so is not a config of the link.</summary>
    public static bool IsIdentity(string name) => LinkConnector.NewConfig("").ContainsKey(name);

    /// <summary>Changes a connector's configs. A null value restores the default.</summary>
    /// <exception cref="ProblemException">A link has no such config, or does not support the value.</exception>
    public static void Apply(Dictionary<string, string> config, string name, string? value, IReadOnlySet<string> known)
    {
        if (Fixed.TryGetValue(name, out var only))
        {
            if (value is not null && !value.Equals(only, StringComparison.OrdinalIgnoreCase))
                throw ProblemException.Invalid($"A link supports only the value '{only}' for {name}.");
            return;
        }
        if (name == AllTopics)
        {
            SelectAllTopics(config, value);
            return;
        }
        var target = ConnectorNameOf(name);
        var isClientConfig = target.StartsWith("source.", StringComparison.Ordinal)
            || target.StartsWith("target.", StringComparison.Ordinal);
        if (IsIdentity(name) || !(isClientConfig || known.Contains(target) || config.ContainsKey(target)))
        {
            throw ProblemException.Invalid($"A link has no config {name}. " + Alternatives.GetValueOrDefault(
                name, $"For a config of the source's client, add the prefix {LinkConnector.ClusterPrefix}"));
        }
        // Without a value, the connector's own default would copy all topics or all ACLs.
        if ((value ?? NewConfig("").GetValueOrDefault(target)) is { } text)
            config[target] = text;
        else
            config.Remove(target);
    }

    private static void SelectAllTopics(Dictionary<string, string> config, string? value)
    {
        if (!bool.TryParse(value ?? "false", out var isOn))
            throw ProblemException.Invalid($"{AllTopics} must be true or false.");
        var others = new Config(config).Get(ClusterLinkConnector.Topics).Where(pattern => pattern != "*");
        config[ClusterLinkConnector.Topics.Name] = string.Join(',', isOn ? others.Append("*") : others);
    }
}
