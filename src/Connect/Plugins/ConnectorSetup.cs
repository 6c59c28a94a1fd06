using Platform.Connect.Configuration;
using Platform.Connect.Herding;

namespace Platform.Connect.Plugins;

/// <summary>The plugin, resolved configs and clients of a connector or task. Variables are resolved each time one is created, so a
/// restart picks up a changed secret.</summary>
internal sealed class ConnectorSetup
{
    private readonly SortedSet<string> _ignoredClientProperties = new(StringComparer.Ordinal);
    private readonly List<ConfigException> _unresolved = [];

    /// <exception cref="ConfigException">The connector's class is not set or not installed.</exception>
    public ConnectorSetup(WorkerContext worker, WorkItem item, Properties properties)
    {
        Worker = worker;
        Item = item;
        Written = new Config(properties);
        Plugin = FindPlugin(worker.Plugins, Written);
        Connector = (Connector)Plugin.Create();
        Config = Connector.DefaultConfigs.With(properties.Select(property => KeyValuePair.Create(property.Key, Resolve(property.Key, property.Value))));

        var passwords = PasswordsOf(Connector.ConfigKeys);
        Secrets = new SecretFilter(
            Config.Values.Concat(worker.Config.Values.Values),
            name => passwords.Contains(name) || (properties.TryGetValue(name, out var written) && written != Config.Values[name]));
        Logger = Secrets.Guard(worker.Loggers.CreateLogger(Plugin.Name), item.ToString());
        Clients = new ConnectorClients(worker.Config, Config, worker.Client, name => _ignoredClientProperties.Add(name));
    }

    public WorkerContext Worker { get; }

    public WorkItem Item { get; }

    /// <summary>The configs with their variables.</summary>
    public Config Written { get; }

    public Config Config { get; }

    public PluginInfo Plugin { get; }

    public Connector Connector { get; }

    public SecretFilter Secrets { get; }

    public ILogger Logger { get; }

    public ConnectorClients Clients { get; }

    public TaskNotices Notices { get; init; } = new();

    /// <summary>The configs whose variables cannot be resolved. They must not be used.</summary>
    public IReadOnlyList<ConfigException> Unresolved => _unresolved;

    /// <summary>The properties without effect that <see cref="Clients"/> has met so far.</summary>
    public IReadOnlyCollection<string> IgnoredClientProperties => _ignoredClientProperties;

    /// <exception cref="ConfigException">A variable cannot be resolved, or an <c>admin.override.*</c> config is invalid.</exception>
    public PluginContext Context => field ??= _unresolved.Count > 0 ? throw _unresolved[0] : new PluginContext(Config)
    {
        ConnectorName = Item.Connector,
        TaskId = Math.Max(Item.Task, 0),
        Logger = Logger,
        Time = Worker.Time,
        Kafka = Clients.Admin(Item),
        Files = Worker.Config.Files,
        ReadRegistry = Worker.Config.ReadRegistry,
        Notices = Notices,
    };

    /// <summary>The converters, then the transformations, then the predicates.</summary>
    public IEnumerable<PluginSlot> Slots =>
    [
        ConverterSlot(ConnectorKeys.KeyConverter),
        ConverterSlot(ConnectorKeys.ValueConverter),
        ConverterSlot(ConnectorKeys.HeaderConverter),
        .. Config.Get(ConnectorKeys.Transforms).Select(alias => PluginSlot.ForTransformation(alias, Config)),
        .. Config.Get(ConnectorKeys.Predicates).Select(alias => PluginSlot.ForPredicate(alias, Config)),
    ];

    /// <exception cref="ConfigException">The class is not set or not installed.</exception>
    public static PluginInfo FindPlugin(PluginCatalog plugins, Config config) =>
        plugins.Find(ConnectorKeys.Class, config.Get(ConnectorKeys.Class), config.Get(ConnectorKeys.Version), PluginKind.Source, PluginKind.Sink);

    public static HashSet<string> PasswordsOf(IEnumerable<ConfigKey> keys) =>
        [.. keys.Where(key => key.Type == ConfigType.Password).SelectMany(key => key.Aliases.Append(key.Name))];

    public PluginSlot ConverterSlot(ConfigKey<string?> key) => PluginSlot.ForConverter(key, Config, Worker.Config);

    private string Resolve(string name, string value)
    {
        try
        {
            return Worker.Config.Resolve(name, value);
        }
        catch (ConfigException error)
        {
            _unresolved.Add(error);
            return value;
        }
    }
}
