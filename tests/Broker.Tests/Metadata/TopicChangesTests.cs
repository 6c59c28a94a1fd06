using Platform.Broker.Metadata;
using Platform.Cluster.Metadata;

namespace Platform.Broker.Tests.Metadata;

public sealed class TopicChangesTests
{
    private readonly TopicChanges _changes = new();

    [Fact]
    public void A_new_topic_or_access_rule_counts_and_other_metadata_does_not()
    {
        Assert.Equal(1, After(new TopicRecord { Name = "orders", TopicId = Uuid.Random() }, offset: 1));
        Assert.Equal(1, After(new ProducerIdsRecord { NextProducerId = 1_000 }, offset: 2));
        Assert.Equal(3, After(new AccessControlEntryRecord { Id = Uuid.Random(), ResourceName = "orders", Principal = "User:ann", Host = "*" }, offset: 3));
    }

    private long After(IMetadataRecord record, long offset)
    {
        var delta = new MetadataDelta(MetadataImage.Empty);
        delta.Replay(record);
        _changes.Publish(delta, delta.Apply(offset, epoch: 1));
        return _changes.LastOffset;
    }
}
