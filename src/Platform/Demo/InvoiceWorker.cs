using Platform.Api.Queues;
using Platform.Client.Network;

namespace Platform.Demo;

/// <summary>The worker of the demo's HTTP queue. It retries some orders and rejects a few.</summary>
/// <param name="proxy">The <c>rest.proxy.*</c> client properties.</param>
internal sealed class InvoiceWorker(IReadOnlyDictionary<string, string> proxy)
{
    public const string Queue = "demo-invoices";

    // At ten orders per second, this gives a retry every five seconds and a dead letter every minute.
    private const int DeliveriesPerRetry = 50;
    private const int DeliveriesPerRejection = 600;

    private static readonly ReceiveRequest Batch = new(MaxRecords: 100, WaitMs: 1_000);

    // Long enough for the dashboard to show messages in flight.
    private static readonly TimeSpan BatchDuration = TimeSpan.FromMilliseconds(500);

    // Failures depend on this count instead of the order, so that a retry or a redrive usually succeeds.
    private long _deliveries;

    /// <exception cref="IOException">A request has failed.</exception>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var connection = new ServiceConnection(QueueClient.Service, proxy);
        var client = new QueueClient(connection);
        // An existing queue keeps the configs that a user has changed.
        if (!await client.ExistsAsync(Queue, stopping))
            await client.PutAsync(Queue, new PutQueueRequest(ShopClients.Orders, RetryBackoffMs: 5_000), stopping);
        while (true)
        {
            var messages = await client.ReceiveAsync(Queue, Batch, stopping);
            await Task.Delay(BatchDuration, stopping);
            await FinishAsync(client, messages, stopping);
        }
    }

    private async Task FinishAsync(
        QueueClient client, IReadOnlyList<ReceivedMessage> messages, CancellationToken stopping)
    {
        var handled = new List<string>();
        foreach (var receipt in messages.Select(static message => message.Receipt))
        {
            var delivery = _deliveries++;
            if (delivery % DeliveriesPerRejection == 0)
                await client.RejectAsync(Queue, new([receipt], "The customer has no billing address."), stopping);
            else if (delivery % DeliveriesPerRetry == 0)
                await client.RetryAsync(Queue, new([receipt], Error: "The tax service timed out."), stopping);
            else
                handled.Add(receipt);
        }
        if (handled.Count > 0)
            await client.AcknowledgeAsync(Queue, new AcknowledgeRequest(handled), stopping);
    }
}
