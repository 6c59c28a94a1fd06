using System.Buffers.Binary;

namespace Platform.Streams.State;

/// <summary>Compares and builds the keys of stores. Numbers are big-endian and not negative, so their bytes sort as they do.</summary>
internal sealed class ByteKeys : IEqualityComparer<byte[]>, IComparer<byte[]>
{
    public static ByteKeys Comparer { get; } = new();

    public static byte[] Of(long number)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }

    public static long NumberAt(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadInt64BigEndian(bytes[offset..]);

    /// <summary>Prepends the length, so that no result is a prefix of another.</summary>
    public static byte[] Delimit(ReadOnlySpan<byte> part)
    {
        var bytes = new byte[sizeof(int) + part.Length];
        BinaryPrimitives.WriteInt32BigEndian(bytes, part.Length);
        part.CopyTo(bytes.AsSpan(sizeof(int)));
        return bytes;
    }

    /// <summary>Reads a part that <see cref="Delimit"/> wrote, and moves <paramref name="rest"/> past it.</summary>
    public static ReadOnlyMemory<byte> TakeDelimited(ref ReadOnlyMemory<byte> rest)
    {
        var part = rest.Slice(sizeof(int), BinaryPrimitives.ReadInt32BigEndian(rest.Span));
        rest = rest[(sizeof(int) + part.Length)..];
        return part;
    }

    /// <summary>The first key after all keys that start with <paramref name="prefix"/>, which must have a byte below 255.</summary>
    public static byte[] EndOf(ReadOnlySpan<byte> prefix)
    {
        var end = prefix.TrimEnd(byte.MaxValue).ToArray();
        end[^1]++;
        return end;
    }

    public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

    public int GetHashCode(byte[] obj)
    {
        var hash = new HashCode();
        hash.AddBytes(obj);
        return hash.ToHashCode();
    }

    public int Compare(byte[]? x, byte[]? y) => x.AsSpan().SequenceCompareTo(y);
}
