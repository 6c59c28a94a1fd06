using System.Text;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Connect.Configuration;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;
using Platform.Protocol.Records;

namespace Platform.Connect.Tasks;

/// <summary>Writes the bad records of a sink task to its dead-letter topic.</summary>
internal sealed class DeadLetterQueue(ConnectorSetup setup, string topic) : IAsyncDisposable
{
    private const string HeaderPrefix = "__connect.errors.";
    private const int MaxHeaderLength = 8_000;

    private readonly bool _addsHeaders = setup.Config.Get(SinkKeys.DeadLetterHeaders);
    private KafkaProducer? _producer;
    private volatile KafkaException? _failure;

    /// <summary>Creates the topic. Returns null if the connector has none.</summary>
    public static async Task<DeadLetterQueue?> OpenAsync(ConnectorSetup setup, CancellationToken cancellation)
    {
        if (setup.Config.Get(SinkKeys.DeadLetterTopic) is not { Length: > 0 } topic)
            return null;
        await using var admin = new AdminClient(setup.Context.Kafka);
        if (!await Topics.ExistsAsync(admin, topic, cancellation))
        {
            var replicationFactor = await Topics.ReplicationFactorAsync(admin, setup.Config, SinkKeys.DeadLetterReplicationFactor, cancellation);
            await Topics.CreateAsync(admin, new NewTopic(topic, 1, replicationFactor), cancellation);
        }
        return new DeadLetterQueue(setup, topic);
    }

    /// <summary>Sends a record with its original key, value, headers and timestamp. <see cref="FlushAsync"/> waits for the delivery.</summary>
    public async ValueTask SendAsync(ProducerRecord original, TopicPartition origin, long offset, Stage stage, Exception error, CancellationToken cancellation)
    {
        var record = original with { Topic = topic, Partition = null };
        if (_addsHeaders)
            record = record with { Headers = (RecordHeader[])[.. original.Headers.Span, .. ContextHeaders(origin, offset, stage, error)] };
        _producer ??= new KafkaProducer(setup.Clients.Producer(setup.Item, "dlq-producer") with { TransactionalId = null });
        try
        {
            await _producer.PostAsync(record, (in _, failure, _) => _failure ??= failure, cancellation: cancellation);
        }
        catch (KafkaException failure)
        {
            throw Explain(failure);
        }
    }

    /// <summary>Must succeed before the offsets of the records are committed.</summary>
    public async Task FlushAsync(CancellationToken cancellation)
    {
        if (_producer is not null)
            await _producer.FlushAsync(cancellation);
        if (_failure is { } failure)
            throw Explain(failure);
    }

    public ValueTask DisposeAsync() => _producer?.CloseAsync(TimeSpan.Zero) ?? ValueTask.CompletedTask;

    // Tools filter dead letters by the Java names of Connect's exceptions.
    private static string ClassOf(Exception error) =>
        error is ConnectException ? $"org.apache.kafka.connect.errors.{error.GetType().Name}" : error.GetType().FullName!;

    private Exception Explain(KafkaException failure)
    {
        if (failure.IsDenied())
            return AccessDenial.Explain(failure, _producer!.Cluster.Options, $"Write on the topic '{topic}'");
        return failure.IsRetriable
            ? failure
            : new ConnectException($"A record cannot be written to the dead-letter topic '{topic}': {failure.Message}", failure);
    }

    private IEnumerable<RecordHeader> ContextHeaders(TopicPartition origin, long offset, Stage stage, Exception error)
    {
        (string Name, string Value)[] context =
        [
            ("topic", origin.Topic),
            ("partition", $"{origin.Partition}"),
            ("offset", $"{offset}"),
            ("connector.name", setup.Item.Connector),
            ("task.id", $"{setup.Item.Task}"),
            ("stage", stage.Name),
            ("class.name", stage.ClassName),
            ("exception.class.name", ClassOf(error)),
            ("exception.message", setup.Secrets.Apply(error.Message)),
            ("exception.stacktrace", setup.Secrets.Apply(error.ToString())),
        ];
        return context.Select(header =>
            new RecordHeader(HeaderPrefix + header.Name, Encoding.UTF8.GetBytes(header.Value[..Math.Min(header.Value.Length, MaxHeaderLength)])));
    }
}
