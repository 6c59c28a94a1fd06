using System.Collections.Immutable;

namespace Platform.Cluster.Metadata;

/// <summary>Changes of stored settings.</summary>
public sealed class ConfigurationsDelta
{
    private readonly SortedDictionary<ConfigResource, ImmutableSortedDictionary<string, string>> _changes = [];

    internal ConfigurationsDelta(ConfigurationsImage image) => Image = image;

    /// <summary>The settings before.</summary>
    public ConfigurationsImage Image { get; }

    /// <summary>Offset of the batch that changed a resource last; -1 when the change was found by comparing images.</summary>
    internal Dictionary<ConfigResource, long> ChangedAt { get; } = [];

    /// <summary>All settings of what has other ones than before.</summary>
    public IReadOnlyDictionary<ConfigResource, ImmutableSortedDictionary<string, string>> Changes => _changes;

    /// <summary>True when something changed.</summary>
    public bool HasChanges => _changes.Count > 0;

    internal void Replay(ConfigRecord record, long offset)
    {
        var resource = new ConfigResource((ConfigResourceType)record.ResourceType, record.ResourceName);
        var settings = _changes.TryGetValue(resource, out var changed) ? changed : Image.Of(resource);
        _changes[resource] = record.Value is null ? settings.Remove(record.Name)
            : settings.SetItem(record.Name, record.Value);
        ChangedAt[resource] = offset;
    }

    // The settings of a topic go with it, without records of their own. Returns them.
    internal ImmutableSortedDictionary<string, string> RemoveTopic(string name)
    {
        var resource = ConfigResource.Topic(name);
        var settings = _changes.TryGetValue(resource, out var changed) ? changed : Image.Of(resource);
        if (Image.Resources.ContainsKey(resource) || _changes.ContainsKey(resource))
            _changes[resource] = Configuration.ConfigOverrides.Empty;
        return settings;
    }

    internal ConfigurationsImage Apply() => !HasChanges ? Image : new(Image.Resources.SetItems(_changes)
        .RemoveRange(_changes.Where(one => one.Value.IsEmpty).Select(one => one.Key)));
}
