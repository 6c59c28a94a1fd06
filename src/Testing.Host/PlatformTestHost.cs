using System.Net;
using System.Net.Sockets;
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
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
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
        // The servers start at the same time. The API's connections wait in the backlog until the broker accepts them, without a retry backoff.
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        var bootstrapServers = _listener.LocalEndPoint!.ToString()!;
        await Task.WhenAll(
            Task.Run(() => StartBrokerAsync(options.BrokerConfigs, loggers, cancellation), cancellation),
            Task.Run(() => StartApiAsync(bootstrapServers, loggers, cancellation), cancellation));
        await ApiHost.WhenReadyAsync(_api!, cancellation);
        _addresses = _api!.Addresses();
    }

    private async Task StartBrokerAsync(IReadOnlyDictionary<string, string> configs, ILoggerFactory loggers, CancellationToken cancellation)
    {
        var config = TestBrokerConfig.Create(_data.FullName, configs);
        _broker = await BrokerHost.StartAsync(config, new BrokerHostOptions { LoggerFactory = loggers, ClientSocket = _listener }, cancellation);
    }

    private async Task StartApiAsync(string bootstrapServers, ILoggerFactory loggers, CancellationToken cancellation)
    {
        var http = new ApiOptions
        {
            BootstrapServers = bootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
            ConfigureLogging = logging => logging.ClearProviders().AddProvider(new ForwardingProvider(loggers)),
        };
        _api = ApiHost.Build(http, services => services.AddSingleton<IHostLifetime, EmbeddedLifetime>());
        await _api.StartAsync(cancellation);
    }

    private async Task StopAsync()
    {
        // A running broker closes the socket itself. Without one, the API must not wait for responses.
        if (_broker is null)
            _listener.Dispose();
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
