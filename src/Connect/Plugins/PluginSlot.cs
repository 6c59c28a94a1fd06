using Platform.Connect.Configuration;

namespace Platform.Connect.Plugins;

/// <summary>A place in a config for a converter, transformation or predicate.</summary>
/// <param name="Kind">The kind of plugin.</param>
/// <param name="Source">The configs that it is in: the connector's, or the worker's for a default converter.</param>
/// <param name="Prefix">The prefix of the plugin's own configs.</param>
/// <param name="TypeKey">The config that names its class.</param>
internal sealed record PluginSlot(PluginKind Kind, Config Source, string Prefix, ConfigKey<string> TypeKey)
{
    /// <summary>The section of a form.</summary>
    public string Group { get; private init; } = ConnectorKeys.CommonGroup;

    public ConfigKey<string?> VersionKey => ConnectorKeys.VersionOf(Prefix.TrimEnd('.')) with { Group = Group };

    public ConfigKey<string?> PredicateKey => ConfigKey.OptionalString($"{Prefix}predicate", "The alias of a predicate that selects the records to transform.");

    public ConfigKey<bool> NegateKey => ConfigKey.Boolean($"{Prefix}negate", "Whether the predicate is inverted.", false);

    /// <summary>The configs that the worker reads for the plugin.</summary>
    public IEnumerable<ConfigKey> Keys => Kind switch
    {
        PluginKind.Transformation => [TypeKey, VersionKey, NegateKey with { Group = Group }, PredicateKey with { Group = Group }],
        PluginKind.Predicate => [TypeKey, VersionKey],
        _ => [],
    };

    /// <summary>A connector's own configs for a converter count only if it also names the converter, as in Apache Kafka.</summary>
    public static PluginSlot ForConverter(ConfigKey<string?> key, Config connector, WorkerConfig worker)
    {
        var isHeader = key == ConnectorKeys.HeaderConverter;
        var typeKey = ConfigKey.String(key.Name, key.Documentation, isHeader ? WorkerKeys.HeaderConverter.Default : null);
        return new PluginSlot(isHeader ? PluginKind.HeaderConverter : PluginKind.Converter, connector.IsSet(key) ? connector : worker.Values, $"{key.Name}.",
            typeKey);
    }

    public static PluginSlot ForTransformation(string alias, Config connector) =>
        ForAlias(PluginKind.Transformation, ConnectorKeys.Transforms, alias, connector);

    public static PluginSlot ForPredicate(string alias, Config connector) => ForAlias(PluginKind.Predicate, ConnectorKeys.Predicates, alias, connector);

    /// <exception cref="ConfigException">The class is not set or not installed.</exception>
    public PluginInfo Find(PluginCatalog plugins) => plugins.Find(TypeKey, Source.Get(TypeKey), Source.Get(VersionKey), Kind);

    /// <summary>The plugin's own configs, under their full names.</summary>
    public IEnumerable<ConfigKey> KeysOf(Plugin plugin) =>
        plugin.ConfigKeys.Select(key => key with { Name = Prefix + key.Name, Aliases = [.. key.Aliases.Select(alias => Prefix + alias)], Group = Group });

    /// <exception cref="ConfigException">One of the plugin's configs is invalid. The exception has its full name.</exception>
    public void Configure(Plugin plugin, PluginContext connector)
    {
        if (PluginValidation.CheckKeys(KeysOf(plugin), Source) is [var invalid, ..])
            throw invalid;
        var context = connector with { Config = Source.WithPrefix(Prefix) };
        try
        {
            if (Kind == PluginKind.HeaderConverter)
                ((IHeaderConverter)plugin).ConfigureForHeaders(context);
            else if (plugin is Converter converter)
                converter.Configure(context, isKey: TypeKey.Name == ConnectorKeys.KeyConverter.Name);
            else if (plugin is Transformation transformation)
                transformation.Configure(context);
            else
                ((RecordPredicate)plugin).Configure(context);
        }
        catch (ConfigException error)
        {
            throw new ConfigException(Prefix + error.Key, $"{Prefix.TrimEnd('.')}: {error.Message}");
        }
    }

    private static PluginSlot ForAlias(PluginKind kind, ConfigKey list, string alias, Config connector)
    {
        var prefix = $"{list.Name}.{alias}.";
        var group = $"{list.Group}: {alias}";
        var typeKey = ConfigKey.String($"{prefix}type", $"The class of the {kind.ToString().ToLowerInvariant()} '{alias}'.");
        return new PluginSlot(kind, connector, prefix, typeKey with { Type = ConfigType.Class, Group = group }) { Group = group };
    }
}
