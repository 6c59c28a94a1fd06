using Platform.Broker.Quorum;
using Platform.Cluster.Metadata;

namespace Platform.Broker.Tests.Metadata;

/// <summary>Transactions of metadata records (KIP-868), which Kafka's controllers write.</summary>
public sealed class MetadataReplayTests
{
    private readonly MetadataReplay _replay = new(new MetadataDelta(MetadataImage.Empty), nextOffset: 0, epoch: -1);
    private long _offset;

    [Fact]
    public void Records_of_a_transaction_count_once_it_has_ended()
    {
        Replay(Level("before"), new BeginTransactionRecord(), Level("inside"));
        Assert.False(_replay.IsComplete);
        Replay(Level("more"), new EndTransactionRecord());

        Assert.True(_replay.IsComplete);
        Assert.Equal(["before", "inside", "more"], _replay.TakeImage().Image.Features.Levels.Keys);
    }

    [Fact]
    public void Records_of_an_aborted_transaction_never_count()
    {
        Replay(Level("before"), new BeginTransactionRecord(), Level("inside"));
        Replay(new AbortTransactionRecord { Reason = "the controller stopped before" }, Level("later"));

        Assert.True(_replay.IsComplete);
        var image = _replay.TakeImage().Image;
        Assert.Equal(["before", "later"], image.Features.Levels.Keys);
        Assert.Equal(_offset - 1, image.Offset);
    }

    private static FeatureLevelRecord Level(string name) => new() { Name = name, FeatureLevel = 1 };

    private void Replay(params IMetadataRecord[] records)
    {
        var batch = ActiveController.Encode(records, nowMs: 0);
        // The base offset leads a batch, and no checksum covers it.
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(batch, _offset);
        _offset += records.Length;
        Assert.True(_replay.Replay(batch, _offset));
    }
}
