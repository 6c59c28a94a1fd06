using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Client.Producing;
using Platform.Cluster.Sharing;
using Platform.Cluster.Sharing.State;
using Platform.Storage;

namespace Platform.Broker.Sharing;

/// <summary>Writes what share groups give up into the topics that they chose for it, with headers that say where it was and why it is there
/// (KIP-1191).</summary>
/// <param name="metadata">The topics and their settings.</param>
/// <param name="config">Settings of this node.</param>
/// <param name="logs">Reads the original records.</param>
/// <param name="create">As <c>AutoTopicCreation.CreateInternalAsync</c>.</param>
/// <param name="producerOptions">Options for a producer of this node; the first dead letter needs them.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Is told of records that found no queue.</param>
internal sealed class DeadLetterQueue(
    MetadataCache metadata,
    BrokerConfig config,
    ShareLogReader logs,
    Func<CreateTopicsRequest.CreatableTopic, ValueTask<ErrorCode>> create,
    Func<ProducerOptions> producerOptions,
    TimeProvider time,
    ILogger logger) : IAsyncDisposable
{
    private const int ReadBytes = 1 << 20;
    private const int LettersAtOnce = 500;
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stopped = new();
    private readonly Lazy<KafkaProducer> _producer = new(() => new KafkaProducer(producerOptions()));
    private readonly Lazy<KafkaProducer> _unbatchedProducer = new(() => new KafkaProducer(producerOptions() with { BatchSize = 1 }));

    /// <summary>Returns when the records are in the queue, or when there is none for them. While the queue cannot be written they wait.</summary>
    /// <returns>False when this broker lost the leadership first. The next leader then writes them.</returns>
    /// <exception cref="OperationCanceledException">The broker stops.</exception>
    public async Task<bool> WriteAsync(ShareKey key, Partition partition, ShareRun run, Func<ShareSettings> settingsNow)
    {
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            // An operator may point the group at another topic while the records wait.
            var settings = settingsNow();
            try
            {
                if (await WhyNoneAsync(settings.DeadLetterTopic) is { } reason)
                {
                    logger.NoDeadLetterQueue(run.First, run.Last, partition.Id.TopicPartition, key.GroupId, reason);
                    return true;
                }
                while (run.Count > 0)
                    run = run with { First = await SendSomeAsync(key, partition, run, settings) + 1 };
                return true;
            }
            catch (KafkaException error)
            {
                if (!partition.IsLeader)
                    return false;
                logger.DeadLettersWait(run.First, run.Last, partition.Id.TopicPartition, key.GroupId, settings.DeadLetterTopic, error.Message);
            }
            await Task.Delay(pause, time, _stopped.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopped.CancelAsync();
        if (_producer.IsValueCreated)
            await _producer.Value.DisposeAsync();
        if (_unbatchedProducer.IsValueCreated)
            await _unbatchedProducer.Value.DisposeAsync();
    }

    // An operator says by a setting of the topic that it is meant for this: a wrong name must not fill the topic of somebody else.
    private async Task<string?> WhyNoneAsync(string topic)
    {
        var broker = metadata.Image.Configurations.Effective(config, config.Node.Id);
        var prefix = broker[BrokerConfigs.ErrorsDeadLetterQueueTopicNamePrefix];
        if (topic.Length == 0)
            return "the group no longer has a dead-letter queue";
        if (!topic.StartsWith(prefix, StringComparison.Ordinal))
            return $"the name {topic} does not begin with {prefix}, which {BrokerConfigs.ErrorsDeadLetterQueueTopicNamePrefix.Name} requires";
        if (metadata.Image.Topics.Find(topic) is not null)
            return new TopicConfig(metadata.Image.Configurations.OfTopic(topic), broker)[TopicConfigs.ErrorsDeadLetterQueueGroupEnable] ? null
                : $"the topic {topic} does not have {TopicConfigs.ErrorsDeadLetterQueueGroupEnable.Name}=true";
        if (!broker[BrokerConfigs.ErrorsDeadLetterQueueAutoCreateTopicsEnable])
            return $"topic {topic} does not exist, and {BrokerConfigs.ErrorsDeadLetterQueueAutoCreateTopicsEnable.Name} is false";
        KafkaException.ThrowIfError(await create(new()
        {
            Name = topic,
            NumPartitions = -1,
            ReplicationFactor = -1,
            Configs = DeadLetterTopics.Configs(),
        }), $"creating {topic}");
        return null;
    }

    // Sends the first records of the run and returns the last offset that it sent.
    private async Task<long> SendSomeAsync(ShareKey key, Partition partition, ShareRun run, ShareSettings settings)
    {
        var last = Math.Min(run.Last, run.First + LettersAtOnce - 1);
        var originals = new Dictionary<long, ProducerRecord>();
        if (settings.CopiesDeadLetters)
        {
            var found = await ReadAsync(partition, run.First);
            if (found.Batches.Count > 0)
                last = Math.Min(last, found.Batches[^1].Last);
            else if (found.LogStartOffset > run.First)
                last = Math.Min(last, found.LogStartOffset - 1);
            originals = DeadLetters.Originals(found.Bytes, run.First, last);
        }

        var image = metadata.Image;
        var broker = image.Configurations.Effective(config, config.Node.Id);
        var queue = new TopicConfig(image.Configurations.OfTopic(settings.DeadLetterTopic), broker);
        var letters = new DeadLetters(key, partition.Id.Topic, run, settings)
        {
            QueuePartition = key.Partition % image.Topics.Find(settings.DeadLetterTopic)?.Partitions.Count,
            IsQueueCompacted = queue[TopicConfigs.CleanupPolicy].Contains("compact"),
        };
        var sends = new List<Task>();
        for (var offset = run.First; offset <= last; offset++)
            sends.Add(SendAsync(letters, offset, originals.TryGetValue(offset, out var original) ? original : null));
        await Task.WhenAll(sends);
        return last;
    }

    private async Task SendAsync(DeadLetters letters, long offset, ProducerRecord? original)
    {
        try
        {
            await _producer.Value.SendAsync(letters.Of(offset, original), _stopped.Token);
        }
        catch (KafkaException error) when (IsContentRejected(error.Code))
        {
            // The topic rejects a batch as a whole, so this dead letter may be acceptable by itself.
            await SendAloneAsync(letters, offset, original);
        }
    }

    private async Task SendAloneAsync(DeadLetters letters, long offset, ProducerRecord? original)
    {
        try
        {
            await _unbatchedProducer.Value.SendAsync(letters.Of(offset, original), _stopped.Token);
        }
        catch (KafkaException error) when (original is not null && IsContentRejected(error.Code))
        {
            // A retry would fail the same way and stall the group. The headers still say where the record is.
            await _unbatchedProducer.Value.SendAsync(letters.Of(offset, original: null), _stopped.Token);
        }
    }

    private static bool IsContentRejected(ErrorCode error) =>
        error is ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge or ErrorCode.InvalidRecord;

    // Records that retention has deleted or that are corrupt cannot be copied. Their dead letters have headers only.
    private async Task<SharedRecords> ReadAsync(Partition partition, long offset)
    {
        var read = new ShareRead(partition, partition.LeaderEpoch, offset, ReadBytes, FetchIsolation.HighWatermark);
        if (read.WouldBlock)
            await partition.Io.ToReadThread();
        var found = ShareLogReader.ReadLocal(read);
        if (found.IsRemote)
            found = await logs.ReadRemoteAsync(read);
        if (found.Error is not (ErrorCode.OffsetOutOfRange or ErrorCode.CorruptMessage))
            KafkaException.ThrowIfError(found.Error, $"reading {partition.Id.TopicPartition}");
        return found;
    }
}
