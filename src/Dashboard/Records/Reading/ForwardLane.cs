using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Reading;

/// <summary>Reads a partition from old to new.</summary>
internal sealed class ForwardLane<T> : Lane<T>
{
    private readonly long _begin;

    public ForwardLane(int partition, LogRange range, RangeReader<T> reader, LaneLimits limits, long begin)
        : base(partition, range, reader, limits)
    {
        _begin = Math.Clamp(begin, range.Start, Math.Max(range.Start, range.End));
        reader.Begin(_begin, range.End);
    }

    public override long Position => Ready.TryPeek(out var first) ? first.Offset : Reader.Next;

    public override PartitionCoverage Coverage => new(Partition, _begin, Position, Range.Start, Range.End, Problem);

    protected override bool IsAtEnd => Reader.Next >= Reader.End;

    public override bool IsBeyond(long timestampMs) => IsDone || Reader.LastTimestampMs >= timestampMs;

    protected override SchemaTag? Look(PartitionData data, CancellationToken cancellation)
    {
        var bytes = 0L;
        return Reader.Read(data, found =>
        {
            Ready.Enqueue(found);
            bytes += found.Size;
            return Ready.Count < Limits.Records && bytes < Limits.Bytes;
        }, cancellation);
    }
}
