using Platform.Connect.Plugins;
using Platform.Connect.Rest;

namespace Platform.Connect.Server;

/// <summary>Presents plugins and their configs in the form of the REST API.</summary>
internal static class PluginViews
{
    public static string NameOf(PluginKind kind) => JsonNamingPolicy.SnakeCaseLower.ConvertName(kind.ToString());

    public static PluginSummary Summary(PluginInfo plugin) => new(plugin.Name, NameOf(plugin.Kind), plugin.Version);

    /// <summary>The configs of a plugin. Those of a connector include the ones that the worker reads.</summary>
    public static IReadOnlyList<ConfigKeyInfo> Definitions(PluginInfo plugin)
    {
        var instance = plugin.Create();
        using var disposable = instance as IDisposable;
        var common = plugin.IsConnector ? ConnectorValidator.WorkerKeysOf(plugin.Kind) : [];
        return Definitions(common.Concat(instance.ConfigKeys).DistinctBy(key => key.Name));
    }

    public static ConfigInfos Validation(PluginInfo plugin, IReadOnlyList<ValidatedConfig> configs)
    {
        var values = configs.Select(config => new ConfigValueInfo(config.Key.Name, config.Value, config.Key.Choices, config.Errors, Visible: true));
        var infos = Definitions(configs.Select(config => config.Key)).Zip(values, (definition, value) => new ConfigInfo(definition, value));
        var groups = configs.Select(config => config.Key.Group).OfType<string>().Distinct();
        return new ConfigInfos(plugin.Name, configs.Sum(config => config.Errors.Count), [.. groups], [.. infos]);
    }

    private static List<ConfigKeyInfo> Definitions(IEnumerable<ConfigKey> keys)
    {
        var groupSizes = new Dictionary<string, int>(StringComparer.Ordinal);
        var definitions = new List<ConfigKeyInfo>();
        foreach (var key in keys)
        {
            var order = -1;
            if (key.Group is not null)
                order = groupSizes[key.Group] = groupSizes.GetValueOrDefault(key.Group) + 1;
            var importance = key.IsRequired ? Importance.High : key.Importance;
            definitions.Add(new ConfigKeyInfo(key.Name, key.Type.ToString().ToUpperInvariant(), key.IsRequired, key.Default,
                importance.ToString().ToUpperInvariant(), key.Documentation, key.Group, order, Width: "NONE", DisplayName: key.Name, Dependents: []));
        }
        return definitions;
    }
}
