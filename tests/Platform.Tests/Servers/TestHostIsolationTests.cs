using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Testing.Host;

namespace Platform.Tests.Servers;

/// <summary>The test host next to the configuration, the loggers and the exit of the application under test.</summary>
[Trait("Suite", "Slow")]
public sealed class TestHostIsolationTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("platform-application-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact, Requires(Need.Unix)]
    public async Task A_host_ignores_the_configuration_of_the_application_and_deletes_its_data_at_exit()
    {
        // A host that read either Kestrel endpoint could not bind it.
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var url = $"http://{taken.LocalEndpoint}";
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "appsettings.json"),
            $$"""{ "AllowedHosts": "myapp.test", "Kestrel": { "Endpoints": { "A": { "Url": "{{url}}" } } } }""");
        var application = new TestCommand(Tools.Dotnet, typeof(TestHostProcess).Assembly.Location, _folder.FullName)
        {
            Variables = [$"TMPDIR={_folder}", $"Kestrel__Endpoints__B__Url={url}", "ASPNETCORE_AllowedHosts=myapp.test"],
        };

        Assert.Equal(new CommandResult(0, "[]\n1\n", ""), await application.RunAsync());
        Assert.Empty(_folder.GetDirectories("platform-test-host-*"));
    }

    [Fact]
    public async Task A_logger_that_throws_does_not_affect_the_servers()
    {
        using var loggers = new ThrowingLoggers();
        await using var host = await PlatformTestHost.StartAsync(new PlatformTestHostOptions { LoggerFactory = loggers });
        using var http = new HttpClient();

        // The first registration loads a group coordinator, which logs on a pool thread.
        using var response = await http.PostAsync(new Uri(host.SchemaRegistryUrl, "/subjects/orders-value/versions"),
            new StringContent("""{"schema": "\"string\""}""", Encoding.UTF8, "application/json"));

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.True(loggers.WasCalled);
    }

    [Fact]
    public async Task A_host_whose_directory_was_deleted_is_disposed_without_an_error()
    {
        var host = await PlatformTestHost.StartAsync();
        await using (var admin = new AdminClient(new ClientOptions { BootstrapServers = host.BootstrapServers }))
        {
            var configs = await admin.DescribeConfigsAsync([ConfigResource.Broker(1)]);
            Directory.GetParent(configs[0].Entries.Single(entry => entry.Name == "log.dirs").Value!)!.Delete(recursive: true);
        }

        Assert.Null(await Record.ExceptionAsync(() => host.DisposeAsync().AsTask()));
    }

    private sealed class ThrowingLoggers : ILoggerFactory, ILogger
    {
        public bool WasCalled { get; private set; }

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable BeginScope<TState>(TState state)
            where TState : notnull => throw Failure();

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw Failure();

        public void AddProvider(ILoggerProvider provider) => throw Failure();

        public void Dispose()
        {
        }

        private InvalidOperationException Failure()
        {
            WasCalled = true;
            return new InvalidOperationException("There is no currently active test.");
        }
    }
}
