using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Platform.Client.Admin;

namespace Platform.Connectors.Mirror;

/// <summary>The keys and values of MirrorMaker's own topics, in Apache Kafka's binary format.</summary>
internal static class MirrorRecords
{
    private const short Version = 0;

    private static readonly Schema OptionalBytes = Schema.Bytes.Optional();

    public static SchemaAndValue Data(byte[]? bytes) => new(OptionalBytes, bytes);

    public static byte[] HeartbeatKey(string sourceAlias, string targetAlias) => [.. Text(sourceAlias), .. Text(targetAlias)];

    public static byte[] HeartbeatValue(long timestampMs) => [.. BigEndian(Version), .. BigEndian(timestampMs)];

    public static byte[] CheckpointKey(string group, TopicPartition target) => [.. Text(group), .. OffsetSyncKey(target)];

    public static byte[] CheckpointValue(OffsetAndMetadata upstream, long downstream) =>
        [.. BigEndian(Version), .. BigEndian(upstream.Offset), .. BigEndian(downstream), .. Text(upstream.Metadata ?? "")];

    public static byte[] OffsetSyncKey(TopicPartition source) => [.. Text(source.Topic), .. BigEndian(source.Partition)];

    public static byte[] OffsetSyncValue(OffsetSync sync) => [.. BigEndian(sync.Upstream), .. BigEndian(sync.Downstream)];

    /// <summary>Returns null for a record in another format.</summary>
    public static (TopicPartition Source, OffsetSync Sync)? ReadOffsetSync(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        const int Framing = sizeof(short) + sizeof(int);
        if (value.Length != 2 * sizeof(long) || key.Length < Framing || BinaryPrimitives.ReadInt16BigEndian(key) != key.Length - Framing)
            return null;
        var source = new TopicPartition(Encoding.UTF8.GetString(key[sizeof(short)..^sizeof(int)]), BinaryPrimitives.ReadInt32BigEndian(key[^sizeof(int)..]));
        return (source, new OffsetSync(BinaryPrimitives.ReadInt64BigEndian(value), BinaryPrimitives.ReadInt64BigEndian(value[sizeof(long)..])));
    }

    private static byte[] Text(string text) => [.. BigEndian(checked((short)Encoding.UTF8.GetByteCount(text))), .. Encoding.UTF8.GetBytes(text)];

    private static byte[] BigEndian<T>(T number) where T : IBinaryInteger<T>
    {
        var bytes = new byte[number.GetByteCount()];
        number.WriteBigEndian(bytes);
        return bytes;
    }
}
