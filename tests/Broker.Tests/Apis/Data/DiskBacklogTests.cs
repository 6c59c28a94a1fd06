using Platform.Broker.Apis.Data;

namespace Platform.Broker.Tests.Apis.Data;

public sealed class DiskBacklogTests
{
    [Fact]
    public void The_start_of_a_request_names_its_first_partition_in_every_version()
    {
        var api = ApiKeys.Get(ApiKey.Produce);
        var topicId = new Uuid(1, 2);
        var data = new ProduceRequest.PartitionProduceData { Index = 7, Records = new(TestBatches.OfSize(1000)) };
        var request = new ProduceRequest
        {
            TransactionalId = "billing",
            TopicData = [new() { Name = "orders", TopicId = topicId, PartitionData = [data] }],
        };
        for (short version = 3; version <= api.HighestVersion; version++)
        {
            using var writer = new ProtocolWriter();
            new RequestHeader { RequestApiVersion = version, ClientId = "shop" }
                .Write(writer, api.RequestHeaderVersion(version));
            request.Write(writer, version);
            TopicIdPartition expected = version < 13 ? new(Uuid.Zero, new("orders", 7)) : new(topicId, new("", 7));

            Assert.Equal(expected, DiskBacklog.FirstPartition(writer.Written[..100]));
            Assert.Null(DiskBacklog.FirstPartition(writer.Written[..30]));
        }
    }
}
