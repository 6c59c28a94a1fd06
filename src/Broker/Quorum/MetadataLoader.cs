using Platform.Broker.Metadata;
using Platform.Cluster.Controller;
using Platform.Cluster.Raft;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Quorum;

/// <summary>
/// Replays committed batches of the metadata log into images and hands each to the publishers, on a thread of its own:
/// raft must not wait for a publisher. Batches that were committed meanwhile come in one
/// image, so that a slow publisher sees fewer and larger changes, never a queue.
/// </summary>
internal sealed class MetadataLoader : IDisposable
{
    private readonly MetadataLog _log;
    private readonly List<IMetadataPublisher> _publishers = [];
    private readonly SnapshotGenerator? _snapshots;
    private readonly ILogger _logger;
    private readonly WorkLoop _loop;
    private MetadataReplay _replay = new(new MetadataDelta(MetadataImage.Empty), nextOffset: 0, epoch: -1);
    private MetadataImage _image = MetadataImage.Empty;
    private long _highWatermark;
    private long _heldAt = -1;
    private MetadataLoader? _upstream;
    // The image that is being published, and the number of publishers that have it.
    private (MetadataDelta Delta, MetadataImage Image)? _publishing;
    private int _published;
    private bool _hasBegun;
    private volatile bool _stopping;

    /// <summary>A loader that <see cref="Start"/> starts.</summary>
    /// <param name="log">The metadata log.</param>
    /// <param name="snapshots">Gets every image. Null if another loader takes the snapshots.</param>
    /// <param name="time">The clock.</param>
    /// <param name="logger">For failures.</param>
    public MetadataLoader(MetadataLog log, SnapshotGenerator? snapshots, TimeProvider time, ILogger logger)
    {
        (_log, _snapshots, _logger) = (log, snapshots, logger);
        _loop = Background.Loop(time, "metadata", Turn);
    }

    /// <summary>The newest image that all publishers have taken.</summary>
    public MetadataImage Image => Volatile.Read(ref _image);

    /// <summary>Offset up to which all is replayed, while a transaction of records (KIP-868) that has not ended keeps it from being an
    /// image; -1 otherwise.</summary>
    public long HeldAt => Volatile.Read(ref _heldAt);

    /// <summary>Called on the loader's thread after the publishers.</summary>
    public event Action<MetadataImage>? Applied;

    /// <summary>The log cannot be replayed: called once, after which the loader stands still and the node should
    /// stop.</summary>
    public event Action<Exception>? Failed;

    /// <summary>Adds somebody who follows, after those before. Only before <see cref="Start"/>.</summary>
    public void AddPublisher(IMetadataPublisher publisher) => _publishers.Add(publisher);

    /// <summary>Publishes only the metadata that another loader has published. Call it before <see cref="Start"/>.</summary>
    public void Follow(MetadataLoader upstream)
    {
        _upstream = upstream;
        upstream.Applied += image => OnHighWatermark(image.Offset + 1);
    }

    /// <summary>Starts the thread.</summary>
    public void Start() => _loop.Start();

    /// <summary>Everything below the offset is committed. From any thread; returns at once.</summary>
    public void OnHighWatermark(long highWatermark)
    {
        Volatile.Write(ref _highWatermark, highWatermark);
        _loop.Wake();
    }

    /// <summary>Ends the thread after the image it is at.</summary>
    public void Dispose()
    {
        _stopping = true;
        _loop.Dispose();
    }

    private int? Turn()
    {
        if (_stopping)
            return null;
        try
        {
            // What a snapshot holds was committed; it is published with what follows, so that nobody sees old states.
            if (!_hasBegun)
                LoadSnapshot();
            else if (_publishing is null)
                CatchUp();
            _hasBegun = true;
            return _publishing is var (delta, image) ? ContinuePublishing(delta, image) : Timeout.Infinite;
        }
        catch (Exception error)
        {
            // Whatever is wrong with the log: an image that leaves out a record is worse than none.
            _logger.ReplayFailed(error, _replay.NextOffset);
            Failed?.Invoke(error);
            return null;
        }
    }

    private void CatchUp()
    {
        var highWatermark = Volatile.Read(ref _highWatermark);
        while (!_stopping && _replay.NextOffset < highWatermark)
        {
            if (_log.TryRead(_replay.NextOffset, RaftSettings.MaxBatchBytes) is not { } batches)
                LoadSnapshotInstead();
            else if (!_replay.Replay(batches, highWatermark))
                break;
        }
        Volatile.Write(ref _heldAt, _replay.IsComplete ? -1 : _replay.NextOffset);
        // A snapshot can be ahead of the upstream loader.
        if (_upstream is not null && _replay.NextOffset > _upstream.Image.Offset + 1)
            return;
        if (_replay.NextOffset > Image.Offset + 1 && _replay.IsComplete)
            _publishing = _replay.TakeImage();
    }

    // Raft replaced the log by the leader's snapshot, or cleaned it while this thread was slow.
    private void LoadSnapshotInstead()
    {
        if (!LoadSnapshot())
            throw new InvalidOperationException($"Offset {_replay.NextOffset} of the metadata log was deleted, and no snapshot contains it.");
    }

    private bool LoadSnapshot()
    {
        if (_log.Snapshots.Latest is not { } latest || latest.Offset <= _replay.NextOffset)
            return false;
        // The recovered metadata may lack topics that this node hosts. A running node would delete their logs; a starting one keeps them.
        if (Image.Offset >= 0 && RecoveredMetadata.IsRecoveryBetween(Image.Epoch, latest.Epoch))
            throw new InvalidOperationException("The quorum was recovered while this node was running. Start the node again.");
        var (bytes, _) = _log.Snapshots.Read(latest, 0, int.MaxValue)!.Value;
        var image = SnapshotFormat.Read(latest, bytes);
        _replay = new MetadataReplay(MetadataDelta.Between(Image, image), latest.Offset, latest.Epoch)
        {
            Voters = _log.Snapshots.ReadVoters(latest),
        };
        _logger.SnapshotLoaded(latest.Offset, latest.Epoch);
        return true;
    }

    // Returns the time until the next turn.
    private int ContinuePublishing(MetadataDelta delta, MetadataImage image)
    {
        while (true)
        {
            if (_published > 0 && _publishers[_published - 1].RemainingWaitMs(_loop.Wake) is > 0 and var waitMs)
                return waitMs;
            if (_published == _publishers.Count)
                break;
            Publish(_publishers[_published++], delta, image);
        }
        _publishing = null;
        _published = 0;
        Volatile.Write(ref _image, image);
        _logger.ImagePublished(image.Offset, image.Epoch);
        _snapshots?.OnPublished(image, _replay.Bytes, _replay.LastTimestampMs, _replay.Voters);
        Applied?.Invoke(image);
        return _replay.NextOffset < Volatile.Read(ref _highWatermark) ? 0 : Timeout.Infinite;
    }

    // One publisher that fails must not keep the others from following.
    private void Publish(IMetadataPublisher publisher, MetadataDelta delta, MetadataImage image)
    {
        try
        {
            using var scope = NodeWideScope.Enter("metadata");
            publisher.Publish(delta, image);
        }
        catch (Exception error) when (error is not InvariantViolationException)
        {
            _logger.PublisherFailed(error, publisher.GetType().Name, image.Offset);
        }
    }
}
