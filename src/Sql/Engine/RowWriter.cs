using Platform.Client.Producing;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;

namespace Platform.Sql.Engine;

/// <summary>Inserts rows into a stream or table. It produces as the caller, so the caller's ACLs apply.</summary>
internal sealed class RowWriter(SqlEngine engine, SqlSession session) : IAsyncDisposable
{
    private readonly Dictionary<SourceDefinition, RowInserter> _inserters = new(ReferenceEqualityComparer.Instance);
    private KafkaProducer? _producer;

    public async Task InsertAsync(SourceDefinition target, InsertValues insert, CancellationToken cancellation) =>
        await SendAsync(await (await InserterOfAsync(target, cancellation)).RecordOfAsync(insert, cancellation), cancellation);

    /// <summary>Returns when the row is queued. The inner task completes when the broker has acknowledged it.</summary>
    public async Task<Task> InsertAsync(SourceDefinition target, JsonElement row, CancellationToken cancellation) =>
        SendAsync(await (await InserterOfAsync(target, cancellation)).RecordOfAsync(row, cancellation), cancellation);

    // The check comes first, because serializing a row can register a schema with the server's credentials.
    public async Task<RowInserter> InserterOfAsync(SourceDefinition target, CancellationToken cancellation)
    {
        if (_inserters.TryGetValue(target, out var known))
            return known;
        await session.Caller.RequireAsync(Protocol.AclOperation.Write, [target.Topic], cancellation);
        return _inserters[target] = new RowInserter(target, session.Settings, engine.Services.Registry);
    }

    public ValueTask DisposeAsync() => _producer?.DisposeAsync() ?? default;

    private async Task SendAsync(InsertedRecord record, CancellationToken cancellation)
    {
        _producer ??= new KafkaProducer(ProducerOptions.From(session.Caller.Client) with { LingerMs = 0, MaxBlockMs = 15_000, DeliveryTimeoutMs = 30_000 });
        await _producer.SendAsync(new ProducerRecord(record.Topic, record.Value, record.Key) { Timestamp = record.Timestamp }, cancellation);
    }
}
