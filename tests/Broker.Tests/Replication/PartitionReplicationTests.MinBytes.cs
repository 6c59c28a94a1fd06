using Platform.Broker.Replication;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Replication;
using Platform.Storage;

namespace Platform.Broker.Tests.Replication;

public sealed partial class PartitionReplicationTests
{
    [Fact]
    public async Task A_fetch_that_waits_for_min_bytes_reads_each_partition_once_until_it_completes()
    {
        const int Partitions = 10, Batches = 50;
        for (var index = 0; index < Partitions; index++)
            _one.Lead(new(Id.TopicId, new TopicPartition(Id.Topic, index)), LogConfig.Default, 6, new ReplicaSet([1], [1], 1));
        var fetch = FetchBatchesAsync(Batches, Partitions);
        var readsBefore = _disks[1].Operations.GetValueOrDefault(DiskOperation.Read);

        for (var batch = 1; batch < Batches; batch++)
            _one.Find(Id.TopicId, batch % Partitions)!.AppendAsLeader(TestBatches.Of("a"), 1, AppendOrigin.Client, -1, 0);
        Assert.Equal(Partitions, _disks[1].Operations[DiskOperation.Read] - readsBefore);
        Append("a");

        Assert.Equal(Batches, (await fetch).Sum(read => Values(read.Data).Count()));
    }

    [Fact]
    public async Task Only_replicated_records_count_toward_min_bytes()
    {
        var fetch = FetchBatchesAsync(3);

        // The high watermark stays one append behind.
        foreach (var value in (string[])["a", "b", "c", "d"])
        {
            Append(value);
            Copy();
        }

        Assert.Equal(["a", "b", "c"], Values((await fetch)[0].Data));
    }

    [Fact]
    public async Task A_fetch_stops_waiting_for_min_bytes_when_the_leader_changes()
    {
        Lead(_one, epoch: 6, isr: [1], replicas: [1]);
        Append("a");
        var fetch = FetchBatchesAsync(3);

        Leader.BecomeFollower(leaderId: 2, leaderEpoch: 7);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, (await fetch)[0].Data.ErrorCode);
    }

    [Fact]
    public async Task A_fetch_stops_waiting_for_min_bytes_when_the_log_continues_in_a_new_segment()
    {
        Lead(_one, epoch: 6, isr: [1], replicas: [1]);
        Append("a");
        var fetch = FetchBatchesAsync(3);

        Leader.Log.Roll();
        Append("b");

        Assert.Equal(["a"], Values((await fetch)[0].Data));
    }

    private Task<List<FetchedPartition>> FetchBatchesAsync(int batches, int partitions = 1)
    {
        var targets = Enumerable.Range(0, partitions).Select(index => Target(0) with { Partition = index }).ToList();
        var request = new FetchParams(FetchIsolation.HighWatermark, batches * TestBatches.Of("a").Length, 1 << 20, Forever);
        return _one.ReadAsync(targets, request).AsTask().WaitAsync(Eventually.Timeout);
    }
}
