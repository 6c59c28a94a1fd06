using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records;

/// <summary>A topic in memory that answers as leaders do: whole batches, from the one that holds the offset on.</summary>
internal sealed class FakeTopic(int partitions) : IRecordSource
{
    private readonly List<Partition> _partitions = [.. Enumerable.Range(0, partitions).Select(static _ => new Partition())];

    /// <summary>Bytes after which an answer is full, so that the last partitions get nothing.</summary>
    public int MaxAnswerBytes { get; init; } = int.MaxValue;

    /// <summary>Called before each fetch.</summary>
    public Action OnFetch { get; set; } = static () => { };

    /// <summary>Partitions without a leader.</summary>
    public HashSet<int> Leaderless { get; } = [];

    /// <summary>Offsets that were asked for.</summary>
    public List<FetchFrom> Fetches { get; } = [];

    public int Partitions => _partitions.Count;

    public Partition this[int partition] => _partitions[partition];

    /// <summary>Appends a batch of text values.</summary>
    public FakeTopic Append(int partition, long timestampMs, params string?[] values)
    {
        _partitions[partition].Append(batch =>
        {
            foreach (var value in values)
                batch.Append(timestampMs, Encoding.UTF8.GetBytes($"key of {value}"), value is null ? null : Encoding.UTF8.GetBytes(value));
        });
        return this;
    }

    public Task<IReadOnlyDictionary<int, LogRange?>> RangesAsync(
        string topic, IReadOnlyCollection<int>? partitions, CancellationToken cancellation)
    {
        var wanted = Enumerable.Range(0, _partitions.Count).Where(partition => partitions?.Contains(partition) != false);
        return Task.FromResult<IReadOnlyDictionary<int, LogRange?>>(wanted.ToDictionary(static partition => partition, partition =>
            Leaderless.Contains(partition) ? (LogRange?)null
                : new LogRange(_partitions[partition].Start, _partitions[partition].End, _partitions[partition].StableEnd ?? _partitions[partition].End)));
    }

    public Task<IReadOnlyDictionary<int, long>> OffsetsAtAsync(
        string topic, IReadOnlyCollection<int> partitions, long timestampMs, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyDictionary<int, long>>(partitions
            .Select(partition => (partition, Batch: _partitions[partition].Batches.Find(batch => batch.Header.MaxTimestamp >= timestampMs)))
            .Where(static found => found.Batch.Bytes.Length > 0)
            .ToDictionary(static found => found.partition, static found => found.Batch.Header.BaseOffset));

    public int LastMaxBytes { get; private set; }

    public Task<FetchedData> FetchAsync(string topic, IReadOnlyList<FetchFrom> from, int maxBytes, CancellationToken cancellation)
    {
        OnFetch();
        cancellation.ThrowIfCancellationRequested();
        Fetches.AddRange(from);
        LastMaxBytes = maxBytes;
        var left = MaxAnswerBytes;
        var answers = new List<PartitionData>();
        foreach (var one in from)
        {
            var records = left > 0 ? _partitions[one.Partition].Read(one, Math.Min(left, maxBytes)) : [];
            left -= records.Length;
            answers.Add(_partitions[one.Partition].Answer(one, records));
        }
        return Task.FromResult(new FetchedData(answers, []));
    }

    /// <summary>One partition.</summary>
    internal sealed class Partition
    {
        public List<RecordBatch> Batches { get; } = [];

        public List<FetchResponse.AbortedTransaction> Aborted { get; } = [];

        public long Start { get; set; }

        public long End { get; set; }

        public long? StableEnd { get; set; }

        public ErrorCode Error { get; set; }

        public void Append(Action<RecordBatchBuilder> fill)
        {
            using var builder = new RecordBatchBuilder { BaseOffset = End };
            fill(builder);
            var batch = RecordBatch.Parse(builder.Build());
            Batches.Add(batch);
            End = batch.Header.NextOffset;
        }

        public byte[] Read(FetchFrom from, int maxBytes)
        {
            var read = new List<byte>();
            foreach (var batch in Batches.Where(batch => batch.Header.LastOffset >= from.Offset && !(from.IsStable && batch.Header.LastOffset >= StableEnd)))
            {
                if (read.Count > 0 && read.Count + batch.Bytes.Length > maxBytes)
                    break;
                read.AddRange(batch.Bytes.Span);
            }
            return [.. read];
        }

        public PartitionData Answer(FetchFrom from, byte[] records) => Error != ErrorCode.None
            ? new PartitionData(from.Partition, Error, default, from.IsStable, null, Start, End)
            : new PartitionData(from.Partition, ErrorCode.None, records, from.IsStable, from.IsStable ? Aborted : null, Start, End);
    }
}
