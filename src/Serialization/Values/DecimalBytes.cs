using System.Numerics;

namespace Platform.Serialization.Values;

/// <summary>A decimal as Avro and Kafka Connect store it: the unscaled number in big-endian two's complement.</summary>
internal static class DecimalBytes
{
    /// <summary>A byte holds more than two decimal digits.</summary>
    private const int MaxBytes = BigDecimal.MaxDigits / 2;

    public static Value Read(DataType type, ReadOnlySpan<byte> bytes)
    {
        var scale = type.Scale ?? 0;
        if (bytes.Length > MaxBytes)
            throw new DataMismatchException($"the decimal has more than the limit of {BigDecimal.MaxDigits} digits");
        if (bytes.Length is 0 or > sizeof(long))
            return new BigDecimal(new BigInteger(bytes, isUnsigned: false, isBigEndian: true), scale);
        long unscaled = (sbyte)bytes[0];
        foreach (var next in bytes[1..])
            unscaled = (unscaled << 8) | next;
        return Value.FromDecimal(unscaled, scale);
    }

    /// <summary>Writes a decimal that already has the scale of <paramref name="type"/> and fits its size.</summary>
    public static byte[] Write(DataType type, BigDecimal value)
    {
        var length = value.Unscaled.GetByteCount();
        var bytes = new byte[Math.Max(type.Size ?? 0, length)];
        if (value.Unscaled.Sign < 0)
            Array.Fill(bytes, byte.MaxValue);
        value.Unscaled.TryWriteBytes(bytes.AsSpan(bytes.Length - length), out _, isUnsigned: false, isBigEndian: true);
        return bytes;
    }
}
