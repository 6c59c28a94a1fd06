using Platform.Backup.Format;
using Platform.Backup.Stores;
using Platform.Protocol.Messages;

namespace Platform.Backup.Creating;

/// <summary>What all partitions of one run share.</summary>
internal sealed record CopyContext(AdminClient Admin, IBackupStore Store, IBackupProgress Progress, int Number, long StartedMs);

/// <summary>Copies the records of one partition that earlier runs have not copied.</summary>
internal sealed class PartitionCopy
{
    /// <summary>A record file is closed at this size. An interruption loses only the open files.</summary>
    private const long FileBytes = 64 * 1024 * 1024;

    private const int MaxRestarts = 10;

    private readonly CopyContext _context;
    private readonly TopicPartition _partition;
    private readonly BatchFetcher _fetcher;
    private readonly PartitionRange _range;
    private long _endOffset;

    /// <summary>Whether the current pass has met offsets that compaction can have removed after the cut.</summary>
    private bool _hasGaps;

    /// <summary>Whether one of those can have been the tombstone of a record that this run has copied.</summary>
    private bool _mayLackTombstones;

    private volatile PartitionEntry _entry;
    private volatile bool _isTruncated;

    public PartitionCopy(CopyContext context, SourceTopic topic, TopicPartition partition, PartitionRange range, PartitionEntry? previous)
    {
        _context = context;
        _partition = partition;
        _fetcher = new BatchFetcher(new PartitionLeader(context.Admin, partition, topic.Id), topic.IsTiered);
        _range = range;
        _endOffset = range.EndOffset;
        Topic = topic;
        if (previous?.EndOffset > range.EndOffset)
            OnTruncation();
        if (previous is null || previous.EndOffset <= range.StartOffset || previous.EndOffset > range.EndOffset)
        {
            _entry = Empty(range.StartOffset, range.CommitOffset);
            return;
        }
        var start = Math.Max(range.StartOffset, previous.StartOffset);
        _entry = previous with { StartOffset = start, CommitOffset = range.CommitOffset, Files = [.. previous.Files.Where(file => file.EndOffset > start)] };
    }

    public SourceTopic Topic { get; }

    public TopicPartition Partition => _partition;

    /// <summary>The part of the log that is durable in the store. Any thread can read it.</summary>
    public PartitionEntry Entry => _entry with { ProgressOffset = _range.ProgressOffset };

    public long RemainingOffsets => Math.Max(0, _endOffset - _entry.EndOffset);

    /// <summary>The part of the cut that the brokers removed before it was copied, or null.</summary>
    public string? Loss { get; private set; }

    /// <summary>Whether the log has lost records that were copied earlier. Any thread can read it.</summary>
    public bool IsTruncated => _isTruncated;

    /// <summary>A copy without new records must still check that the log has not been truncated.</summary>
    public bool NeedsFetch => RemainingOffsets > 0 || _entry.Files.Count > 0;

    public FetchPosition NextFetch => _fetcher.RequestAt(Position);

    private LogPosition Position => new(_entry.EndOffset, _entry.LeaderEpoch);

    /// <summary>Returns null unless the response to <see cref="NextFetch"/> has all remaining records.</summary>
    public FetchedBatches? RestIn(FetchResponse.PartitionData data)
    {
        var fetched = _fetcher.TryRead(data, Position, _endOffset);
        return fetched is { IsPositionLost: false } && fetched.Next.Offset >= _endOffset ? fetched : null;
    }

    /// <summary>Returns the next batches, or null if the tail does not have them.</summary>
    public FetchedBatches? NextIn(LogTail tail) => tail.Read(Position, _endOffset);

    /// <param name="next">The batches that continue the copy, or null to fetch them.</param>
    /// <param name="cancellation">Stops the copy.</param>
    public async Task RunAsync(FetchedBatches? next, CancellationToken cancellation)
    {
        long? previousBytes = null;
        for (var restarts = 0; ; restarts++)
        {
            var reason = await CopyAsync(restarts == 0 ? next : null, cancellation);
            var bytes = _entry.Files.Sum(file => file.Bytes);
            // Compaction removes a value before its tombstone, so two equal passes have missed none.
            if (reason is null && (!_mayLackTombstones || bytes == previousBytes))
                break;
            if (restarts == MaxRestarts)
            {
                throw new BackupException($"the records of {_partition} are deleted faster than they can be copied. "
                    + "Increase its retention or delete.retention.ms, or use --exclude");
            }
            previousBytes = reason is null ? bytes : null;
            await RestartAsync(reason, cancellation);
        }
        _entry = _entry with { CopiedAtMs = _context.StartedMs };
        // Only a record that was committed after the cut can have replaced one that the cut needs.
        if (_hasGaps && await IsCompactedAsync(cancellation)
            && await OffsetAsync(OffsetSpec.Latest, cancellation) > _range.SettledOffset)
            Loss = $"keys of topic {Topic.Name} that were compacted during the run (raise its min.compaction.lag.ms)";
    }

    // A restore or a link also leaves gaps, in place of markers. Compaction may have been enabled during the round.
    private async Task<bool> IsCompactedAsync(CancellationToken cancellation)
    {
        if (Topic.DeleteRetentionMs is not null)
            return true;
        var configs = await _context.Admin.TopicConfigsAsync([Topic.Name], cancellation);
        return !configs.TryGetValue(Topic.Name, out var own) || (Topic with { Configs = own }).DeleteRetentionMs >= 0;
    }

    private async Task RestartAsync(Restart? reason, CancellationToken cancellation)
    {
        var start = await OffsetAsync(OffsetSpec.Earliest, cancellation);
        var end = await OffsetAsync(OffsetSpec.Latest, cancellation);
        if (reason is { IsPositionLost: true } && start <= reason.Offset)
            OnTruncation();
        if (reason is { IsPositionLost: true } || start > _entry.StartOffset)
            Loss = $"records of topic {Topic.Name} that were deleted during the run (raise its retention)";
        _endOffset = Math.Min(_endOffset, end);
        _entry = Empty(start, _entry.CommitOffset);
        _hasGaps = false;
        _mayLackTombstones = false;
    }

    private async Task<long> OffsetAsync(OffsetSpec spec, CancellationToken cancellation)
    {
        try
        {
            return (await _context.Admin.OffsetsAsync([_partition], spec, cancellation))[_partition];
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnknownTopicOrPartition)
        {
            throw new TopicDeletedException(Topic.Name);
        }
    }

    // Returns null at the end offset, or the reason why the copied records cannot be continued.
    private async Task<Restart?> CopyAsync(FetchedBatches? next, CancellationToken cancellation)
    {
        if (!NeedsFetch)
            return null;
        var position = Position;
        RecordFileWriter? file = null;
        var nextFetch = next is null ? _fetcher.FetchAsync(position, _endOffset, cancellation) : Task.FromResult(next);
        try
        {
            while (nextFetch is not null)
            {
                using var fetched = await nextFetch;
                if (fetched.IsPositionLost || (fetched.IsCompacted && !TryPassGap(hasOpenFile: file is not null)))
                    return new Restart(position.Offset, fetched.IsPositionLost);
                _hasGaps |= fetched.IsCompacted && !fetched.GapsPredateCut;
                // The broker serves the next fetch while this one is written.
                nextFetch = fetched.Next.Offset < _endOffset ? _fetcher.FetchAsync(fetched.Next, _endOffset, cancellation) : null;
                if (!fetched.Bytes.IsEmpty)
                {
                    file ??= new RecordFileWriter(_context.Store, BackupLayout.NewRecordFile(_context.Number, _partition, position.Offset));
                    file.Write(fetched.Bytes.Span);
                }
                _context.Progress.Advance(fetched.Next.Offset - position.Offset, fetched.Bytes.Length);
                position = fetched.Next;
                if (nextFetch is null || file?.Bytes >= FileBytes)
                {
                    await CommitAsync(file, position, cancellation);
                    file?.Dispose();
                    file = null;
                }
            }
            return null;
        }
        finally
        {
            file?.Dispose();
        }
    }

    private async Task CommitAsync(RecordFileWriter? file, LogPosition position, CancellationToken cancellation)
    {
        var files = _entry.Files;
        if (file is not null)
            files = [.. files, await file.CommitAsync(position.Offset, cancellation)];
        _entry = _entry with { EndOffset = position.Offset, LeaderEpoch = position.LeaderEpoch, Files = files };
    }

    // If compaction has removed a tombstone that no run saw, the value in an older file would return after a restore.
    private bool TryPassGap(bool hasOpenFile)
    {
        if (!hasOpenFile && _entry.Files.Count == 0)
            return true;
        var nowMs = _context.Admin.Cluster.Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        _mayLackTombstones |= nowMs - _context.StartedMs >= Topic.DeleteRetentionMs;
        // Between two runs, delete.retention.ms and cleanup.policy can have had any value.
        return _entry.CopiedAtMs == _context.StartedMs;
    }

    private PartitionEntry Empty(long startOffset, long commitOffset) => new(startOffset, commitOffset, startOffset, -1, _context.StartedMs, []);

    private void OnTruncation()
    {
        _isTruncated = true;
        _context.Progress.Warn($"{_partition} was truncated and is copied again. Earlier backups can contain records "
            + "that the cluster has lost, so --keep does not delete them");
    }

    private sealed record Restart(long Offset, bool IsPositionLost);
}
