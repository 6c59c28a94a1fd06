using Platform.Client.Metadata;
using Platform.Client.Producing;

namespace Platform.Api.Kafka;

/// <summary>The one Kafka producer that all requests of a caller share, so that their records share batches.</summary>
internal sealed class RecordProducer : IRecordSender, IAsyncDisposable
{
    /// <summary>The service key of the producer for the proxy's own topics.</summary>
    public const string ForState = "state";

    /// <summary>How long a request waits for a topic to appear, or for buffer memory, before it is refused.</summary>
    public const int MaxWaitMs = 3_000;

    /// <summary>How long a record may take before its sender gets an error.</summary>
    public const int DeliveryTimeoutMs = 30_000;

    private const int InFlightLingerMs = 2;
    private const int LeastBufferMemory = 32 * 1024 * 1024;
    private const long LargestRecordsAtOnce = 3;

    private readonly KafkaProducer _producer;

    public RecordProducer(ApiOptions options)
    {
        Options = OptionsOf(options);
        _producer = new KafkaProducer(Options);
    }

    public ProducerOptions Options { get; }

    /// <summary>Configs such as producer.acks=0 and the limits of requests must not apply to the proxy's own state.</summary>
    public static RecordProducer CreateForState(ApiOptions options) => new(options with
    {
        ClientConfigs = ClientConfigs.None,
        MaxBodyBytes = ApiOptions.DefaultMaxBodyBytes,
        BodiesFollowTopics = true,
    });

    public static ProducerOptions OptionsOf(ApiOptions options) => options.ClientConfigs.ApplyTo(
        ProducerOptions.From(options.Client) with
        {
            ClientId = "platform-api-producer",
            // Batches form while earlier ones are in flight; waiting longer would only delay a lone request.
            LingerMs = 0,
            InFlightLingerMs = InFlightLingerMs,
            MaxBlockMs = MaxWaitMs,
            // A record is never larger than the body that brings it. What a topic takes, its brokers decide.
            MaxRequestSize = LargestRecord(options),
            BufferMemory = BufferMemoryFor(options),
            RequestTimeoutMs = ClusterGateway.OperationTimeoutMs,
            DeliveryTimeoutMs = DeliveryTimeoutMs,
        });

    /// <exception cref="FormatException">The producer.* configs contradict each other or the proxy's defaults.</exception>
    public static void Validate(ApiOptions options)
    {
        try
        {
            OptionsOf(options).Validate();
        }
        catch (ArgumentException error)
        {
            throw new FormatException($"producer.{error.Message}", error);
        }
    }

    /// <summary>The topic; one that does not exist may be created by the broker, as for every producer.</summary>
    /// <param name="topic">Its name.</param>
    /// <param name="partition">A partition that is wanted. When it is not known, the cluster is asked whether it was added;
    /// the topic may lack it nevertheless.</param>
    /// <param name="cancellation">Gives up waiting.</param>
    /// <exception cref="Client.KafkaException">There is no such topic.</exception>
    public ValueTask<TopicMetadata> TopicAsync(string topic, int partition, CancellationToken cancellation) =>
        _producer.Cluster.Metadata.Topics.TryGetValue(topic, out var known)
            && known.Error == ErrorCode.None && known.Partition(partition) is not null
            ? ValueTask.FromResult(known) : _producer.TopicAsync(topic, cancellation);

    /// <summary>Whether the cached metadata has the topic.</summary>
    public bool Knows(string topic) => _producer.Cluster.Metadata.Topics.GetValueOrDefault(topic)?.Error == ErrorCode.None;

    /// <summary>For records that bypass this producer, which refreshes its metadata only while it sends.</summary>
    /// <returns>Metadata within metadata.max.age.ms, or <paramref name="known"/> if the topic is gone.</returns>
    public async ValueTask<TopicMetadata> RefreshTopicAsync(TopicMetadata known, bool force)
    {
        var metadata = force
            ? await _producer.Cluster.RefreshMetadataAsync([known.Name], CancellationToken.None)
            : await _producer.Cluster.GetMetadataAsync([known.Name], CancellationToken.None);
        return metadata.Topics.GetValueOrDefault(known.Name) is { Partitions.Count: > 0 } current ? current : known;
    }

    /// <summary>Sends a record; completes when all in-sync replicas hold it.</summary>
    public ValueTask<RecordMetadata> SendAsync(in ProducerRecord record, CancellationToken cancellation) =>
        _producer.SendAsync(record, cancellation);

    /// <summary>As above; <paramref name="accepted"/> completes when the record's bytes may be reused.</summary>
    public ValueTask<RecordMetadata> SendAsync(
        in ProducerRecord record, out Task accepted, CancellationToken cancellation) =>
        _producer.SendAsync(record, out accepted, cancellation);

    void IRecordSender.CountRejected()
    {
        // Only a retry with a key must send the same records.
    }

    Task IRecordSender.FlushAsync() => Task.CompletedTask;

    /// <summary>Memory for records that are under way.</summary>
    private static long BufferMemoryFor(ApiOptions options) =>
        Math.Max(Math.Max(LeastBufferMemory, LargestRecord(options)), LargestRecordsAtOnce * options.MaxBodyBytes);

    private static int LargestRecord(ApiOptions options) =>
        options.BodiesFollowTopics ? Math.Max(options.MaxBodyBytes, TopicBodyLimits.MaxRecordBytes) : options.MaxBodyBytes;

    public ValueTask DisposeAsync() => _producer.CloseAsync(TimeSpan.FromMilliseconds(MaxWaitMs));
}
