using System.Runtime.InteropServices;

namespace Platform.Cluster.FetchSessions;

/// <summary>The follower's side of a fetch session: says only what changed since the last request, and starts over when
/// the leader has forgotten it (KIP-227). Confined to the loop of its fetcher.</summary>
public sealed class FollowerFetchSession
{
    private const int InitialEpoch = 0;
    private readonly Dictionary<(Uuid TopicId, int Partition), FetchTarget> _asked = [];
    private readonly HashSet<(Uuid TopicId, int Partition)> _changed = [];
    private readonly HashSet<(Uuid TopicId, int Partition)> _forgotten = [];

    // The topics of the request that is being filled.
    private readonly Dictionary<Uuid, FetchRequest.FetchTopic> _topics = [];
    private int _id;
    private int _epoch = InitialEpoch;

    /// <summary>Partitions that are asked for.</summary>
    public int Count => _asked.Count;

    /// <summary>Asks for a partition from now on, and from where.</summary>
    public void Ask(FetchTarget target)
    {
        var key = (target.TopicId, target.Partition);
        ref var asked = ref CollectionsMarshal.GetValueRefOrAddDefault(_asked, key, out var wasAsked);
        if (!wasAsked)
            _forgotten.Remove(key);
        else if (asked == target)
            return;
        asked = target;
        _changed.Add(key);
    }

    /// <summary>Asks for a partition no more.</summary>
    public void Forget(Uuid topicId, int partition)
    {
        var key = (topicId, partition);
        if (!_asked.Remove(key))
            return;
        _changed.Remove(key);
        _forgotten.Add(key);
    }

    /// <summary>Puts into a request what the leader does not know yet.</summary>
    public void Fill(FetchRequest request)
    {
        (request.SessionId, request.SessionEpoch) = (_id, _epoch);
        if (_epoch == InitialEpoch)
        {
            foreach (var target in _asked.Values)
                Name(request, target);
        }
        else
        {
            foreach (var key in _changed)
                Name(request, _asked[key]);
            if (_forgotten.Count > 0)
                request.ForgottenTopicsData.AddRange(_forgotten.GroupBy(static key => key.TopicId, static key => key.Partition)
                    .Select(static topic => new FetchRequest.ForgottenTopic { TopicId = topic.Key, Partitions = [.. topic] }));
        }
        _topics.Clear();
        _changed.Clear();
        _forgotten.Clear();
    }

    /// <summary>Takes note of the answer.</summary>
    /// <returns>False when the session is over; the next request says everything.</returns>
    public bool OnResponse(FetchResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            Reset();
            return false;
        }
        // The leader has no slot for a session: everything is said every time.
        if (response.SessionId == 0)
            (_id, _epoch) = (0, InitialEpoch);
        else if (_epoch == InitialEpoch)
            (_id, _epoch) = (response.SessionId, 1);
        else
            _epoch = _epoch == int.MaxValue ? 1 : _epoch + 1;
        return true;
    }

    /// <summary>The connection was lost, or an answer. The old session, if there is one, is closed by its id.</summary>
    public void Reset() => _epoch = InitialEpoch;

    private void Name(FetchRequest request, FetchTarget target)
    {
        if (!_topics.TryGetValue(target.TopicId, out var topic))
        {
            _topics[target.TopicId] = topic = new FetchRequest.FetchTopic { Topic = target.Topic, TopicId = target.TopicId };
            request.Topics.Add(topic);
        }
        topic.Partitions.Add(InRequest(target));
    }

    private static FetchRequest.FetchPartition InRequest(FetchTarget target) => new()
    {
        Partition = target.Partition,
        CurrentLeaderEpoch = target.CurrentLeaderEpoch,
        FetchOffset = target.FetchOffset,
        LastFetchedEpoch = target.LastFetchedEpoch,
        LogStartOffset = target.LogStartOffset,
        PartitionMaxBytes = target.MaxBytes,
        HighWatermark = target.HighWatermark,
    };
}
