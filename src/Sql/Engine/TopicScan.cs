using System.Runtime.CompilerServices;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Takes a record whose memory is valid only during the call.</summary>
internal delegate void RecordVisitor(TopicPartition partition, in Record record);

/// <summary>
/// Reads a snapshot without copying records. The partitions take turns, so that the oldest records of each are read
/// before retention deletes them.
/// </summary>
internal sealed class TopicScan(BatchFetcher fetcher, TopicSnapshot snapshot, RecordVisitor visit)
{
    /// <summary>The current response, the next one, and a decompressed batch.</summary>
    public const int BufferBytes = 3 * BatchFetcher.MaxBytes;

    /// <summary>A broker delays a response without records, so this many in a row take about a minute.</summary>
    private const int MaxEmptyFetches = 120;

    private readonly Queue<KeyValuePair<TopicPartition, LogRange>> _remaining =
        new(snapshot.Ranges.Where(static range => range.Value.Start < range.Value.End));

    /// <summary>Whether compaction had removed any of the records.</summary>
    public bool HasGaps { get; private set; }

    /// <summary>Visits the records. After each batch, it returns the number of offsets read so far.</summary>
    public async IAsyncEnumerable<long> RunAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var read = 0L;
        var emptyFetches = 0;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var next = FetchNext(stop.Token);
        try
        {
            while (next is not null)
            {
                using var fetched = await next;
                var (partition, range) = _remaining.Dequeue();
                var reached = Math.Clamp(fetched.NextOffsetOf(partition), range.Start, range.End);
                emptyFetches = reached == range.Start ? emptyFetches + 1 : 0;
                if (emptyFetches == MaxEmptyFetches)
                {
                    throw new SqlServiceException(SqlErrorCodes.Unavailable, $"The leader of {partition} does not "
                        + $"return offset {reached}, which existed when the query started. Run the query again.");
                }
                HasGaps = HasGaps || fetched.HasGaps(partition, range.Start);
                if (reached < range.End)
                    _remaining.Enqueue(new(partition, range with { Start = reached }));
                next = FetchNext(stop.Token);
                // A long scan must not keep its thread from other requests.
                await Task.Yield();
                foreach (var batch in fetched.CommittedOf(partition).TakeWhile(one => one.Header.BaseOffset < reached))
                {
                    Visit(partition, range, batch, cancellation);
                    yield return read + Math.Clamp(batch.Header.NextOffset, range.Start, reached) - range.Start;
                }
                read += reached - range.Start;
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Background.WhenEnded(next ?? Task.CompletedTask);
        }
    }

    private Task<FetchedBatches>? FetchNext(CancellationToken cancellation) => _remaining.TryPeek(out var next)
        ? fetcher.FetchAsync(new() { [next.Key] = next.Value.Start }, BatchFetcher.MaxBytes, cancellation)
        : null;

    private void Visit(TopicPartition partition, LogRange range, RecordBatch batch, CancellationToken cancellation)
    {
        using var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
        while (records.MoveNext())
        {
            cancellation.ThrowIfCancellationRequested();
            var record = records.Current;
            if (record.Offset >= range.Start && record.Offset < range.End)
                visit(partition, record);
        }
    }
}
