using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Network;
using Platform.Operations.Services;

namespace Platform.Api.SchemaRegistry.Leadership;

/// <summary>
/// A topic of the registry in Kafka, to which only the leading registry appends: it fences earlier leaders by a record with the
/// key <c>fenceKey</c> and no value. Used by one writer at a time.
/// </summary>
internal abstract class TopicLog(
    TopicKind kind, string topic, byte[] fenceKey, ApiOptions options, ClusterGateway gateway,
    RegistryLeadership leadership, RegistryElection election, ILogger logger)
    : TopicReader(kind, topic, options, gateway, logger), ISchemaLog
{
    /// <summary>How long a writer waits for its own record to come back.</summary>
    public static readonly TimeSpan ReadBackTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a fence is trusted: brokers forget a silent producer after a day
    /// (producer.id.expiration.ms), and with it whom it has shut out.
    /// </summary>
    private static readonly TimeSpan FenceLifetime = TimeSpan.FromHours(6);

    private readonly KafkaCluster _cluster = new(gateway.Options with { ClientId = "platform-api-registry" });
    private FencedLogWriter? _writer;
    private DateTimeOffset _fencedAt = DateTimeOffset.MinValue;
    private int _fencedReading;

    public async Task BeginWriteAsync()
    {
        election.Want();
        if (!leadership.IsLeader)
            throw new NotLeaderException("This registry is not the leader.");
        if (_fencedReading == Reading && Options.Time.GetUtcNow() - _fencedAt < FenceLifetime)
            return;
        _writer ??= new FencedLogWriter(_cluster, Partition, fenceKey, Options.Time);
        await GuardAsync(async () =>
        {
            var known = NextOffset;
            var offset = await _writer.FenceAsync();
            if (offset < known)
                StartOver();
            _fencedReading = Reading;
            await WhenAppliedAsync(offset).WaitAsync(ReadBackTimeout, Options.Time);
            _fencedAt = Options.Time.GetUtcNow();
        });
    }

    public Task AppendAsync(IReadOnlyList<StateRecord> records) => GuardAsync(async () =>
    {
        var timestampMs = Options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        if (_fencedReading != Reading)
            throw Lost();
        var known = NextOffset;
        var offset = await _writer!.AppendAsync(records);
        if (offset < known)
        {
            StartOver();
            throw Lost();
        }
        // The only writer knows what comes next, and need not wait until it is read back.
        if (!TryApply(records, offset, timestampMs))
            await WhenAppliedAsync(offset + records.Count - 1).WaitAsync(ReadBackTimeout, Options.Time);
    });

    private static KafkaException Lost() => new(ErrorCode.OffsetOutOfRange,
        "it has lost records that this change depends on, and is being reloaded. Retry shortly.");

    public override void Dispose()
    {
        base.Dispose();
        _cluster.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    // Where there are schemas a leader is elected ahead of the first write. A topic that is opened again may be another one, in
    // which no writer was shut out.
    protected override void OnOpened(long end)
    {
        _fencedAt = DateTimeOffset.MinValue;
        if (end > 0)
            election.Want();
    }

    // After any failure the next write fences the log again, and first applies whatever this one may have written.
    private async Task GuardAsync(Func<Task> write)
    {
        try
        {
            await write();
        }
        catch (NotLeaderException)
        {
            _fencedAt = DateTimeOffset.MinValue;
            election.Doubt();
            throw;
        }
        catch (KafkaException error) when (error.Code is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge)
        {
            // A retry cannot succeed, so this is not a server error.
            _fencedAt = DateTimeOffset.MinValue;
            throw new ProblemException(42209, $"The request is too large to store: it exceeds max.message.bytes or segment.bytes of the topic "
                + $"{Partition.Topic}. Split the schema by using references, or raise that config.");
        }
        catch (KafkaException error)
        {
            _fencedAt = DateTimeOffset.MinValue;
            throw new ProblemException(50001, $"Writing to the topic {Partition.Topic} failed: {error.Message}");
        }
        catch (UncertainWriteException error)
        {
            _fencedAt = DateTimeOffset.MinValue;
            throw new ProblemException(50002,
                $"The write to the topic {Partition.Topic} was not acknowledged within {FencedLogWriter.DeliveryTimeout.TotalSeconds} s: {error.Message}");
        }
        catch (TimeoutException)
        {
            _fencedAt = DateTimeOffset.MinValue;
            throw new ProblemException(50002, $"The write to the topic {Partition.Topic} was not read back "
                + $"within {ReadBackTimeout.TotalSeconds} s.");
        }
    }
}
