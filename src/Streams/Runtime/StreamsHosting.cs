using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Client.Hosting;

namespace Platform.Streams;

/// <summary>Runs topologies in a .NET host.</summary>
public static class StreamsHosting
{
    /// <summary>Registers a <see cref="StreamApp"/> as a singleton, also keyed by its application id, and runs it as a hosted service.
    /// A failure of the application stops the host.</summary>
    /// <param name="kafka">The cluster.</param>
    /// <param name="topology">The topology.</param>
    /// <param name="configure">Changes the options, whose client settings come from the builder's properties.</param>
    public static KafkaBuilder AddStreams(this KafkaBuilder kafka, Topology topology, Func<StreamsOptions, StreamsOptions>? configure = null)
    {
        var options = new StreamsOptions { Client = kafka.Properties.ToClientOptions() };
        options = configure?.Invoke(options) ?? options;
        options.Validate();
        var id = topology.ApplicationId;
        kafka.Services.AddKeyedSingleton(id, (services, _) => new StreamApp(topology, options with
        {
            Client = options.Client with { LoggerFactory = options.Client.LoggerFactory ?? services.GetService<ILoggerFactory>() },
        }));
        kafka.Services.AddSingleton(services => services.GetRequiredKeyedService<StreamApp>(id));
        kafka.Services.AddSingleton<IHostedService>(services => new StreamService(services.GetRequiredKeyedService<StreamApp>(id)));
        return kafka;
    }

    private sealed class StreamService(StreamApp app) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => app.RunAsync(stoppingToken);
    }
}
