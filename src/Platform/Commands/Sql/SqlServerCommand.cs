using System.Net;
using Platform.Api;
using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Hosting;
using Platform.Sql.Catalog;
using Platform.Sql.Engine;
using Platform.Sql.Server;
using Platform.Sql.Types;
using Platform.Streams;

namespace Platform.Commands.Sql;

/// <summary>`platform sql-server`: ksqlDB's SQL and HTTP API for any Kafka cluster.</summary>
internal static class SqlServerCommand
{
    public static Command Create()
    {
        var command = new Command("sql-server", "Run a SQL server with ksqlDB's HTTP API.");
        command.AddSettingsFile();
        var settings = command.AddSettings(
        [
            HttpConfigs.BootstrapServers, HttpConfigs.CommandConfig, HttpConfigs.Host, HttpConfigs.AdvertisedHost, .. HttpConfigs.Sql.All,
            HttpConfigs.SchemaRegistry, HttpConfigs.Connect.Url, HttpConfigs.AllowOrigin, HttpConfigs.MaxBodyBytes, .. HttpConfigs.Callers.Options,
            HttpConfigs.RequestsPerSecond,
        ]);
        command.SetServer((parsed, token) => ServeAsync(settings(parsed), token));
        return command;
    }

    private static async Task ServeAsync(ProcessConfig config, CancellationToken cancellation)
    {
        using var logging = ConsoleLogging.Create(LogLevel.Warning);
        var http = config.ForApi() with { Admission = HttpAdmission.Limit };
        var engine = new SqlEngineOptions(http.Client with { ClientId = "platform-sql", LoggerFactory = logging }, config[HttpConfigs.Sql.StateDirectory])
        {
            Settings = SettingsOf(config),
            Registry = config.ForRegistry(),
            MaxClientQueries = config[HttpConfigs.Sql.MaxPushQueries],
            TotalQueryMemoryBytes = config[HttpConfigs.Sql.TotalQueryMemory],
            LogsRecords = config[HttpConfigs.Sql.LogsRecords],
        };
        var options = new SqlServerOptions(
            config[HttpConfigs.Sql.Port], (address, _) => Task.FromResult(engine with { AdvertisedUrl = AdvertisedUrlOf(http, address) }),
            () => HttpConfigs.Connect.ClientProperties(config));
        await using var server = await SqlServer.StartAsync(options, http, cancellation);
        try
        {
            await server.StartEngineAsync(cancellation);
        }
        catch (Exception error) when (error is StreamsException or SqlServiceException)
        {
            throw new IOException(error.Message, error);
        }
        await Console.Out.WriteLineAsync($"ready: sql {server.Address}");
        await RoleCommand.UntilStopped(cancellation);
    }

    private static string AdvertisedUrlOf(ApiOptions http, Uri bound)
    {
        var isOnAllInterfaces = http.BindAddress.Equals(IPAddress.Any) || http.BindAddress.Equals(IPAddress.IPv6Any);
        return new UriBuilder(bound)
        {
            Host = http.AdvertisedHost
            ?? (isOnAllInterfaces ? Dns.GetHostName() : bound.Host)
        }.Uri.GetLeftPart(UriPartial.Authority);
    }

    private static SqlSettings SettingsOf(ProcessConfig config)
    {
        try
        {
            return KeyValues.ParseAll([.. config[HttpConfigs.Sql.Properties]]).Aggregate(
                SqlSettings.Default.With(SqlSettings.ServiceId, config.Get(HttpConfigs.Sql.ServiceId)), static (settings, one) =>
                    settings.With(one.Key, one.Value));
        }
        catch (SqlException error)
        {
            throw new CommandException(error.Message);
        }
    }
}
