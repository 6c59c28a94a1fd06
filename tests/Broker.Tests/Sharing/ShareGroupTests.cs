using Platform.Broker.Tests.Replication;
using Platform.Broker.Tests.Tiering;
using Platform.Client.Network;
using Platform.Cluster.Sharing;

namespace Platform.Broker.Tests.Sharing;

/// <summary>Share groups over the wire (KIP-932): records go to one member at a time, and what is done stays done.</summary>
public sealed class ShareGroupTests : IAsyncLifetime
{
    private const string Group = "workers";
    private TestCluster _cluster = null!;
    private ReplicatedTopic _jobs = null!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(["broker,controller"]);
        _jobs = await ReplicatedTopic.CreateAsync(_cluster, "jobs", replicas: 1);
        await SetAsync("share.auto.offset.reset", "earliest");
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Each_record_goes_to_one_member_and_comes_back_when_that_gives_it_up()
    {
        await ProduceAsync(10);
        await using var anna = await JoinAsync();
        await using var ben = await JoinAsync();

        Assert.Equal([(0, 9, 1)], await anna.TakeAsync());
        Assert.Null(ShareMember.Only(await ben.FetchAsync()));

        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Release, 3, 4));
        Assert.Equal([(3, 4, 2)], await ben.TakeAsync());
        anna.Disconnect();
        Assert.Equal([(0, 2, 2), (5, 9, 2)], await ben.TakeAsync());
    }

    [Fact]
    public async Task Who_waits_gets_records_as_soon_as_they_are_written_or_given_back()
    {
        await using var anna = await JoinAsync();
        await using var ben = await JoinAsync();
        await ProduceAsync(1);
        Assert.Equal([(0, 0, 1)], await anna.TakeAsync());

        var waiting = ben.FetchAsync(waitMs: 60_000);
        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Release, 0, 0));

        Assert.Equal(2, ShareMember.Only(await waiting)!.AcquiredRecords.Single().DeliveryCount);
        var next = ben.FetchAsync(waitMs: 60_000);
        await ProduceAsync(1);
        Assert.Equal(1, ShareMember.Only(await next)!.AcquiredRecords.Single().FirstOffset);
    }

    [Fact]
    public async Task What_is_done_stays_done_when_the_broker_starts_again()
    {
        await ProduceAsync(10);
        await using (var anna = await JoinAsync())
        {
            await anna.TakeAsync();
            Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Accept, 0, 5));
            Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Reject, 8, 8));
            Assert.Equal(ErrorCode.None, (await anna.FetchAsync(session: -1)).ErrorCode);
        }

        await _cluster.StopAsync(1);
        await _cluster.StartAsync(1);

        await using var ben = await JoinAsync();
        Assert.Equal([(6, 7, 2), (9, 9, 2)], await ben.TakeAsync());
    }

    [Fact]
    public async Task Requests_that_do_not_fit_are_refused_with_the_error_that_Kafka_has()
    {
        await ProduceAsync(2);
        await using var anna = await JoinAsync();
        await anna.TakeAsync();

        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, (await anna.FetchAsync(session: 17)).ErrorCode);
        Assert.Equal(ErrorCode.InvalidRecordState, await anna.SayAsync(Verdict.Accept, 0, 5));
        Assert.Equal(ErrorCode.InvalidRequest, await anna.SayAsync(Verdict.Accept, 1, 0));
        Assert.Equal(ErrorCode.InvalidRequest, await anna.SayAsync(Verdict.Renew, 0, 1));
        Assert.Equal(ErrorCode.FencedMemberEpoch, (await anna.HeartbeatAsync(epoch: 99)).ErrorCode);
        anna.Disconnect();
        await Eventually.EqualAsync(
            ErrorCode.ShareSessionNotFound, async () => (await anna.FetchAsync(session: 3)).ErrorCode);

        await using var stranger = new ShareMember(_cluster, Group, "jobs");
        Assert.Equal(ErrorCode.UnknownMemberId, (await stranger.HeartbeatAsync(epoch: 5)).ErrorCode);
        await using var nowhere = new ShareMember(_cluster, "nobody", "jobs");
        Assert.Equal(ErrorCode.GroupIdNotFound, (await nowhere.HeartbeatAsync(epoch: 5)).ErrorCode);
    }

    [Fact]
    public async Task Offsets_are_told_and_set_while_nobody_reads()
    {
        await ProduceAsync(10);
        await using (var anna = await JoinAsync())
        {
            await anna.TakeAsync();
            await anna.SayAsync(Verdict.Accept, 0, 3);
            await anna.SayAsync(Verdict.Accept, 5, 5);
            Assert.Equal((4, 5), await OffsetAsync());
            Assert.Equal(ErrorCode.NonEmptyGroup, (await AlterAsync(2)).ErrorCode);
            Assert.Equal(-1, (await anna.HeartbeatAsync(epoch: -1)).MemberEpoch);
        }

        Assert.Equal(ErrorCode.None, (await AlterAsync(2)).Responses[0].Partitions[0].ErrorCode);
        Assert.Equal((2, 8), await OffsetAsync());
        await using (var ben = await JoinAsync())
        {
            Assert.Equal([(2, 9, 1)], await ben.TakeAsync());
            await ben.HeartbeatAsync(epoch: -1);
        }

        await using var admin = _cluster.Admin();
        Assert.Equal(ErrorCode.None, (await admin.DeleteGroupsAsync([Group]))[0].Error);
        Assert.Equal(ErrorCode.GroupIdNotFound, (await admin.DeleteGroupsAsync([Group]))[0].Error);
    }

    [Fact]
    public async Task A_start_offset_beyond_the_log_end_waits_for_the_log()
    {
        await ProduceAsync(10);
        await using (var ben = await JoinAsync())
            await ben.HeartbeatAsync(epoch: -1);
        Assert.Equal(ErrorCode.None, (await AlterAsync(15)).Responses[0].Partitions[0].ErrorCode);
        await using var anna = await JoinAsync();

        var early = ShareMember.Only(await anna.FetchAsync());
        await ProduceAsync(10);

        Assert.Equal(ErrorCode.None, early?.ErrorCode ?? ErrorCode.None);
        Assert.Equal([(15, 19, 1)], await anna.TakeAsync());
    }

    [Fact]
    public async Task A_fetch_waits_for_its_minimum_of_bytes_or_for_its_timeout()
    {
        await ProduceAsync(1);
        await using var anna = await JoinAsync();
        anna.MinBytes = 2_000;
        Assert.Single(ShareMember.Only(await anna.FetchAsync(waitMs: 50))!.AcquiredRecords);
        await ProduceAsync(1);

        var waiting = anna.FetchAsync(waitMs: 60_000);
        await ProduceAsync(500);

        Assert.InRange(ShareMember.Only(await waiting)!.Records.SizeInBytes, anna.MinBytes, int.MaxValue);
    }

    [Fact]
    public async Task An_added_partition_starts_at_offset_0_although_the_group_resets_to_latest()
    {
        await SetAsync("share.auto.offset.reset", "latest");
        await using var anna = await JoinAsync();
        await AskAsync(new CreatePartitionsRequest { Topics = [new() { Name = "jobs", Count = 2, Assignments = null }], TimeoutMs = 30_000 });

        await Eventually.TrueAsync(
            async () => (await anna.HeartbeatAsync()).Assignment?.TopicPartitions[0].Partitions.Count == 2, "the added partition is assigned");

        var described = await AskAsync(new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = Group, Topics = null }] });
        Assert.Equal([-1, 0], described.Groups[0].Topics[0].Partitions.Select(static partition => partition.StartOffset));
    }

    private Task<ShareMember> JoinAsync() => ShareMember.JoinAsync(_cluster, Group, "jobs");

    private async Task ProduceAsync(int count)
    {
        await using var producer = _cluster.Producer();
        await _jobs.SendAsync(producer, 0, count);
    }

    private async Task SetAsync(string name, string value)
    {
        await using var admin = _cluster.Admin();
        var changed = await admin.IncrementalAlterConfigsAsync(
            new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [new(ConfigResourceType.Group, Group)] = [AlterConfig.Set(name, value)] });
        Assert.Equal(ErrorCode.None, Assert.Single(changed).Error);
    }

    private async Task<(long Start, long Lag)> OffsetAsync()
    {
        var response = await AskAsync(new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = Group, Topics = null }] });
        var partition = Assert.Single(Assert.Single(response.Groups[0].Topics).Partitions);
        return (partition.StartOffset, partition.Lag);
    }

    private async Task<AlterShareGroupOffsetsResponse> AlterAsync(long offset) => await AskAsync(new AlterShareGroupOffsetsRequest
    {
        GroupId = Group,
        Topics = [new() { TopicName = "jobs", Partitions = [new() { StartOffset = offset }] }],
    });

    private async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request)
        where TResponse : IResponse, new()
    {
        using var connection = await BrokerConnection.ConnectAsync(
            BrokerEndpoint.Parse(_cluster.BootstrapServers), new ClientOptions { BootstrapServers = "unused:1" });
        return await connection.SendAsync(request);
    }
}
