using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Coordination;
using Platform.Cluster.Configuration;
using Platform.Cluster.Sharing.State;

namespace Platform.Broker.Tests.Coordination;

/// <summary>The topic of share groups' states does not grow for ever, and keeps all that counts.</summary>
public sealed class ShareStatePruningTests
{
    private static readonly Uuid Topic = new(1, 2);
    private readonly FakeCoordinatorLog _log = new();
    private readonly FakeClock _clock = new();

    [Fact]
    public async Task What_newer_states_replace_is_deleted()
    {
        var coordinator = Elect();
        for (var offset = 0; offset < 3_000; offset++)
            await WriteAsync(coordinator, partition: offset % 3, offset);

        Look(coordinator);
        Assert.Equal(0, _log.StartOffset);
        Look(coordinator);

        Assert.Equal((3_000, 3_003), (_log.StartOffset, _log.EndOffset));
        var next = Elect();
        var starts = await Task.WhenAll(StartAsync(next, 0), StartAsync(next, 1), StartAsync(next, 2));
        Assert.Equal([2_997, 2_998, 2_999], starts);
    }

    [Fact]
    public async Task Nothing_is_deleted_before_its_replacement_is_committed()
    {
        var coordinator = Elect();
        for (var offset = 0; offset < 2_000; offset++)
            await WriteAsync(coordinator, partition: 0, offset);
        _log.CommitsAtOnce = false;

        Look(coordinator);
        Look(coordinator);

        Assert.Equal(0, _log.StartOffset);
    }

    [Fact]
    public async Task A_short_log_stays_as_it_is()
    {
        var coordinator = Elect();
        await WriteAsync(coordinator, partition: 0, startOffset: 1);

        Look(coordinator);
        Look(coordinator);

        Assert.Equal((0, 1), (_log.StartOffset, _log.EndOffset));
    }

    private ShareCoordinator Elect()
    {
        var coordinator = new ShareCoordinator(
            BrokerConfig.Default, _log, static () => 1, _clock, static work => work(), NullLogger<ShareCoordinator>.Instance);
        coordinator.OnElection(0, leaderEpoch: 1);
        return coordinator;
    }

    private void Look(ShareCoordinator coordinator)
    {
        _clock.Advance(ShareStatePruning.IntervalMs);
        coordinator.OnTick();
    }

    private static async Task WriteAsync(ShareCoordinator coordinator, int partition, long startOffset)
    {
        var answer = await coordinator.HandleAsync(new ShareKey("g", Topic, partition), new WriteShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new() { Partition = partition, StartOffset = startOffset }] }],
        });
        Assert.Equal(ErrorCode.None, answer.Results[0].Partitions[0].ErrorCode);
    }

    private static async Task<long> StartAsync(ShareCoordinator coordinator, int partition)
    {
        var answer = await coordinator.HandleAsync(new ShareKey("g", Topic, partition), new ReadShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = Topic, Partitions = [new() { Partition = partition }] }],
        });
        return answer.Results[0].Partitions[0].StartOffset;
    }
}
