using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>The topic of idempotency keys (ADR 36). A proxy creates and reads it from its first request with a key on.</summary>
internal sealed class IdempotencyLog(
    ApiOptions options, ClusterGateway gateway, [FromKeyedServices(RecordProducer.ForState)] RecordProducer producer,
    ILogger<IdempotencyLog> logger)
    : TopicReader(TopicKinds.IdempotencyKeys, options.IdempotencyKeysTopic, options, gateway, logger)
{
    private const string RetentionMs = "retention.ms";

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(ClusterGateway.OperationTimeoutMs);

    private readonly KeyTable _table = new();
    private readonly KeyQuota _quota = new((long)options.IdempotencyKeyLifetime.TotalMilliseconds);
    private readonly Lock _opening = new();
    private LocalKeyRecords? _local;
    private Task? _opened;

    /// <summary>True if keys hold only for this process, because it is not authorized for the topic.</summary>
    public bool IsLocal => _local is not null;

    public long LifetimeMs => (long)Options.IdempotencyKeyLifetime.TotalMilliseconds;

    public TimeProvider Time => Options.Time;

    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    protected override Dictionary<string, string> TopicConfigs => new()
    {
        [RetentionMs] = LifetimeMs.ToString(CultureInfo.InvariantCulture),
        ["segment.ms"] = LifetimeMs.ToString(CultureInfo.InvariantCulture),
    };

    /// <summary>Returns when the keys that the topic held at the first call are known.</summary>
    public async Task OpenAsync()
    {
        Task opened;
        lock (_opening)
            opened = _opened = _opened is null or { IsFaulted: true } ? CreateAndFollowAsync() : _opened;
        await opened;
        if (!IsLocal)
            await WithTimeout(Loaded);
    }

    public KeyState? Find(UInt128 id) => _table.Find(id, NowMs);

    /// <exception cref="ProblemException">429 if no further key fits.</exception>
    public void RequireRoom(string caller)
    {
        if (_quota.TryTake(caller, _table.Count, NowMs) && _local?.MakeRoom(NowMs) != false)
            return;
        var limit = IsLocal ? $"{LocalKeyRecords.MaxBytes} bytes for" : $"{KeyQuota.MaxKeys}";
        throw new ProblemException(StatusCodes.Status429TooManyRequests,
            $"The limit of {limit} unexpired idempotency keys is reached. Retry later, or lower idempotency.key.lifetime.ms.");
    }

    /// <summary>Returns the offset of the record once it is replicated.</summary>
    public async Task<long> AppendAsync(KeyRecord record, byte[] payload)
    {
        var (value, nowMs) = (record.Encode(payload), NowMs);
        if (_local is not null)
            return _local.Add(value, record.ExpiresAtMs, offset => TryApply([new([], value)], offset, nowMs));
        var sent = await producer.SendAsync(
            new ProducerRecord(Partition.Topic, value) { Partition = Partition.Partition, Timestamp = nowMs },
            CancellationToken.None);
        // Unless another proxy has written in between, this saves the wait for the next fetch.
        TryApply([new([], value)], sent.Offset, nowMs);
        return sent.Offset;
    }

    public Task WaitUntilAppliedAsync(long offset) => WithTimeout(WhenAppliedAsync(offset));

    /// <summary>Applies everything that any proxy has written before the call.</summary>
    public async Task CatchUpAsync()
    {
        if (!IsLocal)
            await WaitUntilAppliedAsync(await EndAsync(CancellationToken.None) - 1);
    }

    public async Task<ReadOnlyMemory<byte>> ReadPayloadAsync(UInt128 id, long offset)
    {
        var value = _local is not null
            ? _local.Find(offset)
            : (await RecordLookup.FindAsync(Gateway.Admin.Cluster, Partition, offset, CancellationToken.None))?.Value;
        if (value is not { } bytes || KeyRecord.Decode(bytes.Span)?.Id != id)
            throw Unavailable($"its record at offset {offset} was deleted");
        return bytes[KeyRecord.Size..];
    }

    /// <summary>A broker's producer.id.expiration.ms. Null if the proxy may not describe its configs.</summary>
    public async Task<long?> ProducerIdExpirationMsAsync(int brokerId)
    {
        var configs = await Gateway.Admin.DescribeConfigsAsync([ConfigResource.Broker(brokerId)]);
        var text = configs[0].Entries.FirstOrDefault(entry => entry.Name == "producer.id.expiration.ms")?.Value;
        return long.TryParse(text, CultureInfo.InvariantCulture, out var expirationMs) ? expirationMs : null;
    }

    protected override void Clear() => _table.Clear();

    protected override void Replay(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue, long offset, long timestampMs)
    {
        if (KeyRecord.Decode(value) is { } record)
            _table.Apply(record, offset, timestampMs, NowMs);
    }

    private async Task CreateAndFollowAsync()
    {
        try
        {
            await Topic.OpenAsync(CancellationToken.None);
            await CheckRetentionAsync();
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            // The ACLs of an installation of 0.2.0 do not cover the topic, and its callers' keys must keep working.
            logger.KeysAreLocal(Partition.Topic);
            _local = new LocalKeyRecords();
            return;
        }
        catch (KafkaException error)
        {
            throw Unavailable(error.Message);
        }
        await StartAsync(CancellationToken.None);
    }

    private async Task CheckRetentionAsync()
    {
        var configs = await Gateway.Admin.DescribeConfigsAsync([ConfigResource.Topic(Partition.Topic)]);
        var text = configs[0].Entries.FirstOrDefault(entry => entry.Name == RetentionMs)?.Value;
        if (!long.TryParse(text, CultureInfo.InvariantCulture, out var retention) || retention < 0 || retention >= LifetimeMs)
            return;
        var raise = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(Partition.Topic)] = [new(RetentionMs, AlterConfigOperation.Set, TopicConfigs[RetentionMs])],
        };
        if ((await Gateway.Admin.IncrementalAlterConfigsAsync(raise))[0].Error != ErrorCode.None)
        {
            throw Unavailable($"its {RetentionMs} is below idempotency.key.lifetime.ms, and the proxy could not raise it. "
                + $"Run: platform configs alter --topic {Partition.Topic} --set {RetentionMs}={LifetimeMs}");
        }
    }

    private async Task WithTimeout(Task reading)
    {
        try
        {
            await reading.WaitAsync(ReadTimeout, Options.Time);
        }
        catch (TimeoutException)
        {
            throw Unavailable(LastFailure ?? "reading it timed out");
        }
    }

    private ProblemException Unavailable(string cause) =>
        new(50301, $"The {IdempotencyMiddleware.Header} cannot be checked in the topic {Partition.Topic}: {cause}");
}

internal static partial class IdempotencyLogMessages
{
    [LoggerMessage(LogLevel.Warning,
        "This REST proxy is not authorized for the topic {Topic}, so an Idempotency-Key holds only for this process. "
        + "Allow all operations on the topic, and restart the proxy")]
    public static partial void KeysAreLocal(this ILogger logger, string topic);
}
