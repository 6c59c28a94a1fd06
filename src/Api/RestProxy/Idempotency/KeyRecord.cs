using System.Buffers.Binary;

namespace Platform.Api.RestProxy.Idempotency;

internal enum KeyRecordType : byte
{
    /// <summary>A request is about to take effect. Its payload says how a retry can complete it, if it can.</summary>
    Claim = 1,

    /// <summary>The request is complete. The payload is its response.</summary>
    Response = 2,

    /// <summary>The request has failed, and may run again.</summary>
    Release = 3,
}

/// <summary>The fixed part of a record in the topic of idempotency keys. Every proxy parses it for every key.</summary>
/// <param name="Type">What has happened.</param>
/// <param name="Id">A digest of the caller, the path and the key.</param>
/// <param name="RequestDigest">A digest of the query and the body.</param>
/// <param name="ClaimOffset">The claim that this record replaces or ends, or <see cref="KeyState.NoOffset"/>.</param>
/// <param name="ExpiresAtMs">The end of the key's lifetime.</param>
internal readonly record struct KeyRecord(
    KeyRecordType Type, UInt128 Id, long RequestDigest, long ClaimOffset, long ExpiresAtMs)
{
    public const int Size = ExpiresAt + sizeof(long);

    private const int IdAt = 1;
    private const int DigestAt = IdAt + 16;
    private const int ClaimAt = DigestAt + sizeof(long);
    private const int ExpiresAt = ClaimAt + sizeof(long);

    /// <summary>Returns null for a record of another program or of a later release.</summary>
    public static KeyRecord? Decode(ReadOnlySpan<byte> value)
    {
        if (value.Length < Size || (KeyRecordType)value[0] is < KeyRecordType.Claim or > KeyRecordType.Release)
            return null;
        return new KeyRecord(
            (KeyRecordType)value[0],
            BinaryPrimitives.ReadUInt128BigEndian(value[IdAt..]),
            BinaryPrimitives.ReadInt64BigEndian(value[DigestAt..]),
            BinaryPrimitives.ReadInt64BigEndian(value[ClaimAt..]),
            BinaryPrimitives.ReadInt64BigEndian(value[ExpiresAt..]));
    }

    public byte[] Encode(ReadOnlySpan<byte> payload)
    {
        var value = new byte[Size + payload.Length];
        value[0] = (byte)Type;
        BinaryPrimitives.WriteUInt128BigEndian(value.AsSpan(IdAt), Id);
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(DigestAt), RequestDigest);
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(ClaimAt), ClaimOffset);
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(ExpiresAt), ExpiresAtMs);
        payload.CopyTo(value.AsSpan(Size));
        return value;
    }
}
