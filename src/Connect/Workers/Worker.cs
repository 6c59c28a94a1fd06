using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Admin;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Membership;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;
using Platform.Connect.Tasks;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connect.Workers;

/// <summary>What the process gives a worker, in addition to its configs.</summary>
/// <param name="Config">The configs.</param>
/// <param name="BuiltInPlugins">Loads the assemblies with the plugins that belong to the binary.</param>
internal sealed record WorkerOptions(WorkerConfig Config, Func<IEnumerable<Assembly>> BuiltInPlugins)
{
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>Changes the options of every Kafka client. The simulator sets its clock and its network here.</summary>
    public Func<ClientOptions, ClientOptions> AdaptClient { get; init; } = options => options;

    /// <summary>For the only worker of <c>platform dev</c>. It creates its topics when the first connector is created, and after a crash
    /// it replaces its former self in the group at once.</summary>
    public bool IsEmbedded { get; init; }
}

/// <summary>A Kafka Connect worker.</summary>
internal sealed class Worker : IAsyncDisposable
{
    private const string EmbeddedInstanceId = "embedded";

    private readonly WorkerOptions _options;
    private readonly TaskCompletionSource _started;
    private readonly TaskCompletionSource _failed;
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _lock = new();
    private Task _startup = Task.CompletedTask;
    private Task _imports = Task.CompletedTask;
    private Task? _activation;
    private IMembership? _membership;
    private StatusPublisher? _publisher;
    private Herder? _herder;

    public Worker(WorkerOptions options)
    {
        _options = options;
        var config = options.Config;
        var client = options.AdaptClient(config.Client);
        _started = Background.NewCompletion(client.TimeProvider);
        _failed = Background.NewCompletion(client.TimeProvider);
        Loggers = new WorkerLoggers(options.Loggers, options.LogLevel, client.TimeProvider);
        var plugins = new PluginCatalog(options.BuiltInPlugins, config.PluginPath, Loggers.CreateLogger(WorkerContext.LoggerName));
        Context = new WorkerContext(config, plugins, client, Loggers);
        Admin = new AdminClient(client);

        StateLog Log(InternalTopic topic) => new TopicLog(topic, client, client, client, Context.Logger);

        Configs = new ConfigStore(config.IsDistributed ? Log(InternalTopic.Configs(config)) : new MemoryLog());
        Statuses = new StatusStore(config.IsDistributed ? Log(InternalTopic.Statuses(config)) : new MemoryLog());
        Offsets = new OffsetStore(config.IsDistributed
            ? Log(InternalTopic.Offsets(config, config.Get(DistributedKeys.OffsetTopic)))
            : new OffsetFile(config.Get(WorkerKeys.OffsetFile)!));
        Configs.LoggerLevelChanged += OnLoggerLevelChanged;
        Configs.Lost += () => _failed.TrySetException(new ConnectException("The config topic was deleted or truncated. Restart the worker."));
        Offsets.Lost += error => _failed.TrySetException(error);
    }

    /// <summary>The name of this worker in statuses, as host:port.</summary>
    public string Id { get; private set; } = "";

    public WorkerContext Context { get; }

    public WorkerLoggers Loggers { get; }

    public AdminClient Admin { get; }

    public ConfigStore Configs { get; }

    public StatusStore Statuses { get; }

    public OffsetStore Offsets { get; }

    /// <summary>Completes when the worker can serve requests. It fails with a <see cref="ConnectException"/> if a config is invalid or a
    /// topic cannot be used, and with a <see cref="KafkaException"/> if the cluster is unavailable.</summary>
    public Task Started => _started.Task;

    /// <summary>Whether the worker has read its topics and joined its group.</summary>
    public bool IsActive => _activation is { IsCompletedSuccessfully: true };

    /// <summary>Fails when the worker cannot continue.</summary>
    public Task Failed => _failed.Task;

    public MemberState Member => _membership?.Current ?? MemberState.Outside;

    public IReadOnlyDictionary<WorkItem, WorkRunner> Runners => _herder?.Runners ?? new Dictionary<WorkItem, WorkRunner>();

    public void Start(string id)
    {
        Id = id;
        _startup = Background.Run(Context.Time, async () =>
        {
            var startup = RunStartupAsync();
            await Background.WhenEnded(startup);
            _started.SetFromTask(startup);
        });
    }

    /// <summary>Reads the topics and joins the group, unless that is done.</summary>
    public Task ActivateAsync(CancellationToken cancellation)
    {
        lock (_lock)
            _activation ??= Background.Run(Context.Time, RunActivationAsync);
        return _activation.WaitAsync(cancellation);
    }

    /// <summary>Returns the configs, including every change that any worker has acknowledged.</summary>
    public Task<ClusterConfig> ReadConfigAsync(CancellationToken cancellation) => IsActive ? Configs.ReadAsync(cancellation) : Task.FromResult(Configs.Current);

    /// <summary>Writes to the config topic, and returns once this worker has acted on the records.</summary>
    public async Task<long> WriteConfigAsync(IReadOnlyList<StateEntry> entries, CancellationToken cancellation)
    {
        await ActivateAsync(cancellation);
        var offset = await Configs.WriteAsync(entries, cancellation);
        await _herder!.SettleAsync(cancellation);
        return offset;
    }

    /// <summary>The latest known status. This worker's own work is newer than the status topic.</summary>
    public WorkStatus? StatusOf(WorkItem item) => Runners.GetValueOrDefault(item)?.Status ?? Statuses.Current.Work.GetValueOrDefault(item);

    /// <summary>Stops the tasks, then leaves the group, so that other workers take them over at once.</summary>
    public async ValueTask DisposeAsync()
    {
        await Background.CancelAsync(Context.Time, _closing);
        await _startup;
        await _imports;
        await Background.WhenEnded(_activation ?? Task.CompletedTask);
        IAsyncDisposable?[] inOrder = [_herder, _publisher, _membership, Configs, Statuses, Offsets, Admin];
        foreach (var part in inOrder.OfType<IAsyncDisposable>())
            await part.DisposeAsync();
    }

    private async Task RunStartupAsync()
    {
        if (!_options.IsEmbedded)
            CheckDefaults();
        if (Context.Config.Ignored.Count > 0)
            Context.Logger.LogWarning("These worker configs have no effect: {Names}", string.Join(", ", Context.Config.Ignored));
        if (!_options.IsEmbedded || await Topics.ExistsAsync(Admin, Context.Config.Get(DistributedKeys.ConfigTopic), _closing.Token))
            await ActivateAsync(_closing.Token);
        if (!Context.Config.IsDistributed)
            return;
        var topic = Context.Config.Get(DistributedKeys.ConfigTopic);
        var watch = new HandoverWatch(LinkedService.Connectors, topic, Admin, Context.Logger);
        var import = new ConnectorImport(this);
        _imports = Background.Run(Context.Time, () => watch.RunAsync(import.ImportAsync, _closing.Token));
    }

    // A mistake here would otherwise appear only when a task starts.
    private void CheckDefaults()
    {
        var none = new Config();
        foreach (var key in (ConfigKey<string?>[])[ConnectorKeys.KeyConverter, ConnectorKeys.ValueConverter, ConnectorKeys.HeaderConverter])
        {
            var slot = PluginSlot.ForConverter(key, none, Context.Config);
            var converter = slot.Find(Context.Plugins).Create();
            using var disposable = converter as IDisposable;
            slot.Configure(converter, new PluginContext(none));
        }
        var clients = new ConnectorClients(Context.Config, none, Context.Client, _ => { });
        clients.Producer(default);
        clients.Consumer(WorkItem.ConnectorOf(""));
        clients.Admin(default);
    }

    private async Task RunActivationAsync()
    {
        await Task.WhenAll(Configs.StartAsync(_closing.Token), Statuses.StartAsync(_closing.Token), Offsets.StartAsync(_closing.Token));
        _membership = Context.Config.IsDistributed
            ? new GroupMembership(Context, Configs, Id, _options.IsEmbedded ? EmbeddedInstanceId : null)
            : new StandaloneMembership(Configs);
        _publisher = new StatusPublisher(Context, Statuses, Configs, _membership, Id);
        var services = new TaskServices(
            Context, Configs, Statuses, Offsets, _membership, _publisher.Wake, _publisher.OnTopicUsed);
        var herder = _herder = new Herder(services, Id);
        herder.Start();
        _publisher.Start(() => herder.Runners.ToDictionary(runner => runner.Key, runner => runner.Value.Status));
        await _membership.StartAsync(_closing.Token);
    }

    private void OnLoggerLevelChanged(string logger, string level)
    {
        if (WorkerLoggers.IsLevel(level))
            Loggers.SetLevel(logger, level);
    }
}
