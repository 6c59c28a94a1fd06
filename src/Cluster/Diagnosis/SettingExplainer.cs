using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Diagnosis;

/// <summary>Settings that somebody set or took back. Secrets are not told.</summary>
internal static class SettingExplainer
{
    private const string Hidden = "[hidden]";

    internal static IEnumerable<(ClusterEventKind Kind, Func<ClusterEvent> Tell)> Explain(MetadataDelta delta, long nowMs)
    {
        // The event of a created or deleted topic covers its configs.
        var covered = delta.Topics.Changes.Values.Where(topic => delta.Topics.Image.Find(topic.Id) is null)
            .Select(topic => topic.Name).Concat(delta.Topics.Deleted.Values.Select(topic => topic.Name))
            .Select(ConfigResource.Topic).ToHashSet();
        foreach (var (resource, now) in delta.Configurations.Changes.Where(change => !covered.Contains(change.Key)))
        {
            var before = delta.Configurations.Image.Of(resource);
            var at = delta.Configurations.ChangedAt.GetValueOrDefault(resource, -1);
            // The balancer reports its own events.
            var names = before.Keys.Union(now.Keys).Where(name => !BrokerConfigs.IsBalancerState(name));
            foreach (var name in names.Where(name => before.GetValueOrDefault(name) != now.GetValueOrDefault(name)))
                yield return (ClusterEventKind.SettingChanged, () => new(nowMs, ClusterEventKind.SettingChanged, Subject(resource),
                    Text(resource, name, before.GetValueOrDefault(name), now.GetValueOrDefault(name)),
                    $"{ClusterEventKind.SettingChanged}:{resource}/{name}@{at}"));
        }
    }

    private static string Text(ConfigResource resource, string name, string? before, string? now)
    {
        var was = before is null ? "" : $" (previously {Shown(resource, name, before)})";
        return now is null ? $"{name} of {Named(resource)} was reset to its default{was}"
            : $"{name} of {Named(resource)} was set to {Shown(resource, name, now)}{was}";
    }

    // Of a setting that this version does not know, nobody can say that it is no secret.
    private static string Shown(ConfigResource resource, string name, string value) =>
        resource.Type == ConfigResourceType.Broker && BrokerConfigs.Find(name) is not { IsSensitive: false } ? Hidden : value;

    private static string Subject(ConfigResource resource) =>
        resource.Type == ConfigResourceType.Topic ? resource.Name : Named(resource);

    private static string Named(ConfigResource resource) => resource switch
    {
        { Type: ConfigResourceType.Topic, Name: var name } => $"topic {name}",
        { Type: ConfigResourceType.Group, Name: var name } => $"group {name}",
        { Type: ConfigResourceType.Broker, Name: "" } => "all brokers",
        { Type: ConfigResourceType.Broker, Name: var name } => $"broker {name}",
        { Name: var name } => name,
    };
}
