using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>The receivers of one caller. Each starts with a receive, and ends by itself.</summary>
internal sealed class QueueReceivers(
    QueueLog log, QueueMessages messages, DeletedBacklog deleted, ClusterGateway gateway) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<long, (QueueReceiver Receiver, Task Run)> _byQueueId = [];

    /// <summary>Waits for messages. A cancelled receive returns none, and uses up no attempt.</summary>
    public async Task<List<DeliveredMessage>> ReceiveAsync(
        QueueDefinition queue, PendingReceive receive, CancellationToken cancellation)
    {
        await using var registration = cancellation.Register(() => receive.TryComplete([]));
        Add(queue, receive);
        return await receive.Result;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        List<Task> runs;
        lock (_lock)
            runs = [.. _byQueueId.Values.Select(static one => one.Run)];
        await Task.WhenAll(runs);
    }

    private void Add(QueueDefinition queue, PendingReceive receive)
    {
        lock (_lock)
        {
            if (_byQueueId.TryGetValue(queue.Id, out var known) && known.Receiver.TryAdd(receive))
                return;
            foreach (var (id, _) in _byQueueId.Where(static one => one.Value.Run.IsCompleted).ToList())
                _byQueueId.Remove(id);
            var receiver = new QueueReceiver(queue, log, messages, deleted, gateway.Consumer);
            receiver.TryAdd(receive);
            // The receiver outlives this request, and must not continue its trace.
            using (ExecutionContext.SuppressFlow())
                _byQueueId[queue.Id] = (receiver, Task.Run(() => receiver.RunAsync(_stopping.Token)));
        }
    }
}
