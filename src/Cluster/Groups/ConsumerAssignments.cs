using System.Buffers.Binary;
using Platform.Cluster.Groups.Consumer;

namespace Platform.Cluster.Groups;

/// <summary>Assignments as members of the classic protocol read them: a version, and the partitions by the names of their topics.</summary>
internal static class ConsumerAssignments
{
    private const short Version = 0;

    public static byte[] Write(IReadOnlySet<GroupPartition> partitions, IGroupMetadata topics)
    {
        using var writer = new ProtocolWriter();
        writer.WriteInt16(Version);
        new ConsumerProtocolAssignment
        {
            AssignedPartitions = [.. ConsumerRecords.ByTopic(partitions, (id, numbers) => (Topic: topics.Find(id), numbers))
                .Where(static topic => topic.Topic is not null)
                .Select(static topic => new ConsumerProtocolAssignment.TopicPartition { Topic = topic.Topic!.Name, Partitions = topic.numbers })],
        }.Write(writer, Version);
        return writer.Written.ToArray();
    }

    /// <summary>What an assignment gives; nothing where it cannot be read.</summary>
    public static IReadOnlySet<GroupPartition> Read(byte[] assignment, IGroupMetadata topics)
    {
        if (assignment.Length < sizeof(short))
            return ConsumerMember.Nothing;
        try
        {
            var reader = new ProtocolReader(assignment.AsMemory(sizeof(short)));
            var read = new ConsumerProtocolAssignment();
            read.Read(ref reader, Math.Clamp(BinaryPrimitives.ReadInt16BigEndian(assignment), Version, ConsumerProtocolAssignment.HighestVersion));
            return Of(read.AssignedPartitions.Select(static topic => (topic.Topic, topic.Partitions)), topics);
        }
        catch (ProtocolException)
        {
            return ConsumerMember.Nothing;
        }
    }

    /// <summary>Partitions by names, of topics that exist.</summary>
    public static HashSet<GroupPartition> Of(IEnumerable<(string Topic, List<int> Partitions)> named, IGroupMetadata topics) =>
        [.. named.SelectMany(topic => topics.Find(topic.Topic) is { } known
            ? topic.Partitions.Select(partition => new GroupPartition(known.Id, partition)) : [])];
}
