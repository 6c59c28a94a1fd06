using System.Globalization;
using Platform.Protocol;
using Platform.Protocol.Messages;

namespace Platform.Load.Dashboard;

/// <summary>A consumer group with one member that reads one topic, or without any.</summary>
internal static class SimulatedGroup
{
    private const int EmptyEvery = 10;

    public static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"group-{number:00000}");

    public static string StateOf(int number) => number % EmptyEvery == 0 ? "Empty" : "Stable";

    public static DescribeGroupsResponse.DescribedGroup Describe(string id, string topic)
    {
        var state = StateOf(int.Parse(id.Split('-')[1], CultureInfo.InvariantCulture));
        return new()
        {
            GroupId = id,
            GroupState = state,
            ProtocolType = "consumer",
            ProtocolData = "range",
            Members = state == "Empty" ? [] : [new()
            {
                MemberId = $"{id}-1", ClientId = id, ClientHost = "/10.0.0.1", MemberAssignment = Assignment(topic),
            }],
        };
    }

    // Version, one topic with all of its partitions, and no bytes of the user.
    private static byte[] Assignment(string topic)
    {
        using var writer = new ProtocolWriter();
        writer.WriteInt16(0);
        writer.WriteInt32(1);
        writer.WriteString(topic, compact: false);
        writer.WriteInt32(SimulatedCluster.PartitionsOfTopic);
        for (var partition = 0; partition < SimulatedCluster.PartitionsOfTopic; partition++)
            writer.WriteInt32(partition);
        writer.WriteInt32(-1);
        return writer.Written.ToArray();
    }
}
