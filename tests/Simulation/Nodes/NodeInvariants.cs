using Platform.Broker.Replication;
using Platform.Storage;
using Platform.Storage.Logs;

namespace Platform.Simulation.Nodes;

/// <summary>
/// What must hold after every event of a node: log start, last stable offset, high watermark and end are in this order · an
/// epoch of a partition has one leader · below the watermark all logs are the same, byte for byte, and without holes · no
/// batch of an idempotent producer is there twice or missing · a leader has every record that was acknowledged · the leader
/// is in the ISR, which is part of the replicas, and committed metadata is the same everywhere · where a partition is
/// compacted, the newest record of each key stays, and elsewhere every record.
/// </summary>
internal sealed class NodeInvariants(NodeCluster cluster)
{
    private const int ReadBytes = 1 << 20;
    private readonly Dictionary<TopicPartition, CommittedLog> _committed = [];
    private readonly Dictionary<UnifiedLog, long> _checked = [];
    private readonly Dictionary<(TopicPartition Partition, int Epoch), int> _leaders = [];
    private readonly Dictionary<long, string> _metadata = [];
    private readonly Dictionary<int, long> _offsets = [];

    /// <summary>Epochs that had a leader.</summary>
    public int Elections => _leaders.Count;

    /// <summary>What is committed of a partition.</summary>
    public CommittedLog Of(TopicPartition partition) =>
        _committed.TryGetValue(partition, out var known) ? known : _committed[partition] = new CommittedLog(partition);

    /// <summary>What is committed of a hosted partition.</summary>
    public CommittedLog Of(Partition partition) => Of(KeyOf(partition));

    // Several topics take turns at the recycled name, and each may get other names.
    private static TopicPartition KeyOf(Partition partition) => partition.Id.Topic.StartsWith(SimRecycledTopic.Name, StringComparison.Ordinal)
        ? SimRecycledTopic.KeyOf(partition.RemoteId.TopicId, partition.Id.Partition) : partition.Id.TopicPartition;

    internal void Check(SimMachine machine)
    {
        if (machine.Node is not { Replicas: { } replicas } node)
            return;
        if (node.Image.Offset != _offsets.GetValueOrDefault(machine.Id, -1))
            CheckMetadata(machine);
        foreach (var partition in replicas.Partitions)
            Check(machine, partition);
    }

    private void Check(SimMachine machine, Partition partition)
    {
        var log = partition.Log;
        if (log.IsClosed || log.LogDirectory.Failure is not null)
            return;
        var (start, stable, watermark, end) = (log.LogStartOffset, log.LastStableOffset, log.HighWatermark, log.LogEndOffset);
        if (start > stable || stable > watermark || watermark > end)
            Fail("offsets are in order", $"node {machine.Id}, {partition.Id}: {start}, {stable}, {watermark}, {end}");
        if (start > 0 && NodeCluster.IsKeptWhole(log.TopicPartition.Topic))
            Fail("nothing is deleted before its time", $"node {machine.Id}, {partition.Id} begins at {start}");
        if (partition.IsLeader)
            CheckLeader(machine, partition);
        var from = _checked.GetValueOrDefault(log, start);
        if (watermark <= from)
            return;
        CompareCommitted(machine, partition, from, watermark);
        _checked[log] = watermark;
    }

    private void CheckLeader(SimMachine machine, Partition partition)
    {
        var key = (TopicPartition: KeyOf(partition), partition.LeaderEpoch);
        if (!_leaders.TryAdd(key, machine.Id) && _leaders[key] != machine.Id)
            Fail("one leader per epoch", $"nodes {machine.Id} and {_leaders[key]} lead {key.TopicPartition} in epoch {key.LeaderEpoch}");
        var committed = Of(partition);
        if (partition.LeaderEpoch < committed.LeaderEpoch)
            return;     // It does not know yet that it leads no more.
        committed.LeaderEpoch = partition.LeaderEpoch;
        if (partition.Log.LogEndOffset <= committed.LastAcknowledged)
            Fail("acknowledged records are with the leader", $"{partition.Id.TopicPartition} ends at {partition.Log.LogEndOffset} on "
                + $"node {machine.Id}, which leads epoch {partition.LeaderEpoch}; {committed.LastAcknowledged} was acknowledged");
    }

    /// <summary>Reads every log from its begin again, and sees that compaction has left none alone.</summary>
    public void CheckAllAgain()
    {
        _checked.Clear();
        foreach (var machine in cluster.Machines)
        {
            Check(machine);
            foreach (var given in machine.Node!.Logs.Cleaner.Uncleanable)
                Fail("logs can be compacted", $"node {machine.Id}, {given.Partition}: {given.Cause}");
        }
    }

    private void CompareCommitted(SimMachine machine, Partition partition, long from, long watermark)
    {
        var log = partition.Log;
        var (committed, batches) = (Of(partition), new List<RecordBatch>());
        foreach (var batch in Committed(machine, log, from, watermark))
        {
            if (committed.Add(batch) is { } problem)
            {
                Fail("logs agree below the watermark", $"node {machine.Id}, {log.TopicPartition}: {problem}");
                return;
            }
            batches.Add(batch);
        }
        if (committed.Newest?.Missing(from, watermark, batches) is { Count: > 0 } missing)
            Fail("compaction keeps the newest record of each key",
                $"node {machine.Id}, {log.TopicPartition} lacks offsets {string.Join(' ', missing)}");
    }

    private IEnumerable<RecordBatch> Committed(SimMachine machine, UnifiedLog log, long from, long watermark)
    {
        while (from < watermark)
        {
            var read = log.Read(from, ReadBytes, FetchIsolation.LogEnd, minOneMessage: true);
            if (read.Error != ErrorCode.None)
            {
                Fail("what is committed can be read", $"node {machine.Id}, {log.TopicPartition} at {from}: {read.Error}");
                yield break;
            }
            var before = from;
            foreach (var batch in RecordBatches.In(Bytes(read.Records)))
            {
                if (batch.Header.BaseOffset >= watermark)
                    yield break;
                if (batch.Header.BaseOffset > from && !NodeCluster.IsCompacted(log.TopicPartition.Topic))
                    Fail("logs have no holes",
                        $"node {machine.Id}, {log.TopicPartition} has nothing from {from} to {batch.Header.BaseOffset}");
                from = batch.Header.NextOffset;
                yield return batch;
            }
            if (from == before)
            {
                Fail("what is committed can be read", $"node {machine.Id}, {log.TopicPartition} has no whole batch at {from}");
                yield break;
            }
        }
    }

    private void CheckMetadata(SimMachine machine)
    {
        var image = machine.Node!.Image;
        _offsets[machine.Id] = image.Offset;
        var print = string.Join('\n',
            from topic in image.Topics.ByName.Values
            from partition in topic.Partitions.Index()
            select $"{topic.Name}-{partition.Index}: {partition.Item.Leader} {partition.Item.LeaderEpoch} "
                + $"{string.Join(' ', partition.Item.Isr)}/{string.Join(' ', partition.Item.Replicas)}");
        if (!_metadata.TryAdd(image.Offset, print) && _metadata[image.Offset] != print)
            Fail("metadata agrees", $"at offset {image.Offset} node {machine.Id} has\n{print}\nand another\n{_metadata[image.Offset]}");
        foreach (var partition in image.Topics.ByName.Values.SelectMany(topic => topic.Partitions))
            if ((partition.HasLeader && !partition.Isr.Contains(partition.Leader)) || !partition.Isr.All(partition.Replicas.Contains))
                Fail("the leader is in the ISR, which is part of the replicas", print);
    }

    private static ReadOnlyMemory<byte> Bytes(RecordsData records)
    {
        if (records.Slice is not { } slice)
            return records.Memory;
        var copy = new byte[slice.SizeInBytes];
        slice.CopyTo(copy);
        slice.Dispose();
        return copy;
    }

    internal void Fail(string invariant, string what) => cluster.Fail($"[{invariant}] {what}");
}
