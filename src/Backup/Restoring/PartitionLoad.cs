using Platform.Backup.Format;
using Platform.Backup.Stores;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Backup.Restoring;

/// <summary>Sends the batches of one partition to its leader. One request is in flight while the next one is filled.</summary>
internal sealed class PartitionLoad(PartitionLeader leader, PartitionScan scan, CommittedRecords committed, IBackupProgress progress) : IDisposable
{
    private const short AcksAll = -1;
    private const int ReplicationTimeoutMs = 20_000;
    private const int RequestHeaderBytes = 1024;

    // With its headers, the request still fits a pooled buffer of 512 KiB.
    private const int RequestBytes = (512 * 1024) - 4096;

    private RestoreBatches _filling = new("the file", RequestBytes, RequestBytes);
    private RestoreBatches _sending = new("the file", RequestBytes, RequestBytes);
    private Task _inFlight = Task.CompletedTask;

    /// <summary>The files that a partition needs once it has the records before <paramref name="position"/>.</summary>
    public static IEnumerable<RecordFile> FilesFrom(PartitionScan scan, long position)
    {
        foreach (var file in scan.Entry.Files.Where(file => file.EndOffset > position && position < scan.EndOffset))
        {
            yield return file;
            if (file.EndOffset >= scan.EndOffset)
                yield break;
        }
    }

    /// <summary>Continues at <paramref name="position"/>, the high watermark of the partition.</summary>
    public async Task RunAsync(IBackupStore store, long position, CancellationToken cancellation)
    {
        _filling.Reset(position);
        try
        {
            foreach (var file in FilesFrom(scan, position))
                await RecordFileReader.ReadAsync(store, file, batches => AddAsync(batches, cancellation), cancellation);
            while (!_filling.TryEndAt(scan.EndOffset))
                await FlushAsync(cancellation);
            await FlushAsync(cancellation);
            await _inFlight;
        }
        finally
        {
            // A retry must not read its buffer after that has returned to the pool.
            await _inFlight.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        _filling.Dispose();
        _sending.Dispose();
    }

    private async ValueTask AddAsync(ReadOnlyMemory<byte> batches, CancellationToken cancellation)
    {
        foreach (var batch in RecordBatches.In(batches))
        {
            if (batch.Header.BaseOffset < _filling.NextOffset || !committed.Includes(scan, batch.Header))
                continue;
            while (!_filling.TryAdd(batch, scan.EndOffset))
                await FlushAsync(cancellation);
        }
        progress.Advance(batches.Length, batches.Length);
    }

    private async ValueTask FlushAsync(CancellationToken cancellation)
    {
        await _inFlight;
        (_filling, _sending) = (_sending, _filling);
        _filling.Follow(_sending);
        var batches = _sending.Bytes;
        if (!batches.IsEmpty)
            _inFlight = leader.CallAsync(ConnectionUse.Produce, connection => ProduceAsync(connection, batches, cancellation), cancellation);
    }

    private async Task<ProduceResponse> ProduceAsync(BrokerConnection connection, ReadOnlyMemory<byte> batches, CancellationToken cancellation)
    {
        // Another broker would ignore the tagged field and assign new offsets.
        TargetChecks.RequireRestoreSupport(connection);
        var data = new ProduceRequest.PartitionProduceData { Index = leader.Partition.Partition, Records = new RecordsData(batches) };
        var request = new ProduceRequest
        {
            IsRestore = true,
            Acks = AcksAll,
            TimeoutMs = ReplicationTimeoutMs,
            TopicData = [new() { Name = leader.Partition.Topic, TopicId = leader.TopicId, PartitionData = [data] }],
        };
        var response = await connection.SendAsync(request, new RequestSettings(SizeHint: batches.Length + RequestHeaderBytes), cancellation);
        var result = response.Responses[0].PartitionResponses[0];
        var detail = result.ErrorCode == ErrorCode.ClusterAuthorizationFailed ? "a restore needs the Alter permission on the cluster" : result.ErrorMessage;
        KafkaException.ThrowIfError(result.ErrorCode, $"restore of {leader.Partition}", detail);
        return response;
    }
}
