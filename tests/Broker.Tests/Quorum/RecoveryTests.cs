using Platform.Broker.Hosting;
using Platform.Broker.Quorum;
using Platform.Cluster.Configuration;
using Platform.Cluster.Controller;
using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;

namespace Platform.Broker.Tests.Quorum;

/// <summary>Quorum recovery on a disk in memory. Platform.Tests runs it with whole clusters.</summary>
public sealed class RecoveryTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly VoterSet Voters = VoterSet.Parse(["1@localhost:9093"]);
    private static readonly BrokerConfig Config = BrokerConfig.Parse($"{NodeProperties.Combined}log.dirs={QuorumNode.Directory}");

    private readonly MemoryFileSystem _disk = new();

    [Fact]
    public async Task A_power_failure_at_any_step_leaves_the_old_or_the_recovered_metadata()
    {
        var original = await RunOnceAsync();
        _disk.Crash();
        var before = EndOffset();
        var steps = 0;

        for (var isDone = false; !isDone;)
        {
            isDone = TryRecover(failingStep: ++steps);
            _disk.Crash(new Random(steps));
            var after = EndOffset();
            if (isDone || after != before)
            {
                Assert.True(after >= before + RecoveredMetadata.IdGap, $"step {steps}");
                var copy = _disk.List(QuorumNode.Directory).Last(entry => entry.Name.EndsWith("Z-stray", StringComparison.Ordinal));
                Assert.Equal(before, MetadataOnDisk.Read(_disk, $"{QuorumNode.Directory}/{copy.Name}").Offset + 1);
            }
            before = after;
        }

        Assert.True(steps > 10);
        var recovered = await RunOnceAsync();
        Assert.Equal(original.Features.Levels, recovered.Features.Levels);
        Assert.True(recovered.Epoch > original.Epoch + RecoveredMetadata.EpochGap);
    }

    [Fact]
    public void A_later_recovery_from_the_same_metadata_supersedes_the_first_and_drops_the_controllers()
    {
        var delta = new MetadataDelta(MetadataImage.Empty);
        delta.Replay(new RegisterControllerRecord { ControllerId = 2 });
        var image = delta.Apply(offset: 10, epoch: 3);

        var first = new RecoveredMetadata(image, highestEpoch: 4, Now);
        var second = new RecoveredMetadata(image, highestEpoch: 4, Now.AddMinutes(1));

        Assert.True(second.SnapshotId.Epoch > first.SnapshotId.Epoch + 1);
        Assert.True(second.SnapshotId.Offset > first.SnapshotId.Offset + 1_000_000);
        Assert.Empty(first.Records().OfType<RegisterControllerRecord>());
    }

    [Fact]
    public async Task Retention_deletes_the_snapshots_from_before_a_recovery()
    {
        await RunOnceAsync();
        Assert.True(TryRecover(failingStep: int.MaxValue - 1));
        Assert.True(TryRecover(failingStep: int.MaxValue));
        await RunOnceAsync();
        var node = new QuorumNode(1, _disk, Voters);
        await node.WhenLeading().WaitAsync(Limit);
        var latest = node.Log.Snapshots.Latest!.Value;

        node.Log.DeleteBefore(node.Log.NextStart(latest, maxBytes: 0, maxAgeMs: -1, nowMs: 0), nowMs: 0);

        Assert.Equal(latest, Assert.Single(node.Log.Snapshots.List()).Id);
        node.Kill();
    }

    private async Task<MetadataImage> RunOnceAsync()
    {
        var node = new QuorumNode(1, _disk, Voters);
        await node.WhenLeading().WaitAsync(Limit);
        var image = await node.WhenImage(image => image.Features.Levels.Any() && image.Epoch == node.Loop.Leader.Epoch).WaitAsync(Limit);
        node.Kill();
        return image;
    }

    private long EndOffset()
    {
        using var recovery = new QuorumRecovery(_disk, Config);
        return recovery.Inspect().EndOffset;
    }

    private bool TryRecover(int failingStep)
    {
        using var recovery = new QuorumRecovery(_disk, Config);
        var step = 0;
        _disk.Fault = (operation, _) => operation != DiskOperation.Read && ++step >= failingStep ? new IOException("the power failed") : null;
        try
        {
            recovery.Recover(Now.AddMilliseconds(failingStep));
            return true;
        }
        catch (IOException) when (step >= failingStep)
        {
            return false;
        }
        finally
        {
            _disk.Fault = null;
        }
    }
}
