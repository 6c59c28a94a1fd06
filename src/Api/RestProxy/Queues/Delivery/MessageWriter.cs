using System.Buffers;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.Serialization;
using Platform.Client.Consuming;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>Writes messages as the typed topic routes write records.</summary>
internal sealed class MessageWriter : IDisposable
{
    private readonly QueueDefinition _queue;
    private readonly SchemaSerializer _serializer;
    private readonly RecordWriter _records;

    /// <param name="output">Receives the JSON.</param>
    /// <param name="queue">The queue.</param>
    /// <param name="services">The caller's services, whose permissions apply to the schemas.</param>
    public MessageWriter(IBufferWriter<byte> output, QueueDefinition queue, IServiceProvider services)
    {
        _queue = queue;
        _serializer = services.GetRequiredService<SchemaSerializer>();
        var subjects = TopicSubjects.Of(_serializer, queue.Topic);
        var withoutSubject = queue.DetectsJson == true ? RecordFormat.TypedOrAuto : RecordFormat.TypedOrString;
        _records = new RecordWriter(output, _serializer, subjects.Keys, subjects.HasValue ? RecordFormat.Typed : withoutSubject);
    }

    public async ValueTask WriteAsync(ConsumeResult record, CancellationToken cancellation)
    {
        await _serializer.AuthorizeAsync(record, cancellation);
        _records.Write(WithoutSecrets(record));
    }

    public async ValueTask WriteAsync(DeliveredMessage delivered, CancellationToken cancellation)
    {
        await _serializer.AuthorizeAsync(delivered.Record, cancellation);
        var message = delivered.Message;
        var json = _records.Begin(WithoutSecrets(delivered.Record));
        json.WriteString("id"u8, delivered.IdIn(_queue));
        json.WriteNumber("attempt"u8, message.Attempts);
        if (message.State == MessageState.InFlight)
            json.WriteString("receipt"u8, new Receipt(_queue.Id, message.Id, message.DueMs).ToString());
        _records.End();
    }

    public void Dispose() => _records.Dispose();

    public static ConsumeResult WithoutSecrets(in ConsumeResult record) =>
        record with { Value = StoredSecrets.Hide(record.Value) };
}
