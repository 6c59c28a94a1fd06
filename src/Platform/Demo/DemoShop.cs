using Platform.Client;
using Platform.Client.Serialization;
using Platform.Serialization.Registry;

namespace Platform.Demo;

/// <summary>Creates the topics of the demo shop, and keeps its clients running until it is disposed.</summary>
internal sealed partial class DemoShop(ShopClients clients, ShopQueries queries, InvoiceWorker invoices, ILogger logger)
    : IAsyncDisposable
{
    private static readonly TimeSpan RestartBackoff = TimeSpan.FromSeconds(5);

    // A demo that is left running must not fill the disk.
    private static readonly Dictionary<string, string?> TopicConfigs = new()
    {
        ["retention.ms"] = $"{TimeSpan.FromHours(6).TotalMilliseconds}",
        ["segment.ms"] = $"{TimeSpan.FromHours(1).TotalMilliseconds}",
    };

    private readonly CancellationTokenSource _stopping = new();
    private readonly Lock _lock = new();
    private Task? _running;

    /// <summary>Returns when the topics exist. Further calls start no further clients.</summary>
    /// <exception cref="KafkaException">A topic could not be created.</exception>
    public async Task StartAsync(CancellationToken cancellation)
    {
        await CreateTopicsAsync(cancellation);
        lock (_lock)
            _running ??= Task.Run(RunClientsAsync, CancellationToken.None);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        if (_running is not null)
            await _running;
        _stopping.Dispose();
    }

    private async Task CreateTopicsAsync(CancellationToken cancellation)
    {
        NewTopic[] topics = [new(ShopClients.Orders, 6), new(ShopClients.Payments, 3), new(ShopClients.PageViews, 3), new(ShopClients.Emails, 1)];
        await using var admin = clients.CreateAdmin();
        var results = await admin.CreateTopicsAsync(topics.Select(static topic => topic with { Configs = TopicConfigs }), cancellation: cancellation);
        results.Where(static result => result.Error != ErrorCode.TopicAlreadyExists).ToList().ThrowIfAnyFailed();
    }

    private Task RunClientsAsync() => Task.WhenAll(
        KeepRunningAsync(clients.ProduceAsync),
        KeepRunningAsync(queries.CreateAsync),
        KeepRunningAsync(invoices.RunAsync),
        KeepRunningAsync(clients.AnalyzeAsync),
        KeepRunningAsync(stopping => clients.FulfillAsync(1, stopping)),
        KeepRunningAsync(stopping => clients.FulfillAsync(2, stopping)),
        KeepRunningAsync(stopping => clients.SendEmailsAsync(1, stopping)),
        KeepRunningAsync(stopping => clients.SendEmailsAsync(2, stopping)));

    // Users are invited to delete topics and change schemas, which makes a client fail.
    private async Task KeepRunningAsync(Func<CancellationToken, Task> client)
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await client(_stopping.Token);
                return;
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception error) when (error is KafkaException or SerializationException or RegistryException or IOException)
            {
                LogClientFailed(logger, error.Message);
                await Task.WhenAny(Task.Delay(RestartBackoff, _stopping.Token));
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A client of the demo failed and will be restarted: {Reason}")]
    private static partial void LogClientFailed(ILogger logger, string reason);
}
