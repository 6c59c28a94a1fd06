using System.Text;
using System.Text.Json;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Connectors.Http;

/// <summary>Writes the server's responses to the topics of Confluent's Connect Reporter. It is off unless a <c>reporter.*</c> config is set.</summary>
internal sealed class ResponseReporter(PluginContext context) : IAsyncDisposable
{
    public const string Prefix = "reporter.";

    private const string ConnectorVariable = "${connector}";
    private const int MaxValueBytes = 100_000;
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private static readonly ConfigKey<string?> Servers =
        ConfigKey.OptionalString($"{Prefix}bootstrap.servers", "The cluster of the reporter's topics. The default is the worker's cluster.");

    private static readonly TopicKeys Results = new("result", "success", "accepted");
    private static readonly TopicKeys Errors = new("error", "error", "rejected");

    private readonly Dictionary<TopicKeys, string> _topics = [];
    private KafkaProducer? _producer;
    private KafkaException? _failure;

    public static IReadOnlyList<ConfigKey> ConfigKeys => [Servers, .. Results.All, .. Errors.All];

    /// <summary>Creates the topics.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        var config = context.Config;
        foreach (var keys in (TopicKeys[])[Results, Errors])
        {
            if ((config.IsSet(Servers) || config.IsSet(keys.Name)) && config.Get(keys.Name) is { Length: > 0 } name)
                _topics[keys] = name.Replace(ConnectorVariable, context.ConnectorName, StringComparison.Ordinal);
        }
        if (_topics.Count == 0)
            return;
        await CreateTopicsAsync(cancellation);
        _producer = new KafkaProducer(OptionsOf("producer", ClientConfigs.Producer) ?? ProducerOptions.From(context.Kafka));
    }

    public async ValueTask ReportAsync(SinkRecord record, HttpResult result, bool isAccepted, CancellationToken cancellation)
    {
        var keys = isAccepted ? Results : Errors;
        if (_producer is null || !_topics.TryGetValue(keys, out var topic))
            return;
        var value = result.Body.AsMemory(0, Math.Min(result.Body.Length, MaxValueBytes));
        if (context.Config.Get(keys.Format) == "json")
            value = Encoding.UTF8.GetBytes($"\"{JsonEncodedText.Encode(Encoding.UTF8.GetString(value.Span))}\"");
        (string Name, string Text)[] headers =
        [
            ("input_record_topic", record.Origin.Topic),
            ("input_record_partition", $"{record.Origin.Partition}"),
            ("input_record_offset", $"{record.Offset}"),
            ("input_record_timestamp", $"{record.Timestamp}"),
            ("status_code", $"{result.Status}"),
        ];
        var report = new ProducerRecord(topic, value)
        {
            Headers = Array.ConvertAll(headers, header => new RecordHeader(header.Name, Encoding.UTF8.GetBytes(header.Text))),
        };
        await _producer.PostAsync(report, OnDelivery, this, cancellation);
    }

    /// <exception cref="ConnectException">A report was lost, so its record must not be committed.</exception>
    public async Task FlushAsync(CancellationToken cancellation)
    {
        if (_producer is null)
            return;
        await _producer.FlushAsync(cancellation);
        if (Volatile.Read(ref _failure) is { } failure)
            throw new ConnectException($"Failed to write a response to the reporter's topic: {failure.Message}", failure);
    }

    public ValueTask DisposeAsync() => _producer?.CloseAsync(CloseTimeout) ?? ValueTask.CompletedTask;

    private static void OnDelivery(in RecordMetadata metadata, KafkaException? error, object? reporter) =>
        Interlocked.CompareExchange(ref ((ResponseReporter)reporter!)._failure, error, null);

    private async Task CreateTopicsAsync(CancellationToken cancellation)
    {
        await using var admin = new AdminClient(OptionsOf("admin", ClientConfigs.Admin) ?? context.Kafka);
        try
        {
            foreach (var (keys, name) in _topics)
            {
                if ((await admin.DescribeTopicsAsync([name], cancellation))[0].Error == ErrorCode.None)
                    continue;
                var topic = new NewTopic(name, context.Config.Get(keys.Partitions), (short)context.Config.Get(keys.ReplicationFactor));
                var result = (await admin.CreateTopicsAsync([topic], cancellation: cancellation))[0];
                if (result.Error != ErrorCode.TopicAlreadyExists && result.Exception is { } error)
                    throw error;
            }
        }
        catch (KafkaException error)
        {
            var message = $"Failed to create the reporter's topics: {error.Message}";
            throw error.IsRetriable ? new RetriableException(message, error) : new ConnectException(message, error);
        }
    }

    /// <summary>Returns null for the worker's own cluster.</summary>
    private T? OptionsOf<T>(string role, Func<Config, Action<string>, T> read) where T : ClientOptions
    {
        if (context.Config.Get(Servers) is not { } servers)
            return null;
        var properties = new Config(("bootstrap.servers", servers)).With(context.Config.WithPrefix($"{Prefix}{role}.").Values);
        return read(properties, name => context.Logger.LogWarning("The config {Name} has no effect", $"{Prefix}{role}.{name}"));
    }

    private sealed class TopicKeys(string kind, string suffix, string outcome)
    {
        public ConfigKey<string> Name { get; } = ConfigKey.String($"{Prefix}{kind}.topic.name",
            $"The topic for the responses to {outcome} records. An empty name disables it.", $"{ConnectorVariable}-{suffix}");

        public ConfigKey<int> Partitions { get; } =
            ConfigKey.Int32($"{Prefix}{kind}.topic.partitions", "The number of partitions of a new topic.", 1, min: 1).WithImportance(Importance.Low);

        public ConfigKey<int> ReplicationFactor { get; } = ConfigKey.Int32($"{Prefix}{kind}.topic.replication.factor",
            "The replication factor of a new topic. -1 is the brokers' default.", -1, -1, short.MaxValue).WithImportance(Importance.Low);

        public ConfigKey<string> Format { get; } = ConfigKey.Choice($"{Prefix}{kind}.topic.value.format",
            "Whether the response body is written as a JSON string or unchanged.", "json", "json", "string").WithImportance(Importance.Low);

        public ConfigKey[] All => [Name, Partitions, ReplicationFactor, Format];
    }
}
