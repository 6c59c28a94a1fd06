namespace Platform.Storage.Batches;

/// <summary>The offsets of batches that come from a backup, or the reason to reject them (ADR 33). Their records are not decompressed:
/// a broker validated them when they were first produced.</summary>
internal readonly record struct RestoredRecords(long FirstOffset, long LastOffset, long MaxTimestamp, string? Problem = null)
{
    internal static RestoredRecords Check(ReadOnlySpan<byte> records)
    {
        if (records.Length < RecordBatchHeader.Size)
            return Rejected($"{records.Length} bytes are too few for a record batch");
        var first = RecordBatchHeader.Read(records).BaseOffset;
        var next = first;
        var maxTimestamp = -1L;
        while (!records.IsEmpty)
        {
            if (FindProblem(records, next) is { } problem)
                return Rejected($"the batch at offset {next} {problem}");
            var header = RecordBatchHeader.Read(records);
            next = header.NextOffset;
            maxTimestamp = Math.Max(maxTimestamp, header.MaxTimestamp);
            records = records[header.SizeInBytes..];
        }
        // One append goes into one segment, whose indexes store relative offsets in 32 bits.
        if (next <= first || next - first > int.MaxValue)
            return Rejected($"the batches span more than {int.MaxValue} offsets");
        return new RestoredRecords(first, next - 1, maxTimestamp);
    }

    /// <summary>Skips the checked batches that end before an offset.</summary>
    internal static Span<byte> From(Span<byte> records, long offset)
    {
        while (!records.IsEmpty && RecordBatchHeader.Read(records) is var header && header.LastOffset < offset)
            records = records[header.SizeInBytes..];
        return records;
    }

    private static string? FindProblem(ReadOnlySpan<byte> records, long expectedOffset)
    {
        if (records.Length < RecordBatchHeader.Size)
            return "is truncated";
        var header = RecordBatchHeader.Read(records);
        if (!HeaderScanner.IsPlausible(header) || header.SizeInBytes > records.Length)
            return "has an invalid header";
        if (!RecordBatchHeader.IsValidCrc(records[..header.SizeInBytes]))
            return "does not match its CRC";
        if (header.BaseOffset != expectedOffset)
            return $"is missing: the next one starts at {header.BaseOffset}";
        if (header.RecordCount < 0 || header.RecordCount - 1 > header.LastOffsetDelta)
            return $"declares {header.RecordCount} records";
        // This cluster will assign the same producer ids to other producers.
        if (header.HasProducerId || header.IsTransactional)
            return "has a producer id, or belongs to a transaction";
        return null;
    }

    private static RestoredRecords Rejected(string problem) => new(-1, -1, -1, problem);
}
