using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;
using Platform.Streams.Storage;

namespace Platform.Sql.Engine;

/// <summary>One server of a SQL service: its copy of the catalog, and its share of the persistent queries.</summary>
internal sealed class SqlEngine : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _loops = [];
    private readonly QueryMetrics _metrics;

    /// <summary>Queries start only when the replay is complete, because a later command may terminate them.</summary>
    private volatile bool _isReplayed;

    private SqlEngine(SqlEngineOptions options)
    {
        var state = StateDirectory.Open(options.StateDirectory);
        var admin = new AdminClient(options.Client);
        var logger = (options.Client.LoggerFactory ?? NullLoggerFactory.Instance).CreateLogger("Platform.Sql");
        var registry = options.Registry is null ? null : new SchemaRegistryClient(options.Registry);
        ClientQueries = new ClientQueries(options, _stop.Token);
        Services = new(options, admin, registry, state, new ProcessingLogWriter(options, admin, logger), logger)
        {
            Memory = new(() => ClientQueries.FreeBytes),
        };
        Commands = new CommandLog(options, admin, logger, OnChange);
        Servers = new ServerList(options, admin, logger, OnChange);
        Supervisor = new QuerySupervisor(Services, Servers, () => Commands.State);
        _metrics = new QueryMetrics(() => Supervisor.Running);
    }

    public EngineServices Services { get; }

    public CommandLog Commands { get; }

    public ServerList Servers { get; }

    public QuerySupervisor Supervisor { get; }

    public ClientQueries ClientQueries { get; }

    public static async Task<SqlEngine> StartAsync(SqlEngineOptions options, CancellationToken cancellation)
    {
        var engine = new SqlEngine(options);
        try
        {
            engine.Services.State.DeleteAllTransientStores();
            await engine.Commands.CreateTopicAsync(cancellation);
            engine.Run(engine.Commands.FollowAsync);
            engine.Run(engine.Servers.FollowAsync);
            engine.Run(engine.Services.ProcessingLog.RunAsync);
            var state = await engine.Commands.CatchUpAsync(cancellation);
            engine._isReplayed = true;
            await engine.Supervisor.ReconcileAsync();
            // The server that terminated a query may have stopped before it cleaned up.
            engine.Run(stop => engine.Supervisor.DeleteRemainsAsync(state.RetiredApplications, stop));
            engine.Run(engine.ImportAsync);
            return engine;
        }
        catch
        {
            await engine.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends the queries of clients, so that their requests do not delay the shutdown.</summary>
    public Task BeginShutdownAsync() => _stop.CancelAsync();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _metrics.Dispose();
        await Supervisor.DisposeAsync();
        await Background.WhenEnded(Task.WhenAll(_loops));
        await Commands.DisposeAsync();
        await Services.Admin.DisposeAsync();
        Services.Registry?.Dispose();
        Services.State.Dispose();
    }

    private void Run(Func<CancellationToken, Task> loop) => _loops.Add(Background.Run(Services.Options.Time, () => loop(_stop.Token)));

    private Task ImportAsync(CancellationToken stop)
    {
        var topic = ServiceNames.CommandTopic(Services.Options.ServiceId);
        return new HandoverWatch(LinkedService.Queries, topic, Services.Admin, Services.Logger)
            .RunAsync((handover, once, token) => new CatalogImport(this, handover, once).RunAsync(token), stop);
    }

    private void OnChange()
    {
        if (_isReplayed)
            _ = Background.Run(Services.Options.Time, ReconcileAsync);
    }

    private async Task ReconcileAsync()
    {
        try
        {
            await Supervisor.ReconcileAsync();
        }
        catch (Exception error)
        {
            Services.Logger.BackgroundFailure("start or stop its queries", error.Message);
        }
    }
}
