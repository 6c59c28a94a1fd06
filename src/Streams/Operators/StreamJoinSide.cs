using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>A buffered record of a stream-stream join.</summary>
/// <param name="Value">The value of the record.</param>
/// <param name="IsUnmatched">Whether the record must be sent alone when its window closes.</param>
internal readonly record struct JoinCandidate<TValue>(TValue Value, bool IsUnmatched)
{
    public static Codec<JoinCandidate<TValue>> CodecOf(Codec<TValue> values) => new(
        candidate => [(byte)(candidate.IsUnmatched ? 1 : 0), .. values.Write(candidate.Value)],
        data => new(values.Read(data!.Value[1..]), data.Value.Span[0] == 1));
}

/// <summary>One input of a stream-stream join.</summary>
/// <param name="Id">Identifies the side in timers.</param>
/// <param name="Records">The records that can still match.</param>
/// <param name="Before">How much earlier than a record of this side its match may be.</param>
/// <param name="After">How much later than a record of this side its match may be.</param>
/// <param name="KeepsUnmatched">Whether a record without a match is a result.</param>
/// <param name="Values">The codec of the values.</param>
internal sealed record StreamJoinSide<TKey, TValue>(
    byte Id, TimeSeriesStore<TKey, JoinCandidate<TValue>> Records, long Before, long After, bool KeepsUnmatched,
    Codec<TValue> Values);
