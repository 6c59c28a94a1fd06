using System.Buffers;
using System.Runtime.CompilerServices;
using Platform.Broker.Disks;
using Platform.Protocol.Records;

namespace Platform.Broker.Replication;

/// <summary>
/// Runs the appends of a fetcher that block, in parallel on the threads of their log directories. The fetcher waits briefly for
/// them, and then fetches its other partitions without them. Confined to the loop of the fetcher.
/// </summary>
/// <param name="leader">The leader of the fetcher.</param>
/// <param name="options">The options of the fetcher.</param>
/// <param name="onAppended">Called on a disk thread when a partition can be fetched again.</param>
internal sealed class QueuedFollowerAppends(LeaderLink leader, ReplicaFetcherOptions options, Action<FollowedPartition> onAppended)
{
    /// <summary>The longest time for which an append delays the next fetch.</summary>
    private const int PromptMs = 10;

    private const int QueueFullBackoffMs = 100;

    private readonly List<Task> _running = [];
    private readonly List<Task> _prompt = [];

    // For each directory, so that a stalled one does not use up the limit of the others.
    private readonly Dictionary<DirectoryIo, StrongBox<long>> _queuedBytes = [];
    private long _startedAtMs;

    /// <summary>The max wait of the next fetch. A partition whose append completes meanwhile has to wait for its response.</summary>
    public int MaxWaitMs
    {
        get
        {
            _running.RemoveAll(static append => append.IsCompleted);
            if (_running.Count == 0)
                return options.MaxWaitMs;
            return (int)Math.Min(options.MaxWaitMs, Math.Max(PromptMs, (options.NowMs - _startedAtMs) / 2));
        }
    }

    /// <summary>Completes when all appends have finished.</summary>
    public Task Completion => Task.WhenAll(_running);

    /// <summary>Returns false if the response of this partition does not block, so that the caller processes it.</summary>
    public bool TryStart(FollowedPartition followed, FetchResponse.PartitionData data)
    {
        var bytes = data.Records.SizeInBytes;
        if (bytes == 0 || data.ErrorCode != ErrorCode.None || data.HasDivergingEpoch || !followed.Partition.DoFollowerAppendsBlock)
            return false;
        var directory = followed.Partition.Io.Directory;
        if (!_queuedBytes.TryGetValue(directory, out var queuedBytes))
            _queuedBytes[directory] = queuedBytes = new StrongBox<long>();
        if (Volatile.Read(ref queuedBytes.Value) >= options.ResponseMaxBytes)
        {
            // The records are dropped and fetched again.
            followed.Follower.OnError(ErrorCode.RequestTimedOut, options.NowMs, QueueFullBackoffMs);
            return true;
        }
        var isPrompt = !followed.WasAppendLate;
        _startedAtMs = options.NowMs;
        _running.Add(AppendAsync(followed, data, queuedBytes));
        if (isPrompt)
            _prompt.Add(_running[^1]);
        return true;
    }

    /// <summary>Gives the appends of the last response a moment, so that one fetch reports all of them to the leader.</summary>
    public async ValueTask WaitBrieflyAsync()
    {
        if (_prompt.Count == 0)
            return;
        var all = Task.WhenAll(_prompt);
        _prompt.Clear();
        await Background.WhenEnded(all.WaitAsync(TimeSpan.FromMilliseconds(PromptMs), options.Time));
    }

    private async Task AppendAsync(FollowedPartition followed, FetchResponse.PartitionData data, StrongBox<long> queuedBytes)
    {
        // A copy, because a stalled append would otherwise keep the whole response.
        var bytes = data.Records.SizeInBytes;
        var copy = ArrayPool<byte>.Shared.Rent(bytes);
        data.Records.Memory.CopyTo(copy);
        data.Records = new RecordsData(copy.AsMemory(0, bytes));
        Interlocked.Add(ref queuedBytes.Value, bytes);
        var queuedAtMs = options.NowMs;
        followed.IsAppending = true;
        var directory = followed.Partition.Io.Directory;
        await new ThreadSwitch((followed.Partition.Log.Config.FlushOnAck ? directory.Flushes : directory.Writes).Queue);
        if (!followed.IsGivenUp)
            await new FetchedAnswer(followed, data, leader, options).TakeAsync(CancellationToken.None);
        ArrayPool<byte>.Shared.Return(copy);
        Interlocked.Add(ref queuedBytes.Value, -bytes);
        followed.WasAppendLate = options.NowMs - queuedAtMs > PromptMs;
        followed.IsAppending = false;
        onAppended(followed);
    }
}
