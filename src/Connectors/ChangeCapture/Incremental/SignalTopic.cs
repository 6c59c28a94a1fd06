using System.Text;
using System.Threading.Channels;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Connectors.ChangeCapture.Incremental;

/// <summary>Reads the signal topic in the background, so that its outage does not delay change events.</summary>
internal sealed class SignalTopic : IAsyncDisposable
{
    private const int MaxWaitingSignals = 16;

    private readonly Channel<Entry> _signals = Channel.CreateBounded<Entry>(MaxWaitingSignals);
    private readonly CancellationTokenSource _stopping = new();
    private readonly CaptureSettings _settings;
    private readonly Dictionary<string, long> _offsets;
    private readonly ConsumerOptions _options;
    private readonly string _topic;
    private readonly TimeSpan _interval;
    private readonly Task _reading;

    public SignalTopic(CaptureSettings settings, Dictionary<string, long> offsets)
    {
        _settings = settings;
        _offsets = offsets;
        _options = OptionsOf(settings.Plugin);
        _topic = settings.Config.Get(SignalKeys.Topic) ?? $"{settings.Prefix}-signal";
        _interval = TimeSpan.FromMilliseconds(settings.Config.Get(SignalKeys.PollIntervalMs));
        _reading = Background.Run(settings.Plugin.Time, () => RunAsync(_stopping.Token));
    }

    /// <exception cref="ConfigException">A client config is invalid.</exception>
    public static ConsumerOptions OptionsOf(PluginContext plugin)
    {
        var options = ConsumerOptions.From(plugin.Kafka);
        var overrides = plugin.Config.WithPrefix(SignalKeys.ConsumerPrefix).Values;
        var servers = plugin.Config.Get(SignalKeys.Servers);
        try
        {
            // The worker's credentials must not go to a cluster that a connector names.
            if (servers is not null || overrides.Count > 0)
            {
                var properties = new Config(("bootstrap.servers", servers ?? options.BootstrapServers)).With(overrides);
                options = ClientConfigs.Consumer(properties,
                    name => plugin.Logger.LogWarning("{Config} has no effect", SignalKeys.ConsumerPrefix + name));
            }
        }
        catch (Exception error) when (error is FormatException or ArgumentException or IOException)
        {
            throw new ConfigException(SignalKeys.Servers.Name,
                $"Invalid {SignalKeys.ConsumerPrefix}* configuration: {error.Message}");
        }
        return options with
        {
            GroupId = overrides.GetValueOrDefault("group.id") ?? plugin.Config.Get(SignalKeys.Group),
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
        };
    }

    public Entry? Take() => _signals.Reader.TryRead(out var entry) ? entry : null;

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Background.WhenEnded(_reading);
        _stopping.Dispose();
    }

    private static string TextOf(ReadOnlyMemory<byte>? bytes) =>
        Encoding.UTF8.GetString(bytes.GetValueOrDefault().Span);

    private async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await FollowAsync(cancellation);
            }
            catch (Exception error) when (!cancellation.IsCancellationRequested)
            {
                _settings.Plugin.SetWarning(
                    nameof(SignalTopic), $"Reading the signal topic {_topic} failed and is retried: {error.Message}");
                await Task.Delay(_interval, _settings.Plugin.Time, cancellation);
            }
        }
    }

    /// <summary>Reads the topic until it is recreated or gets further partitions.</summary>
    private async Task FollowAsync(CancellationToken cancellation)
    {
        await using var consumer = new KafkaConsumer(_options);
        await using var admin = new AdminClient(consumer.Cluster);
        var names = await NamePartitionsAsync(admin, cancellation);
        TopicPartition[] partitions = [.. names.Select((_, index) => new TopicPartition(_topic, index))];
        consumer.Assign(partitions);
        // Without a seek, the consumer starts at the group's offset.
        foreach (var (partition, name) in partitions.Zip(names))
        {
            if (_offsets.TryGetValue(name, out var offset))
                consumer.Seek(partition, offset);
        }
        while (true)
        {
            var records = await consumer.PollAsync(_interval, cancellation);
            _settings.Plugin.SetWarning(nameof(SignalTopic), null);
            if (!(await NamePartitionsAsync(admin, cancellation)).SequenceEqual(names))
                return;
            foreach (var record in records)
            {
                var entry = new Entry(names[record.TopicPartition.Partition], record.Offset, TextOf(record.Value),
                    HasKey: record.Key is { Length: > 0 });
                _offsets[entry.Partition] = record.Offset + 1;
                // Another key belongs to another connector, but a missing key is a mistake.
                if (record.Value is not null && (!entry.HasKey || TextOf(record.Key) == _settings.Prefix))
                    await _signals.Writer.WriteAsync(entry, cancellation);
            }
        }
    }

    private async Task<List<string>> NamePartitionsAsync(AdminClient admin, CancellationToken cancellation)
    {
        var topic = (await admin.DescribeTopicsAsync([_topic], cancellation))[0];
        KafkaException.ThrowIfError(topic.Error, $"topic {_topic}");
        return [.. topic.Partitions.Select((_, index) => $"{topic.Id}-{index}")];
    }

    /// <summary>A signal. The name of its partition has the topic id, because a new topic has new offsets.</summary>
    internal sealed record Entry(string Partition, long Offset, string Json, bool HasKey);
}
