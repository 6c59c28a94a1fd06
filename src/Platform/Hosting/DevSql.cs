using Microsoft.AspNetCore.Connections;
using Platform.Api;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Serialization.Registry;
using Platform.Sql.Engine;
using Platform.Sql.Server;

namespace Platform.Hosting;

/// <summary>Starts the SQL server of `platform dev`.</summary>
/// <param name="options">The options of the command.</param>
/// <param name="http">The options of the other HTTP APIs, which the server shares.</param>
/// <param name="loggers">Writes the server's log.</param>
/// <param name="registry">Completes with the URL of the schema registry.</param>
internal sealed class DevSql(DevOptions options, ApiOptions http, ILoggerFactory loggers, Task<Uri> registry)
{
    private string StateDirectory => Path.Combine(options.DataDir, "sql");

    private ClientOptions Client => new()
    {
        BootstrapServers = http.BootstrapServers,
        Security = http.Security,
        LoggerFactory = loggers,
        ClientId = "platform-sql",
    };

    /// <summary>The engine creates its directory when it first starts. Until then there are no queries, and it need not be loaded.</summary>
    public bool WasUsed => Directory.Exists(StateDirectory);

    public Dictionary<string, string> ClientPropertiesOf(Uri server) => new()
    {
        [HttpConfigs.SqlClient.Url.Name] = server.AbsoluteUri,
        [HttpConfigs.SqlClient.UserInfo.Name] = options.Security?.Login ?? "",
    };

    public async Task<SqlServer> StartAsync(Func<IReadOnlyDictionary<string, string>?> connect, CancellationToken cancellation)
    {
        Task<SqlServer> StartOnAsync(int port) => SqlServer.StartAsync(new SqlServerOptions(port, EngineOptionsAsync, connect), http, cancellation);

        if (options.SqlPort is { } named)
            return await StartOnAsync(named);
        // A command line from before SQL existed must keep working, also if it gives this port to another service.
        int?[] otherPorts = [http.RegistryPort, http.RestPort, options.Http[HttpConfigs.DashboardPort], options.ConnectPort];
        try
        {
            return await StartOnAsync(otherPorts.Contains(SqlServerOptions.DefaultPort) ? 0 : SqlServerOptions.DefaultPort);
        }
        catch (IOException error) when (error.InnerException is AddressInUseException)
        {
            return await StartOnAsync(0);
        }
    }

    /// <summary>Starts the engine of an unused server when a cluster link hands over queries.</summary>
    public async Task StartAtHandoverAsync(SqlServer server, CancellationToken stopping)
    {
        await using var admin = new AdminClient(Client);
        var topic = TopicKinds.SqlCommands.NameFor(ServiceAccount.DefaultServiceId);
        await new HandoverWatch(LinkedService.Queries, topic, admin, loggers.CreateLogger<DevSql>())
            .WatchAsync(_ => server.StartEngineAsync(stopping), stopping);
    }

    private async Task<SqlEngineOptions> EngineOptionsAsync(Uri address, CancellationToken cancellation) =>
        new(Client, StateDirectory)
        {
            Registry = new SchemaRegistryOptions((await registry.WaitAsync(cancellation)).AbsoluteUri),
        };
}
