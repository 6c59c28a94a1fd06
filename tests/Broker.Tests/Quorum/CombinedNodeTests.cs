using Platform.Broker.Metadata;
using Platform.Cluster.Controller;
using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;

namespace Platform.Broker.Tests.Quorum;

/// <summary>The controller and the broker of one node have separate metadata loaders.</summary>
public sealed class CombinedNodeTests
{
    [Fact]
    public async Task The_controller_responds_while_its_broker_cannot_apply_metadata()
    {
        var broker = new BlockedPublisher();
        var node = new QuorumNode(1, new MemoryFileSystem(), VoterSet.Parse(["1@localhost:9093"]), broker: broker);
        try
        {
            await Eventually.TrueAsync(() => broker.IsBlocked && node.Loop.IsActive);
            var offset = node.Loop.Image.Offset;

            await node.Loop.SubmitAsync(static _ => new ControllerResult<bool>([new NoOpRecord()], true))
                .WaitAsync(Eventually.Timeout);

            await Eventually.TrueAsync(() => node.Loop.Image.Offset > offset);
            Assert.False(node.Loop.WhenAppliedAsync(offset + 1).IsCompleted);
        }
        finally
        {
            broker.Released.SetResult();
            node.Kill();
        }
    }

    private sealed class BlockedPublisher : IMetadataPublisher
    {
        public TaskCompletionSource Released { get; } = new();

        public bool IsBlocked { get; private set; }

        public void Publish(MetadataDelta delta, MetadataImage image)
        {
            IsBlocked = true;
            Released.Task.Wait();
        }
    }
}
