using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Broker.Hosting;

namespace Platform.Testing.Host;

/// <summary>A broker, a schema registry and a REST proxy in this process, on free loopback ports. Each host is a separate, empty cluster.</summary>
public sealed class PlatformTestHost : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("platform-test-host-");
    private BrokerHost? _broker;
    private WebApplication? _api;
    private ApiAddresses? _addresses;
    private int _isDisposed;

    private PlatformTestHost()
    {
    }

    /// <summary>The value for a client's <c>bootstrap.servers</c>.</summary>
    public string BootstrapServers => _broker!.BootstrapServers;

    /// <summary>The URL of the schema registry.</summary>
    public Uri SchemaRegistryUrl => _addresses!.Registry;

    /// <summary>The URL of the REST proxy.</summary>
    public Uri RestProxyUrl => _addresses!.Rest;

    /// <summary>Starts a host, and returns when all three servers accept requests.</summary>
    /// <exception cref="ArgumentException">A broker config is invalid or unknown, or the host sets it itself.</exception>
    public static async Task<PlatformTestHost> StartAsync(PlatformTestHostOptions? options = null, CancellationToken cancellation = default)
    {
        var host = new PlatformTestHost();
        try
        {
            // The servers must not run on the test framework's synchronization context.
            await Task.Run(() => host.StartServersAsync(options ?? new(), cancellation), cancellation).ConfigureAwait(false);
            return host;
        }
        catch
        {
            await host.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stops the servers and deletes their data.</summary>
    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _isDisposed, 1) == 0 ? new ValueTask(Task.Run(StopAsync)) : default;

    private async Task StartServersAsync(PlatformTestHostOptions options, CancellationToken cancellation)
    {
        var loggers = options.LoggerFactory ?? NullLoggerFactory.Instance;
        var config = TestBrokerConfig.Create(_data.FullName, options.BrokerConfigs);
        _broker = await BrokerHost.StartAsync(config, new BrokerHostOptions { LoggerFactory = loggers }, cancellation);
        var http = new ApiOptions
        {
            BootstrapServers = _broker.BootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
            ConfigureLogging = logging => logging.ClearProviders().AddProvider(new ForwardingProvider(loggers)),
        };
        _api = ApiHost.Build(http, services => services.AddSingleton<IHostLifetime, EmbeddedLifetime>());
        await _api.StartAsync(cancellation);
        await ApiHost.WhenReadyAsync(_api, cancellation);
        _addresses = _api.Addresses();
    }

    private async Task StopAsync()
    {
        if (_api is not null)
        {
            using var limit = new CancellationTokenSource(StopTimeout);
            await _api.StopAsync(limit.Token);
            await _api.DisposeAsync();
        }
        if (_broker is not null)
            await _broker.DisposeAsync();
        _data.Delete(recursive: true);
    }

    private sealed class ForwardingProvider(ILoggerFactory target) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => target.CreateLogger(categoryName);

        public void Dispose()
        {
            // The factory belongs to the caller.
        }
    }

    /// <summary>Replaces the console lifetime, which would intercept the test process's Ctrl-C and SIGTERM.</summary>
    private sealed class EmbeddedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
