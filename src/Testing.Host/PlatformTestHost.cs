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
using Platform.Cluster.Configuration;

namespace Platform.Testing.Host;

/// <summary>A broker, a schema registry and a REST proxy in this process, on free loopback ports. Each host is a separate, empty cluster.</summary>
public sealed class PlatformTestHost : IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly DataDirectory _data = new();
    private readonly RegistryFailures _registryFailures = new();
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
    /// <exception cref="ArgumentException">A broker config is invalid or unknown, cannot work in the host, or is set by the host itself.</exception>
    /// <exception cref="TimeoutException">The servers did not start within 60 seconds.</exception>
    public static async Task<PlatformTestHost> StartAsync(PlatformTestHostOptions? options = null, CancellationToken cancellation = default)
    {
        options ??= new();
        ArgumentNullException.ThrowIfNull(options.BrokerConfigs);
        var host = new PlatformTestHost();
        try
        {
            // The servers must not run on the test framework's synchronization context.
            await Task.Run(() => host.StartInTimeAsync(options, cancellation), cancellation).ConfigureAwait(false);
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

    private async Task StartInTimeAsync(PlatformTestHostOptions options, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(StartTimeout);
        try
        {
            await StartServersAsync(options, limit.Token);
        }
        catch (ConfigException error)
        {
            throw new ArgumentException(error.Message, error);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            var cause = _registryFailures.Last;
            throw new TimeoutException($"The {(_broker is null ? "broker" : "schema registry")} did not start within {StartTimeout.TotalSeconds} s. "
                + (cause?.Message ?? $"Set {nameof(options.LoggerFactory)} to see its log."), cause);
        }
    }

    private async Task StartServersAsync(PlatformTestHostOptions options, CancellationToken cancellation)
    {
        var loggers = new SafeLoggerFactory(options.LoggerFactory ?? NullLoggerFactory.Instance);
        // The servers start at the same time. The API's connections wait in the backlog until the broker accepts them, without a retry backoff.
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        var bootstrapServers = _listener.LocalEndPoint!.ToString()!;
        await Task.WhenAll(
            Task.Run(() => StartBrokerAsync(options.BrokerConfigs, loggers, cancellation), cancellation),
            Task.Run(() => StartApiAsync(bootstrapServers, loggers, cancellation), cancellation));
        var ready = ApiHost.WhenReadyAsync(_api!, cancellation);
        if (await Task.WhenAny(ready, _registryFailures.Rejected) != ready)
            throw _registryFailures.Explain();
        await ready;
        _addresses = _api!.Addresses();
    }

    private async Task StartBrokerAsync(IReadOnlyDictionary<string, string> configs, ILoggerFactory loggers, CancellationToken cancellation)
    {
        var config = TestBrokerConfig.Create(_data.Path, configs);
        _broker = await BrokerHost.StartAsync(config, new BrokerHostOptions { LoggerFactory = loggers, ClientSocket = _listener }, cancellation);
        _registryFailures.OnBrokerStarted();
    }

    private async Task StartApiAsync(string bootstrapServers, ILoggerProvider loggers, CancellationToken cancellation)
    {
        var http = new ApiOptions
        {
            BootstrapServers = bootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
            ConfigureLogging = logging => logging.AddProvider(loggers),
            IsEmbedded = true,
            OnSchemasTopicError = _registryFailures.Add,
        };
        _api = ApiHost.Build(http, services => services.AddSingleton<IHostLifetime, EmbeddedLifetime>());
        await _api.StartAsync(cancellation);
    }

    private async Task StopAsync()
    {
        using var data = _data;
        // A running broker closes the socket itself. Without one, the API must not wait for responses.
        if (_broker is null)
            _listener.Dispose();
        if (_api is not null)
        {
            using var limit = new CancellationTokenSource(StopTimeout);
            // The host rethrows the logged error of a background service, and the broker must stop anyway.
            await Client.Background.WhenEnded(_api.StopAsync(limit.Token));
            await _api.DisposeAsync();
        }
        if (_broker is not null)
            await _broker.DisposeAsync();
    }

    // Replaces the console lifetime, which would intercept the test process's Ctrl-C and SIGTERM.
    private sealed class EmbeddedLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
