using Platform.Client.Admin;

namespace Platform.Connectors.Jdbc;

/// <summary>The records of transactions with inserts whose COMMIT got no response. Repeating them could duplicate rows.
/// </summary>
/// <remarks>If the task stops before it knows the outcome, the metadata of its offsets tells its successor.</remarks>
internal sealed class UnconfirmedCommits(SinkTaskContext context, FieldHistory history)
{
    private const string Tag = " jdbc-unconfirmed:";

    /// <summary>The note must fit into the metadata of an offset, next to the <see cref="FieldHistory"/>.</summary>
    private const int MaxNotedRejections = 16;

    private readonly Dictionary<TopicPartition, Range> _ranges = [];

    /// <summary>Decides whether a transaction was committed, given some of its records. Null means unknown.</summary>
    public delegate Task<bool?> Check(string transaction, IReadOnlyList<SinkRecord> accepted);

    /// <summary>Takes the note from a committed offset, and returns the rest of its metadata.</summary>
    public string? Load(TopicPartition partition, OffsetAndMetadata committed)
    {
        if (committed.Metadata?.Split(Tag) is not [var rest, var note])
            return committed.Metadata;
        if (note.Split(':') is not [var transaction, var end, .. var rejected]
            || !long.TryParse(end, out var endOffset) || committed.Offset >= endOffset)
            return rest;
        var offsets = Array.ConvertAll(rejected, text => long.TryParse(text, out var offset) ? offset : -1);
        _ranges[partition] = new Range(transaction, committed.Offset, endOffset, offsets);
        return rest;
    }

    /// <summary>Adds a transaction. Its rejected records are already reported, so no range starts with one.</summary>
    public void Add(string transaction, IReadOnlyList<SinkRecord> records, IReadOnlyList<SinkRecord> rejected)
    {
        var rejectedOffsets = rejected.Select(record => (record.Origin, record.Offset)).ToHashSet();
        foreach (var offsets in records.GroupBy(record => record.Origin, record => record.Offset))
        {
            bool IsRejected(long offset) => rejectedOffsets.Contains((offsets.Key, offset));
            var end = offsets.Last() + 1;
            var start = offsets.FirstOrDefault(offset => !IsRejected(offset), end);
            var noted = offsets.Where(offset => offset > start && IsRejected(offset)).Take(MaxNotedRejections);
            _ranges[offsets.Key] = new Range(transaction, start, end, [.. noted]);
        }
    }

    public bool Covers(SinkRecord record) => RangeOf(record) is not null;

    public void Remove(IEnumerable<TopicPartition> partitions)
    {
        foreach (var partition in partitions)
            _ranges.Remove(partition);
    }

    /// <summary>Forgets the committed ranges whose end these records have reached. A recreated or truncated topic uses
    /// their offsets again for other records.</summary>
    public void RemovePassed(IReadOnlyList<SinkRecord> records)
    {
        if (_ranges.Count == 0)
            return;
        foreach (var record in records)
        {
            var range = _ranges.GetValueOrDefault(record.Origin);
            if (range is { IsCommitted: true } && record.Offset + 1 >= range.End)
                _ranges.Remove(record.Origin);
        }
    }

    /// <summary>Commits the notes, and returns the offsets that the worker may commit without erasing one.</summary>
    public async ValueTask<IReadOnlyDictionary<TopicPartition, long>> SaveAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        Remove([.. _ranges.Keys.Where(partition => offsets.GetValueOrDefault(partition) >= _ranges[partition].End)]);
        if (_ranges.Count == 0)
            return offsets;
        await TryCommitStartsAsync(_ranges, range => range.Note, cancellation);
        return offsets.Where(offset => !_ranges.ContainsKey(offset.Key)).ToDictionary();
    }

    /// <summary>Returns the records that the database does not have yet.</summary>
    /// <exception cref="ConnectException">The database does not show the outcome of a transaction.</exception>
    public async ValueTask<IReadOnlyList<SinkRecord>> WithoutCommittedAsync(
        IReadOnlyList<SinkRecord> records, Check check, CancellationToken cancellation)
    {
        if (_ranges.Count == 0)
            return records;
        var unknown = records.Where(record => RangeOf(record) is { IsCommitted: false })
            .GroupBy(record => _ranges[record.Origin].Transaction).ToList();
        foreach (var transaction in unknown)
        {
            var wasCommitted = await check(
                transaction.Key, [.. transaction.Where(record => _ranges[record.Origin].HasAccepted(record))]);
            var ranges = _ranges.Where(range => range.Value.Transaction == transaction.Key).ToDictionary();
            if (wasCommitted == true)
            {
                foreach (var range in ranges.Values)
                    range.IsCommitted = true;
                continue;
            }
            // A note that outlived this decision would mistake the next attempt's rows for those of the first.
            if (!await TryCommitStartsAsync(ranges, _ => "", cancellation))
                throw new RetriableException("The offsets could not be committed before repeating a transaction.");
            Remove(ranges.Keys);
            if (wasCommitted is null)
                throw Undecided(ranges);
        }
        return [.. records.Where(record => RangeOf(record) is null)];
    }

    private static ConnectException Undecided(Dictionary<TopicPartition, Range> ranges)
    {
        var records = string.Join(", ", ranges.Select(one => $"{one.Key} from offset {one.Value.Start}"));
        var ends = string.Join(", ", ranges.Select(one => $"{one.Key} to {one.Value.End}"));
        return new($"The database did not confirm the commit of the records of {records}, and the table has no "
            + "unique key that tells them from earlier rows. If it has the records, stop the connector and set the "
            + $"offsets of {ends}. Otherwise, restart the task. A unique key on the written columns prevents this.");
    }

    private Range? RangeOf(SinkRecord record) =>
        _ranges.TryGetValue(record.Origin, out var range) && record.Offset < range.End ? range : null;

    private ValueTask<bool> TryCommitStartsAsync(
        Dictionary<TopicPartition, Range> ranges, Func<Range, string> noteOf, CancellationToken cancellation)
    {
        var starts = ranges.ToDictionary(one => one.Key,
            one => new OffsetAndMetadata(one.Value.Start, Metadata: history.Metadata + noteOf(one.Value)));
        return context.TryCommitAsync(starts, cancellation);
    }

    /// <summary>The offsets that a transaction has written from one partition.</summary>
    /// <param name="Transaction">Its id.</param>
    /// <param name="Start">Its first accepted record, with which a successor starts.</param>
    /// <param name="End">The offset after its last record.</param>
    /// <param name="Rejected">Its next rejected records. A duplicate among them looks like a committed row.</param>
    private sealed record Range(string Transaction, long Start, long End, long[] Rejected)
    {
        public bool IsCommitted { get; set; }

        public string Note => $"{Tag}{Transaction}:{string.Join(':', Rejected.Prepend(End))}";

        /// <summary>False also if the list of rejected records is full before the record.</summary>
        public bool HasAccepted(SinkRecord record)
        {
            var knownEnd = Rejected.Length < MaxNotedRejections ? End : Rejected[^1];
            return record.Offset >= Start && record.Offset < knownEnd && !Rejected.Contains(record.Offset);
        }
    }
}
