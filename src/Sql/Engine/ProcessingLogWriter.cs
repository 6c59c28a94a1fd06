using System.Text.Json.Nodes;
using System.Threading.Channels;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Operations.Services;
using Platform.Sql.Planning.Rows;
using Platform.Streams;

namespace Platform.Sql.Engine;

/// <summary>Writes the failures that queries survive to the processing log topic, in ksqlDB's format. It never slows a query down.</summary>
internal sealed class ProcessingLogWriter(SqlEngineOptions options, AdminClient admin, ILogger logger)
{
    /// <summary>Further entries are dropped while this many wait to be written.</summary>
    private const int MaxQueuedEntries = 10_000;
    private const int MaxMessageLength = 1_000;
    private const int MaxLoggedRecordBytes = 4_096;
    private const int DeserializationError = 0;
    private const int ProductionError = 2;

    private readonly Channel<byte[]> _entries =
        Channel.CreateBounded<byte[]>(new BoundedChannelOptions(MaxQueuedEntries) { FullMode = BoundedChannelFullMode.DropWrite });

    public void Write(string queryId, SkippedRecord record)
    {
        var value = options.LogsRecords && StoredSecrets.Hide(record.Value) is { } bytes
            ? bytes[..Math.Min(bytes.Length, MaxLoggedRecordBytes)]
            : (ReadOnlyMemory<byte>?)null;
        Write(queryId, "source", DeserializationError, "deserializationError", new JsonObject
        {
            ["errorMessage"] = Shorten(record.Reason),
            ["recordB64"] = value is null ? null : Convert.ToBase64String(value.Value.Span),
            ["cause"] = new JsonArray(),
            ["topic"] = record.TopicPartition.Topic,
            ["partition"] = record.TopicPartition.Partition,
            ["offset"] = record.Offset,
        });
    }

    /// <summary>Logs a result that its topic rejects, with the position of the input record.</summary>
    public void WriteRejected(string queryId, SkippedRecord cause) => Write(queryId, "sink", ProductionError, "productionError", new JsonObject
    {
        ["errorMessage"] = Shorten(cause.Reason),
        ["topic"] = cause.TopicPartition.Topic,
        ["partition"] = cause.TopicPartition.Partition,
        ["offset"] = cause.Offset,
    });

    public void Write(string queryId, ProcessingError error) => Write(
        queryId, error.Step, (int)error.Kind, error.Kind == ProcessingErrorKind.Evaluation ? "recordProcessingError" : "serializationError",
        new JsonObject { ["errorMessage"] = Shorten(error.Message), ["cause"] = new JsonArray() });

    public async Task RunAsync(CancellationToken stop)
    {
        var topic = ServiceNames.ProcessingLog(options.ServiceId);
        // The topic is created for the first entry, so a service without errors has none.
        while (await _entries.Reader.WaitToReadAsync(stop))
        {
            try
            {
                await new StateTopic(TopicKinds.ProcessingLog, admin, topic).CreateIfMissingAsync(stop);
                await using var producer = new KafkaProducer(ProducerOptions.From(options.Client) with { DeliveryTimeoutMs = 35_000 });
                await foreach (var entry in _entries.Reader.ReadAllAsync(stop))
                    await producer.PostAsync(new ProducerRecord(topic, entry), null, null, stop);
            }
            catch (KafkaException error)
            {
                logger.BackgroundFailure($"write the processing log {topic}", error.Message);
                await Task.Delay(TimeSpan.FromMinutes(1), options.Time, stop);
            }
        }
    }

    public static string Shorten(string message) => message.Length <= MaxMessageLength ? message : message[..MaxMessageLength];

    private void Write(string queryId, string step, int type, string field, JsonObject details) => _entries.Writer.TryWrite(JsonSerializer.SerializeToUtf8Bytes(
        new JsonObject
        {
            ["logger"] = $"processing.{queryId}.{step}",
            ["level"] = "ERROR",
            ["time"] = options.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            ["message"] = new JsonObject { ["type"] = type, [field] = details },
        }));
}
