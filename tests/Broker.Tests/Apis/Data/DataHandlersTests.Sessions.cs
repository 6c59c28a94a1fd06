using Platform.Broker.Apis.Data;
using Platform.Broker.Security;
using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Tests.Apis.Data;

/// <content>A consumer with a fetch session. While no time passes, its fetches read only the changed partitions.</content>
public sealed partial class DataHandlersTests
{
    private const int SessionId = 1;
    private const int SessionPartitions = 20;

    private readonly FetchSessionCache _sessions = new(maxSlots: 1, static () => SessionId);
    private int _sessionEpoch;

    [Fact]
    public async Task A_waiting_fetch_reads_only_the_partition_that_got_records()
    {
        await OpenSessionAsync();
        var readsBefore = _metrics.Topics[Topic].FetchRequests;
        var waiting = FetchInSessionAsync(maxWaitMs: TimeoutMs);
        Assert.False(waiting.IsCompleted);

        await ProduceAsync(partitions: 1);

        Assert.True(Assert.Single(await waiting).Records.SizeInBytes > 0);
        Assert.Equal(readsBefore + 1, _metrics.Topics[Topic].FetchRequests);
    }

    [Fact]
    public async Task Partitions_without_room_in_a_response_are_served_in_turn_until_the_consumer_advances()
    {
        await OpenSessionAsync();
        await ProduceAsync(partitions: 3);

        List<int> served = [];
        for (var fetch = 0; fetch < 6; fetch++)
            served.Add((await FetchInSessionAsync()).Single(static data => data.Records.SizeInBytes > 0).PartitionIndex);

        Assert.Equal([0, 1, 2, 0, 1, 2], served);
        Assert.Empty(await FetchInSessionAsync(namedPartitions: 3, offset: 1));
    }

    [Fact]
    public async Task A_waiting_fetch_learns_at_once_that_an_idle_partition_has_another_leader()
    {
        await OpenSessionAsync();
        var waiting = FetchInSessionAsync(maxWaitMs: TimeoutMs);

        _replicas.Find(TopicId, 5)!.BecomeFollower(leaderId: 2, leaderEpoch: 1);

        var result = Assert.Single(await waiting);
        Assert.Equal((5, ErrorCode.NotLeaderOrFollower), (result.PartitionIndex, result.ErrorCode));
    }

    [Fact]
    public async Task The_periodic_full_read_reports_a_failed_log_directory_for_idle_partitions()
    {
        await OpenSessionAsync();
        await FetchInSessionAsync();
        _files.Fault = static (operation, _) => operation == DiskOperation.Write ? new IOException("EIO") : null;
        await ProduceAsync(partitions: 1);

        _clock.Advance(FetchSession.FullReadIntervalMs);

        var errors = (await FetchInSessionAsync()).Select(static data => data.ErrorCode);
        Assert.Equal(Enumerable.Repeat(ErrorCode.KafkaStorageError, SessionPartitions), errors);
    }

    private async Task OpenSessionAsync()
    {
        for (var partition = 0; partition < SessionPartitions; partition++)
            Lead(partition);
        await FetchInSessionAsync(namedPartitions: SessionPartitions);
        Assert.Empty(await FetchInSessionAsync());
    }

    // A response has room for one batch.
    private async Task<List<FetchResponse.PartitionData>> FetchInSessionAsync(
        int namedPartitions = 0, long offset = 0, int maxWaitMs = 0)
    {
        var topic = new FetchRequest.FetchTopic { Topic = Topic };
        for (var partition = 0; partition < namedPartitions; partition++)
            topic.Partitions.Add(new() { Partition = partition, FetchOffset = offset, PartitionMaxBytes = 1 << 20 });
        var request = new FetchRequest
        {
            MinBytes = 1,
            MaxBytes = 1,
            MaxWaitMs = maxWaitMs,
            SessionId = SessionId,
            SessionEpoch = _sessionEpoch++,
            Topics = [topic],
        };
        var access = new FetchAccess(Authorizer.Off, _metadata);
        var handler = new FetchHandler(_replicas, _sessions, _metadata, _metrics, _quotas, access, 1 << 20);
        var response = await handler.HandleAsync(request, ControllerInMemory.Context(version: 10));
        Assert.Equal(ErrorCode.None, response!.ErrorCode);
        return [.. response.Responses.SelectMany(static one => one.Partitions)];
    }
}
