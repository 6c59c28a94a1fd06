using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Platform.Broker.Tests.Metadata;
using Platform.Client.Producing;
using Platform.Cluster.Configuration;
using Platform.Protocol.Records;
using Platform.Storage;
using Platform.Storage.Logs;

namespace Platform.Broker.Tests.Hosting;

/// <summary>Settings that are changed while the broker runs, and what follows from them.</summary>
public sealed class LiveSettingsTests : IAsyncLifetime
{
    private const string Topic = "live";
    private TestCluster _cluster = null!;
    private KafkaProducer _producer = null!;

    private UnifiedLog Log => _cluster.Running[1].Logs.Get(new TopicPartition(Topic, 0))!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(
            ["broker,controller"], new() { ["log.retention.check.interval.ms"] = "50" });
        _producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = _cluster.BootstrapServers,
            EnableIdempotence = false,
            LingerMs = 0,
        });
        await using var admin = _cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic(Topic, 1, 1)]);
        await SendAsync("first");
    }

    public async Task DisposeAsync()
    {
        await _producer.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Every_setting_of_a_log_reaches_it_while_it_is_open()
    {
        foreach (object[] row in LogConfigsTests.Settings)
        {
            // Needs remote storage and a word on what becomes of it: TieredLifecycleTests turn it on and off.
            if ((string)row[0] == TopicConfigs.RemoteStorageEnable.Name)
                continue;
            var property = typeof(LogConfig).GetProperty((string)row[2])!;
            var before = property.GetValue(Log.Config);
            // Another value than the default, which a setting of the same name may have.
            await AlterAsync((string)row[0], (string)row[1]);
            await Eventually.TrueAsync(() => !Equals(property.GetValue(Log.Config), before), (string)row[0]);
            await AlterAsync((string)row[0], null);
            await Eventually.TrueAsync(() => Equals(property.GetValue(Log.Config), before), (string)row[0]);
        }
    }

    [Fact]
    public async Task A_smaller_max_message_bytes_refuses_what_was_taken_before()
    {
        await SendAsync(new string('x', 5000));

        await AlterAsync("max.message.bytes", "1000");
        await Eventually.TrueAsync(() => Log.Config.MaxMessageBytes == 1000, "max.message.bytes");

        var refused = await Assert.ThrowsAsync<KafkaException>(() => SendAsync(new string('x', 5000)));
        Assert.Equal(ErrorCode.MessageTooLarge, refused.Code);
    }

    [Fact]
    public async Task Smaller_segments_and_a_shorter_retention_delete_what_is_old()
    {
        await AlterAsync("segment.bytes", "1048576");
        for (var i = 0; i < 30; i++)
            await SendAsync(new string('x', 100_000));
        await Eventually.TrueAsync(() => Log.SegmentCount > 2, "segment.bytes");
        Assert.Equal(0, Log.LogStartOffset);

        await AlterAsync("retention.bytes", "1500000");

        await Eventually.TrueAsync(() => Log.LogStartOffset > 0, "retention.bytes");
        Assert.InRange(Log.SizeInBytes, 1_000_000, 3_000_000);
        await AlterAsync("retention.ms", "1");
        await Eventually.TrueAsync(() => Log.LogStartOffset == Log.LogEndOffset, "retention.ms");
    }

    [Fact]
    public async Task A_codec_and_the_brokers_clock_hold_for_the_next_batch()
    {
        await AlterAsync("compression.type", "zstd");
        await AlterAsync("message.timestamp.type", "LogAppendTime");
        await Eventually.TrueAsync(() => Log.Config is { CompressionType: CompressionType.Zstd, TimestampType: TimestampType.LogAppendTime }, "both");

        await SendAsync(new string('x', 1000), timestamp: 12345);

        var found = Log.Read(Log.LogEndOffset - 1, 1 << 20, FetchIsolation.LogEnd, minOneMessage: true);
        var bytes = new byte[found.Records.SizeInBytes];
        found.Records.Slice!.CopyTo(bytes);
        found.Release();
        var header = RecordBatchHeader.Read(bytes);
        Assert.Equal(CompressionType.Zstd, header.Compression);
        Assert.NotEqual(12345, header.MaxTimestamp);
    }

    [Fact]
    public async Task Bounds_of_timestamps_hold_at_once()
    {
        await SendAsync("old", timestamp: 1000);

        await AlterAsync("message.timestamp.before.max.ms", "60000");
        await Eventually.TrueAsync(() => Log.Config.MessageTimestampBeforeMaxMs == 60000, "message.timestamp.before.max.ms");

        var refused = await Assert.ThrowsAsync<KafkaException>(() => SendAsync("old", timestamp: 1000));
        Assert.Equal(ErrorCode.InvalidTimestamp, refused.Code);
    }

    [Fact]
    public async Task Flushing_begins_when_it_is_asked_for()
    {
        await SendAsync("unflushed");
        Assert.Equal(0, Log.RecoveryPoint);

        await AlterAsync("flush.ms", "1");
        await Eventually.TrueAsync(() => Log.RecoveryPoint == Log.LogEndOffset, "flush.ms");
        await AlterAsync("flush.ms", null);
        await AlterAsync("flush.messages", "1");
        await Eventually.TrueAsync(() => Log.Config is { FlushMessages: 1, FlushMs: long.MaxValue }, "flush.messages");
        await SendAsync("flushed");

        Assert.Equal(Log.LogEndOffset, Log.RecoveryPoint);
    }

    [Fact]
    public async Task Producers_are_forgotten_as_the_setting_of_all_brokers_says()
    {
        await using (var idempotent = _cluster.Producer())
            await idempotent.SendAsync(new ProducerRecord(Topic, "known"u8.ToArray()) { Partition = 0 });
        Assert.NotEmpty(Log.DescribeProducers());

        await AlterAsync("producer.id.expiration.ms", "1", ConfigResource.BrokerDefaults);

        await Eventually.TrueAsync(() => Log.DescribeProducers().Count == 0, "producer.id.expiration.ms");
    }

    [Fact]
    public async Task Connections_from_an_address_are_limited_at_once()
    {
        await AlterAsync("max.connections.per.ip", "1", ConfigResource.BrokerDefaults);

        // Those of the clients above are open still.
        await Eventually.TrueAsync(IsTurnedAway, "max.connections.per.ip");
    }

    [Fact]
    public async Task A_host_gets_a_limit_of_its_own_at_once()
    {
        await AlterAsync("max.connections.per.ip.overrides", "127.0.0.1:1", ConfigResource.BrokerDefaults);

        await Eventually.TrueAsync(IsTurnedAway, "max.connections.per.ip.overrides");
    }

    private bool IsTurnedAway()
    {
        using var socket = new TcpClient("127.0.0.1", int.Parse(_cluster.BootstrapServers.Split(':')[1], CultureInfo.InvariantCulture));
        socket.ReceiveTimeout = 1000;
        try
        {
            return socket.GetStream().Read(new byte[1]) == 0;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task SendAsync(string value, long? timestamp = null) => await _producer.SendAsync(
        new ProducerRecord(Topic, Encoding.UTF8.GetBytes(value)) { Partition = 0, Timestamp = timestamp });

    private async Task AlterAsync(string name, string? value, ConfigResource? resource = null)
    {
        await using var admin = _cluster.Admin();
        var altered = await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [resource ?? ConfigResource.Topic(Topic)] = [value is null ? AlterConfig.Delete(name) : AlterConfig.Set(name, value)],
        });
        Assert.Equal(ErrorCode.None, altered[0].Error);
    }
}
