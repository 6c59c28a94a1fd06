using Microsoft.AspNetCore.Connections;
using Platform.Api;
using Platform.Cluster.Configuration;
using Platform.Connect;
using Platform.Connect.Configuration;
using Platform.Connect.Rest;
using Platform.Connect.Server;
using Platform.Operations.Services;

namespace Platform.Hosting;

/// <summary>Starts the Connect worker of `platform dev`.</summary>
internal static class DevConnect
{
    private const string JsonConverter = "org.apache.kafka.connect.json.JsonConverter";

    /// <summary>The connectors' clients do not inherit the worker's security configs.</summary>
    private static readonly string[] ClientPrefixes = ["", ConnectorClients.ProducerPrefix, ConnectorClients.ConsumerPrefix, ConnectorClients.AdminPrefix];

    /// <param name="options">The options of the command.</param>
    /// <param name="http">The options of the other HTTP APIs, which the worker shares.</param>
    /// <param name="loggers">Writes the worker's log.</param>
    /// <param name="cancellation">Cancels the start.</param>
    public static async Task<ConnectServer> StartAsync(DevOptions options, ApiOptions http, ILoggerFactory loggers, CancellationToken cancellation)
    {
        var worker = WorkerConfigOf(options, http.BootstrapServers);

        Task<ConnectServer> StartOnAsync(int port)
        {
            var rest = new Config(
                (RestKeys.Listeners.Name, $"http://{new HostAndPort(options.Host.ToString(), port)}"),
                (RestKeys.AdvertisedHost.Name, DevConfig.Advertised(options)));
            return new ConnectSettings(worker, rest, http).StartAsync(loggers, isEmbedded: true, cancellation);
        }

        if (options.ConnectPort is { } named)
            return await StartOnAsync(named);
        // A command line from before Connect existed must keep working, also if it gives this port to another service.
        int[] otherPorts = [http.RegistryPort, http.RestPort, options.Http[HttpConfigs.DashboardPort]];
        try
        {
            return await StartOnAsync(otherPorts.Contains(RestKeys.DefaultPort) ? 0 : RestKeys.DefaultPort);
        }
        catch (IOException error) when (error.InnerException is AddressInUseException)
        {
            return await StartOnAsync(0);
        }
    }

    /// <summary>The properties with which the dashboard reaches the worker.</summary>
    public static Dictionary<string, string> ClientPropertiesOf(DevOptions options, Uri worker) => new()
    {
        [ConnectHttp.UrlProperty] = worker.AbsoluteUri,
        [ConnectHttp.UserInfoProperty] = options.Security?.Login ?? "",
    };

    private static WorkerConfig WorkerConfigOf(DevOptions options, string bootstrapServers)
    {
        var directory = Path.Combine(options.DataDir, "connect");
        var config = new Config(
            (WorkerKeys.BootstrapServers.Name, bootstrapServers),
            (WorkerKeys.KeyConverter.Name, JsonConverter),
            (WorkerKeys.ValueConverter.Name, JsonConverter),
            (WorkerKeys.FlushIntervalMs.Name, "1000"),
            (DistributedKeys.GroupId.Name, GroupKind.ConnectWorkers.DefaultName),
            (DistributedKeys.ConfigTopic.Name, TopicKinds.ConnectConfigs.DefaultName),
            (DistributedKeys.OffsetTopic.Name, TopicKinds.ConnectOffsets.DefaultName),
            (DistributedKeys.StatusTopic.Name, TopicKinds.ConnectStatus.DefaultName),
            (DistributedKeys.OffsetPartitions.Name, "1"),
            (DistributedKeys.StatusPartitions.Name, "1"));
        var security = options.Security is null ? [] : ClientProperties.Load(options.Security.ClientProperties);
        var secured = from prefix in ClientPrefixes
                      from property in security
                      select KeyValuePair.Create(prefix + property.Key, property.Value);
        return new WorkerConfig(config.With(secured).Values)
        {
            Files = new FileAccessPolicy([Directory.CreateDirectory(Path.Combine(directory, "files")).FullName]),
            PluginPath = [Directory.CreateDirectory(Path.Combine(directory, "plugins")).FullName],
        };
    }
}
