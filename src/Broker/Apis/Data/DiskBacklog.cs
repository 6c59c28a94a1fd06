using Platform.Broker.Network;
using Platform.Broker.Replication;

namespace Platform.Broker.Apis.Data;

/// <summary>Looks up the first partition of a produce request. For librdkafka, that is the only one.</summary>
internal sealed class DiskBacklog(ReplicaManager replicas) : IDiskBacklog
{
    private const short FirstVersionWithTopicIds = 13;

    public bool IsAnyDiskSlow => replicas.IsAnyDiskSlow;

    public bool WouldWait(ReadOnlyMemory<byte> start)
    {
        if (FirstPartition(start) is not { } id)
            return false;
        var partition = id.TopicId != Uuid.Zero ? replicas.Find(id.TopicId, id.Partition) : replicas.Find(id.TopicPartition);
        return partition is not null && partition.HasAppendBacklog();
    }

    /// <summary>The generated decoder needs the whole request. Null if the bytes end before the partition.</summary>
    internal static TopicIdPartition? FirstPartition(ReadOnlyMemory<byte> start)
    {
        try
        {
            var reader = new ProtocolReader(start);
            var api = ApiKeys.Find(reader.ReadInt16())!;
            var version = reader.ReadInt16();
            var isFlexible = api.IsFlexible(version);
            reader.ReadInt32();                         // correlation id
            reader.ReadNullableString(false);           // client id
            if (isFlexible)
                reader.SkipTaggedFields();
            reader.ReadNullableString(isFlexible);      // transactional id
            reader.ReadInt16();                         // acks
            reader.ReadInt32();                         // timeout
            SkipCount(ref reader, isFlexible);
            var hasId = version >= FirstVersionWithTopicIds;
            var name = hasId ? "" : reader.ReadString(isFlexible);
            var topicId = hasId ? reader.ReadUuid() : Uuid.Zero;
            SkipCount(ref reader, isFlexible);
            return new TopicIdPartition(topicId, new TopicPartition(name, reader.ReadInt32()));
        }
        catch (ProtocolException)
        {
            return null;
        }
    }

    private static void SkipCount(ref ProtocolReader reader, bool isFlexible)
    {
        if (isFlexible)
            reader.ReadUnsignedVarint();
        else
            reader.ReadInt32();
    }
}
