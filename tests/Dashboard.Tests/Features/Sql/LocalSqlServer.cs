using Platform.Api;
using Platform.Dashboard.Features.Sql;
using Platform.Sql.Catalog;
using Platform.Sql.Engine;
using Platform.Sql.Remote;
using Platform.Sql.Server;

namespace Platform.Dashboard.Tests.Features.Sql;

/// <summary>A SQL server in the test's process. Its engine starts with the first request, as in `platform dev`.</summary>
internal sealed class LocalSqlServer : IAsyncDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("platform-sql-");
    private readonly SqlConnection _connection;
    private SqlServer _server = null!;

    private LocalSqlServer() => _connection = new SqlConnection(new DashboardOptions { Sql = () => ClientProperties });

    public Dictionary<string, string> ClientProperties => new() { ["sql.url"] = _server.Address.AbsoluteUri };

    public bool HasStartedEngine { get; private set; }

    public static async Task<LocalSqlServer> StartAsync(string bootstrapServers)
    {
        var local = new LocalSqlServer();
        var engine = new SqlEngineOptions(new ClientOptions { BootstrapServers = bootstrapServers }, local._state.FullName)
        {
            Settings = SqlSettings.Default.With("commit.interval.ms", "100"),
        };
        var options = new SqlServerOptions(0, (_, _) =>
        {
            local.HasStartedEngine = true;
            return Task.FromResult(engine);
        }, () => null);
        local._server = await SqlServer.StartAsync(options, new ApiOptions { BootstrapServers = bootstrapServers }, CancellationToken.None);
        return local;
    }

    /// <summary>Returns the response as JSON text.</summary>
    public async Task<string> RunAsync(string statements) =>
        (await _connection.Client.ExecuteAsync(statements, new ClientSession(), CancellationToken.None)).ToJsonString();

    public async ValueTask DisposeAsync()
    {
        _connection.Dispose();
        await _server.DisposeAsync();
        _state.Delete(recursive: true);
    }
}
