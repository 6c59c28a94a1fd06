using System.Collections.Concurrent;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Network;

namespace Platform.Api.RestProxy.Reading;

/// <summary>
/// A caller's connections for the fetches of pages. Each carries one fetch at a time, because a broker responds in
/// order, and a fetch can wait for records.
/// </summary>
internal sealed class FetchConnections(ClusterGateway gateway) : IDisposable
{
    private const int MaxIdlePerBroker = 64;

    /// <summary>Each response can hold a large batch, so this number bounds the memory of many readers.</summary>
    private const int MaxBacklogFetchesPerBroker = 16;

    private static readonly TimeSpan MaxQueueTime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<int, SemaphoreSlim> _backlogFetches = new();
    private readonly ConcurrentDictionary<BrokerEndpoint, ConcurrentStack<ConnectionSlot>> _idle = new();
    private readonly CancellationTokenSource _closing = new();

    /// <summary>Fetches records that exist. Such fetches queue up, because none of them waits in the broker.</summary>
    public async Task<BatchResponse> FetchBacklogAsync(
        int broker, BatchReader reader, IReadOnlyList<FetchPosition> positions)
    {
        var permits = _backlogFetches.GetOrAdd(broker, static _ => new SemaphoreSlim(MaxBacklogFetchesPerBroker));
        if (!await permits.WaitAsync(MaxQueueTime, _closing.Token))
            throw new KafkaException(ErrorCode.RequestTimedOut, $"Earlier fetches from broker {broker} are in flight.");
        try
        {
            return await FetchAsync(broker, reader, positions);
        }
        finally
        {
            permits.Release();
        }
    }

    /// <summary>It cannot be canceled, because the connection is busy until the broker has responded.</summary>
    public async Task<BatchResponse> FetchAsync(int broker, BatchReader reader, IReadOnlyList<FetchPosition> positions)
    {
        var endpoint = (await gateway.Admin.Cluster.ConnectAsync(Destination.Node(broker))).Endpoint;
        var idle = _idle.GetOrAdd(endpoint, static _ => new());
        if (!idle.TryPop(out var slot))
            slot = new ConnectionSlot(endpoint, gateway.Consumer, _closing.Token);
        try
        {
            return await reader.FetchAsync(await slot.GetAsync(_closing.Token), positions, _closing.Token);
        }
        finally
        {
            idle.Push(slot);
            if (_closing.IsCancellationRequested || idle.Count > MaxIdlePerBroker)
                CloseOne(idle);
        }
    }

    public void Dispose()
    {
        _closing.Cancel();
        foreach (var idle in _idle.Values)
        {
            while (!idle.IsEmpty)
                CloseOne(idle);
        }
    }

    private static void CloseOne(ConcurrentStack<ConnectionSlot> idle)
    {
        if (idle.TryPop(out var slot))
            slot.Close();
    }
}
