using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Numerics;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>
/// Names one delivery. A checksum keeps a damaged receipt from naming another one. A receipt is not a credential:
/// every request is authorized by itself.
/// </summary>
/// <param name="QueueId">The id of the queue.</param>
/// <param name="MessageId">The id that the message has during this delivery.</param>
/// <param name="DeadlineMs">The end of the first visibility timeout. It selects the error of a stale receipt.</param>
internal readonly record struct Receipt(long QueueId, long MessageId, long DeadlineMs)
{
    private const int Size = (3 * sizeof(long)) + sizeof(uint);

    public static Receipt? Parse(string? text)
    {
        Span<byte> bytes = stackalloc byte[Size];
        if (Base64Url.DecodeFromChars(text, bytes, out _, out var length) != OperationStatus.Done || length != Size)
            return null;
        var receipt = new Receipt(
            BinaryPrimitives.ReadInt64BigEndian(bytes), BinaryPrimitives.ReadInt64BigEndian(bytes[8..]),
            BinaryPrimitives.ReadInt64BigEndian(bytes[16..]));
        return BinaryPrimitives.ReadUInt32BigEndian(bytes[24..]) == receipt.Checksum() ? receipt : null;
    }

    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[Size];
        BinaryPrimitives.WriteInt64BigEndian(bytes, QueueId);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], MessageId);
        BinaryPrimitives.WriteInt64BigEndian(bytes[16..], DeadlineMs);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[24..], Checksum());
        return Base64Url.EncodeToString(bytes);
    }

    private uint Checksum()
    {
        var crc = BitOperations.Crc32C(uint.MaxValue, (ulong)QueueId);
        crc = BitOperations.Crc32C(crc, (ulong)MessageId);
        return BitOperations.Crc32C(crc, (ulong)DeadlineMs);
    }
}
