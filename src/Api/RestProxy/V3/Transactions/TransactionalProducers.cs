using System.Collections.Concurrent;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.V3.Transactions;

/// <summary>Producers for transactions: each serves one request at a time, and is kept for the next. Each has a
/// transactional id of its own, which no other process has, so that proxies never fence each other.</summary>
internal sealed class TransactionalProducers(ApiOptions options) : IAsyncDisposable
{
    /// <summary>Transactions at a time; more wait.</summary>
    public const int MaxTransactions = 16;

    /// <summary>How long a transaction whose proxy died holds back readers of committed records.</summary>
    public const int TransactionTimeoutMs = 30_000;

    private readonly SemaphoreSlim _places = new(MaxTransactions);
    private readonly ConcurrentStack<(string Id, KafkaProducer? Producer)> _idle = new();
    private readonly string _prefix = $"platform-api-{Guid.NewGuid():N}";
    private int _lastNumber;

    /// <summary>Waits for a producer that no other request has.</summary>
    public async Task<Lease> LeaseAsync(CancellationToken cancellation)
    {
        await _places.WaitAsync(cancellation);
        if (!_idle.TryPop(out var idle))
            idle.Id = string.Create(CultureInfo.InvariantCulture, $"{_prefix}-{Interlocked.Increment(ref _lastNumber)}");
        var lease = new Lease(this, idle.Id, idle.Producer ?? Create(idle.Id));
        try
        {
            // This also ends whatever a failed producer with the same id has left open.
            if (idle.Producer is null)
                await lease.Producer.InitTransactionsAsync(cancellation);
            return lease;
        }
        catch
        {
            lease.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        while (_idle.TryPop(out var idle))
        {
            if (idle.Producer is { } producer)
                await CloseAsync(producer);
        }
        _places.Dispose();
    }

    private static Task CloseAsync(KafkaProducer producer) =>
        producer.CloseAsync(TimeSpan.FromMilliseconds(RecordProducer.MaxWaitMs)).AsTask();

    private KafkaProducer Create(string id) => new(RecordProducer.OptionsOf(options) with
    {
        ClientId = "platform-api-transactions",
        TransactionalId = id,
        TransactionTimeoutMs = TransactionTimeoutMs,
        Acks = Acks.All,
        EnableIdempotence = true,
        MaxInFlightRequestsPerConnection = new ProducerOptions().MaxInFlightRequestsPerConnection,
    });

    /// <summary>The use of one producer. Disposing it returns the producer.</summary>
    internal sealed class Lease(TransactionalProducers owner, string id, KafkaProducer producer) : IDisposable
    {
        public KafkaProducer Producer => producer;

        /// <summary>Set after a successful transaction. Otherwise the producer is closed.</summary>
        public bool IsReusable { get; set; }

        /// <summary>Whether a later producer may have the same transactional id.</summary>
        public bool MayReuseId { get; set; } = true;

        /// <summary>The plan of the open transaction. Initializing its id again would erase the outcome that a retry asks for.</summary>
        public TransactionPlan Plan(byte[] response)
        {
            MayReuseId = false;
            return new TransactionPlan(producer.OpenTransaction, response);
        }

        public void Dispose()
        {
            if (!IsReusable)
                _ = CloseAsync(producer);
            if (MayReuseId)
                owner._idle.Push((id, IsReusable ? producer : null));
            owner._places.Release();
        }
    }
}
