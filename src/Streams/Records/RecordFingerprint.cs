using System.IO.Hashing;

namespace Platform.Streams.Records;

/// <summary>
/// Identifies the record at an offset. Unlike a topic id or a leader epoch, it stays the same in a restored backup,
/// and changes whenever a log loses the record and uses its offset again.
/// </summary>
internal readonly record struct RecordFingerprint(long Offset, uint Hash)
{
    /// <summary>The hash is stored, so this limit and the algorithm must not change.</summary>
    private const int MaxHashedBytes = 1_024;

    /// <summary>Exposes a truncation after compaction has removed the record. It is -1 if unknown.</summary>
    public int LeaderEpoch { get; init; } = -1;

    /// <summary>Whether it has a value and no committed record follows it, so that its absence is a loss.</summary>
    public bool SurvivesCompaction { get; init; }

    /// <summary>Whether it is the last tombstone of a transaction, so that the next offset is a marker.</summary>
    public bool PrecedesMarker { get; init; }

    /// <summary>Whether the log start offset has passed it while the task knew that the log was intact.</summary>
    public bool IsExpired { get; init; }

    public static RecordFingerprint Of(
        long offset, long timestamp, ReadOnlyMemory<byte>? key, ReadOnlyMemory<byte>? value) =>
        new(offset, (uint)HashOf(value, HashOf(key, timestamp)));

    private static long HashOf(ReadOnlyMemory<byte>? data, long seed)
    {
        var bytes = data.GetValueOrDefault().Span;
        return (long)XxHash3.HashToUInt64(bytes[..Math.Min(bytes.Length, MaxHashedBytes)], seed);
    }
}
