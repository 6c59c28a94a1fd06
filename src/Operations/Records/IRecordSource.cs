using Platform.Protocol.Messages;

namespace Platform.Operations.Records;

/// <summary>What of a partition can be read.</summary>
/// <param name="Start">Offset of its first record.</param>
/// <param name="End">Offset behind its last record.</param>
/// <param name="StableEnd">Offset behind the last record that no open transaction holds back.</param>
internal readonly record struct LogRange(long Start, long End, long StableEnd);

/// <summary>Where to read on in a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">Offset of the next record.</param>
/// <param name="IsStable">True below the stable end: then the leader also tells which transactions were aborted.</param>
internal readonly record struct FetchFrom(int Partition, long Offset, bool IsStable);

/// <summary>What a leader answered about a partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Error">Why it did not answer, or none.</param>
/// <param name="Records">Batches, one after the other; valid until the answer is disposed of.</param>
/// <param name="IsStable">True when the leader was asked to tell of aborted transactions.</param>
/// <param name="Aborted">Transactions among them that were aborted.</param>
/// <param name="Start">Offset of its first record, or -1.</param>
/// <param name="End">Offset behind its last record.</param>
internal sealed record PartitionData(
    int Partition, ErrorCode Error, ReadOnlyMemory<byte> Records, bool IsStable,
    IReadOnlyList<FetchResponse.AbortedTransaction>? Aborted, long Start, long End);

/// <summary>Answers of leaders, and the memory in which their records lie.</summary>
internal sealed class FetchedData(IReadOnlyList<PartitionData> partitions, IReadOnlyList<IDisposable> frames) : IDisposable
{
    public IReadOnlyList<PartitionData> Partitions => partitions;

    public void Dispose()
    {
        foreach (var frame in frames)
            frame.Dispose();
    }
}

/// <summary>Where records come from: a cluster, or what a test has put there.</summary>
internal interface IRecordSource
{
    /// <summary>What can be read of each partition of a topic; null for one that nobody leads just now.</summary>
    /// <exception cref="Platform.Client.KafkaException">There is no such topic, or nobody can be asked.</exception>
    Task<IReadOnlyDictionary<int, LogRange?>> RangesAsync(string topic, IReadOnlyCollection<int>? partitions, CancellationToken cancellation);

    /// <summary>The first offset at or after a time; partitions without one are left out.</summary>
    Task<IReadOnlyDictionary<int, long>> OffsetsAtAsync(
        string topic, IReadOnlyCollection<int> partitions, long timestampMs, CancellationToken cancellation);

    /// <summary>Reads on, where there is something.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="from">Where; those at the end get nothing when the answer is full.</param>
    /// <param name="maxBytes">Bytes to take from each partition, roughly.</param>
    /// <param name="cancellation">Gives up.</param>
    Task<FetchedData> FetchAsync(string topic, IReadOnlyList<FetchFrom> from, int maxBytes, CancellationToken cancellation);
}
