using System.Collections.Concurrent;
using Platform.Client.Consuming;
using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Operations.Monitoring;

/// <summary>Reads the oldest unconsumed record at the positions of lagging groups.</summary>
internal sealed class NextRecordReader(IRecordSource records, LimitedQuestions questions)
{
    /// <summary>A broker returns the first batch of a response whatever its size, so a partition with a larger batch is read in a later sample.</summary>
    private const int MaxBytesPerPartition = 16 * 1024;

    private const int MinBytesPerPartition = 1024;

    private const int MaxDecompressedBytes = 64 * 1024 * 1024;

    private const int MaxRememberedTopics = 1_000;

    /// <summary>The bytes per partition that each topic's next read needs. These reads count as the brokers' bytes out, so on a quiet cluster,
    /// reading the maximum would dominate the throughput chart.</summary>
    private readonly ConcurrentDictionary<string, int> _fetchBytes = new(StringComparer.Ordinal);

    /// <summary>Sends one fetch per topic and leader. A position is missing from the result if the response had no room for it.</summary>
    /// <param name="positions">At most one position per partition.</param>
    /// <param name="cancellation">Cancels the reads.</param>
    public async Task<IReadOnlyDictionary<LogPosition, NextRecord>> ReadAsync(IReadOnlyList<LogPosition> positions, CancellationToken cancellation)
    {
        if (_fetchBytes.Count > MaxRememberedTopics)
            _fetchBytes.Clear();
        var topics = await Task.WhenAll(positions.GroupBy(static position => position.Partition.Topic).Select(async topic =>
            await questions.TryAsync(limited => ReadTopicAsync(topic.Key, [.. topic], limited), cancellation)
            ?? topic.ToDictionary(static position => position, static position => new NextRecord(position.Offset, NextRecordKind.Unreadable))));
        return topics.SelectMany(static found => found).ToDictionary();
    }

    private async Task<Dictionary<LogPosition, NextRecord>> ReadTopicAsync(string topic, LogPosition[] positions, CancellationToken cancellation)
    {
        var byPartition = positions.ToDictionary(static position => position.Partition.Partition);
        FetchFrom[] from = [.. positions.Select(static position => new FetchFrom(position.Partition.Partition, position.Offset, IsStable: false))];
        var bytes = _fetchBytes.GetValueOrDefault(topic, MaxBytesPerPartition);
        using var response = await records.FetchAsync(topic, from, bytes, cancellation);
        var needed = response.Partitions.Select(data => BytesNeeded(data, bytes)).DefaultIfEmpty(bytes).Max();
        _fetchBytes[topic] = (int)Math.Clamp(needed, MinBytesPerPartition, MaxBytesPerPartition);

        var found = new Dictionary<LogPosition, NextRecord>();
        foreach (var data in response.Partitions)
        {
            var position = byPartition[data.Partition];
            if (Find(data, position.Offset) is { } next)
                found[position] = next;
        }
        // Without this, positions for which a broker never sends data would be read again every second.
        if (found.Count == 0)
            found[positions[0]] = new NextRecord(positions[0].Offset, NextRecordKind.Unreadable);
        await SkipAbortedAsync(topic, found, cancellation);
        return found;
    }

    // The marker of a long transaction is not in the response. A read_committed fetch lists the aborted transactions.
    private async Task SkipAbortedAsync(
        string topic, Dictionary<LogPosition, NextRecord> found, CancellationToken cancellation)
    {
        var positions = found.Keys.Where(position => found[position].MayBeAborted)
            .ToDictionary(static position => position.Partition.Partition);
        if (positions.Count == 0)
            return;
        FetchFrom[] from = [.. positions.Select(one => new FetchFrom(one.Key, one.Value.Offset, IsStable: true))];
        using var response = await records.FetchAsync(topic, from, MaxBytesPerPartition, cancellation);
        foreach (var data in response.Partitions)
        {
            var position = positions[data.Partition];
            if (Find(data, position.Offset) is { } next && next.Offset > found[position].Offset)
                found[position] = next;
        }
    }

    // Twice the first batch leaves room for a larger one. A transactional batch must be read together with its marker.
    private static long BytesNeeded(PartitionData data, int requested)
    {
        // The batch did not fit.
        if (data.Records.Length < RecordBatchHeader.Size)
            return 2L * requested;
        var header = RecordBatchHeader.Read(data.Records.Span);
        return header.IsTransactional ? MaxBytesPerPartition : 2L * header.SizeInBytes;
    }

    private static NextRecord? Find(PartitionData data, long offset)
    {
        if (data.Error != ErrorCode.None)
            return new NextRecord(offset, NextRecordKind.Unreadable);
        try
        {
            return FindInBatches(data, offset);
        }
        catch (CorruptRecordException)
        {
            return new NextRecord(offset, NextRecordKind.Unreadable);
        }
    }

    private static NextRecord? FindInBatches(PartitionData data, long offset)
    {
        var batches = new List<RecordBatch>();
        foreach (var batch in RecordBatches.In(data.Records))
            batches.Add(batch);
        if (batches.Count == 0)
            return null;

        var aborted = new AbortedTransactions(data.Aborted);
        for (var index = 0; index < batches.Count; index++)
        {
            var isAborted = data.IsStable ? false : IsAborted(batches, index);
            if (aborted.Hides(batches[index]) || isAborted == true)
                continue;
            foreach (var record in batches[index].Records(MaxDecompressedBytes))
            {
                if (record.Offset < offset)
                    continue;
                return new NextRecord(record.Offset, NextRecordKind.Record)
                {
                    TimestampMs = record.Timestamp >= 0 ? record.Timestamp : null,
                    HasKey = record.Key is not null,
                    MayBeAborted = isAborted is null,
                };
            }
        }
        return new NextRecord(Math.Max(offset, batches[^1].Header.NextOffset), NextRecordKind.NoRecord);
    }

    // Null without the marker. The first fetch is not read_committed, which returns nothing behind an open transaction.
    private static bool? IsAborted(List<RecordBatch> batches, int index)
    {
        var header = batches[index].Header;
        if (!header.IsTransactional)
            return false;
        var marker = batches.FindIndex(index, batch => batch.Header.IsControl && batch.Header.ProducerId == header.ProducerId);
        return marker >= 0 ? AbortedTransactions.IsAbortMarker(batches[marker]) : null;
    }
}
