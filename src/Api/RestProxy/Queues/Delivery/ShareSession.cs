using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Sharing;
using Platform.Protocol.Messages;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>A queue's share session with one broker. It holds records only from a fetch to the next call.</summary>
internal sealed class ShareSession(ShareLeader leader, string topic)
{
    // The records of the last fetch, as the broker identifies them.
    private readonly List<((Uuid TopicId, int Partition) From, long Offset)> _acquired = [];

    /// <summary>The partitions that the broker leads. The set is replaced, never changed.</summary>
    public HashSet<(Uuid TopicId, int Partition)> Partitions { get; set; } = [];

    /// <summary>The current use of the session, which allows one request at a time.</summary>
    public Task Work { get; set; } = Task.CompletedTask;

    /// <summary>When a fetch last found no record and no error, as a timestamp of the TimeProvider.</summary>
    public long DrainedAt { get; set; }

    /// <summary>When the last fetch started, as a timestamp of the TimeProvider.</summary>
    public long FetchedAt { get; set; }

    public bool HadRecords => _acquired.Count > 0;

    /// <summary>Why the last fetch failed for some or all partitions, or null.</summary>
    public KafkaException? Failure { get; private set; }

    public async Task<List<ConsumeResult>> FetchAsync(int maxRecords, int maxWaitMs)
    {
        _acquired.Clear();
        var records = new List<ConsumeResult>();
        KafkaException? failure = null;
        try
        {
            var response = await leader.FetchAsync(Partitions, maxRecords, maxWaitMs);
            KafkaException.ThrowIfError(response.ErrorCode, $"share fetch from {topic}", response.ErrorMessage);
            foreach (var fetched in response.Responses)
            {
                foreach (var partition in fetched.Partitions)
                    failure = Take(fetched.TopicId, partition, records) ?? failure;
            }
        }
        catch (KafkaException error)
        {
            failure = error;
        }
        Failure = failure;
        return records;
    }

    /// <summary>Accepts or releases each record of the last fetch. If that fails, the broker redelivers them.</summary>
    public async Task AcknowledgeAsync(Func<int, bool> isAccepted)
    {
        foreach (var (index, (from, offset)) in _acquired.Index())
            leader.Tell(from, offset, (sbyte)(isAccepted(index) ? AcknowledgeType.Accept : AcknowledgeType.Release));
        await Background.WhenEnded(leader.AcknowledgeAsync(isLast: false));
    }

    public async Task CloseAsync()
    {
        await Work;
        await leader.AcknowledgeAsync(isLast: true);
    }

    private KafkaException? Take(Uuid topicId, ShareFetchResponse.PartitionData data, List<ConsumeResult> records)
    {
        var partition = new TopicPartition(topic, data.PartitionIndex);
        if (data.ErrorCode != ErrorCode.None)
            return KafkaException.For(data.ErrorCode, $"share fetch from {partition}", data.ErrorMessage);
        var from = (topicId, data.PartitionIndex);
        var found = AcquiredRecords.Read(partition, data);
        var next = 0;
        foreach (var range in data.AcquiredRecords.OrderBy(static one => one.FirstOffset))
        {
            for (var offset = range.FirstOffset; offset <= range.LastOffset; offset++)
            {
                if (next == found.Count || found[next].Record.Offset != offset)
                {
                    leader.Tell(from, offset, Verdicts.Gap);
                    continue;
                }
                _acquired.Add((from, offset));
                records.Add(found[next++].Record);
            }
        }
        return null;
    }
}
