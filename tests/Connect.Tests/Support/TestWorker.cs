using Microsoft.Extensions.Logging.Abstractions;
using Platform.Connect.Server;
using Platform.Hosting;

namespace Platform.Connect.Tests.Support;

/// <summary>A worker in this process.</summary>
internal sealed class TestWorker(ConnectServer server) : WorkerApi
{
    private bool _isDisposed;

    public ConnectServer Server => server;

    public string Id => server.Worker.Id;

    public static async Task<TestWorker> StartAsync(Config config)
    {
        var server = await ConnectSettings.Parse(config.Values, variables: []).StartAsync(NullLoggerFactory.Instance, isEmbedded: false, default);
        var worker = new TestWorker(server) { Http = { BaseAddress = server.Addresses[0] } };
        try
        {
            await server.Worker.Started;
            return worker;
        }
        catch
        {
            await worker.DisposeAsync();
            throw;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        Http.Dispose();
        await server.DisposeAsync();
    }
}
