using System.Buffers.Binary;
using System.IO.Hashing;
using System.Numerics;
using System.Text;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>
/// COUNT_DISTINCT. A small state is the list of the values' 64-bit hashes, which gives an exact count. When the list is as large as the registers of a
/// HyperLogLog sketch, it becomes such a sketch, with a standard error of 0.8%. The length of the state tells which of the two it is.
/// </summary>
internal static class DistinctCount
{
    private const int IndexBits = 14;
    private const int Registers = 1 << IndexBits;
    private const int HashSize = sizeof(ulong);
    private const int MaxRank = 64 - IndexBits + 1;

    public static SqlFunction Function =>
        new SqlFunction("COUNT_DISTINCT", $"Counts the distinct values that are not null. From {Registers / HashSize} values, the count is an estimate.")
            .Aggregate("value ANY -> BIGINT", Bind);

    private static BoundAggregate Bind(CallSite call)
    {
        var (type, evaluate) = call.Arguments[0];
        Value AddRow(Value state, Value[] row) => evaluate(row) is { IsNull: false } value ? Add(state, Hash(type, value)) : state;
        return new BoundAggregate(call.ResultType, Array.Empty<byte>(), AddRow, Merge) { Result = state => Count(state.AsBytes().Span) };
    }

    // States outlive the process, so the hash must not have a random seed as GetHashCode has.
    private static ulong Hash(SqlType type, Value value)
    {
        var text = value.Kind switch
        {
            ValueKind.Time or ValueKind.Date or ValueKind.Timestamp => SqlTimes.Milliseconds(value).ToString(CultureInfo.InvariantCulture),
            ValueKind.Array or ValueKind.Map => JsonText.Of(type, value),
            _ => value.ToString(),
        };
        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text));
    }

    private static Value Add(Value state, ulong hash)
    {
        var bytes = state.AsBytes().Span;
        if (bytes.Length == Registers)
        {
            if (bytes[IndexOf(hash)] >= RankOf(hash))
                return state;
            var registers = bytes.ToArray();
            registers[IndexOf(hash)] = RankOf(hash);
            return registers;
        }
        for (var offset = 0; offset < bytes.Length; offset += HashSize)
        {
            if (HashAt(bytes, offset) == hash)
                return state;
        }
        var hashes = new byte[bytes.Length + HashSize];
        bytes.CopyTo(hashes);
        BinaryPrimitives.WriteUInt64LittleEndian(hashes.AsSpan(bytes.Length), hash);
        return hashes.Length == Registers ? ToSketch(hashes) : hashes;
    }

    private static Value Merge(Value left, Value right)
    {
        if (left.AsBytes().Length < right.AsBytes().Length)
            return Merge(right, left);
        var smaller = right.AsBytes().Span;
        if (smaller.Length < Registers)
        {
            for (var offset = 0; offset < smaller.Length; offset += HashSize)
                left = Add(left, HashAt(smaller, offset));
            return left;
        }
        var registers = left.AsBytes().ToArray();
        for (var index = 0; index < Registers; index++)
            registers[index] = Math.Max(registers[index], smaller[index]);
        return registers;
    }

    private static byte[] ToSketch(ReadOnlySpan<byte> hashes)
    {
        var registers = new byte[Registers];
        for (var offset = 0; offset < hashes.Length; offset += HashSize)
        {
            var hash = HashAt(hashes, offset);
            registers[IndexOf(hash)] = Math.Max(registers[IndexOf(hash)], RankOf(hash));
        }
        return registers;
    }

    private static long Count(ReadOnlySpan<byte> state)
    {
        if (state.Length < Registers)
            return state.Length / HashSize;
        Span<int> counts = stackalloc int[MaxRank + 1];
        foreach (var rank in state)
            counts[rank]++;
        var sum = 0.0;
        for (var rank = 0; rank <= MaxRank; rank++)
            sum += Math.ScaleB(counts[rank], -rank);
        var estimate = 0.7213 / (1 + (1.079 / Registers)) * Registers * Registers / sum;
        // Linear counting is more accurate while many registers are empty.
        if (estimate <= 2.5 * Registers && counts[0] > 0)
            estimate = Registers * Math.Log((double)Registers / counts[0]);
        return Math.Max((long)Math.Round(estimate), Registers / HashSize);
    }

    private static ulong HashAt(ReadOnlySpan<byte> hashes, int offset) => BinaryPrimitives.ReadUInt64LittleEndian(hashes[offset..]);

    private static int IndexOf(ulong hash) => (int)(hash >> (64 - IndexBits));

    private static byte RankOf(ulong hash) => (byte)Math.Min(BitOperations.LeadingZeroCount(hash << IndexBits) + 1, MaxRank);
}
