using Platform.Backup.Format;
using Platform.Backup.Stores;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Backup.Restoring;

/// <summary>Restores schemas into a topic that exists, because a registry creates it when it starts. The registry reads the appended records.</summary>
internal sealed class SchemaMerge(AdminClient admin, TopicPlan plan, BackupScope scope, IBackupProgress progress)
{
    // A large schema fits the topic only when it is compressed, as the registry does it.
    private const int MaxRecordBytes = 16 * 1024 * 1024;

    private readonly TopicPartition _partition = new(plan.Name, 0);
    private List<SchemaRecord> _missing = [];

    /// <exception cref="BackupException">A schema of the backup conflicts with one of the cluster.</exception>
    public async Task PrepareAsync(IBackupStore store, CommittedRecords committed, CancellationToken cancellation)
    {
        var saved = new SchemaLog();
        var scan = plan.Scans[0];
        foreach (var file in scan.Entry.Files)
            await RecordFileReader.ReadAsync(store, file, Add, cancellation);
        var target = await ReadTargetAsync(cancellation);
        _missing = saved.MissingIn(target, withGlobalConfigs: !scope.HasChosenTopics);
        var subjects = _missing.Select(record => record.Subject).OfType<string>().Distinct().ToList();
        if (target.HasSchemas && subjects.Count > 0)
            progress.Warn($"the registry is in use, and gets the missing schemas and configs of these subjects: {TargetChecks.Join(subjects)}");

        ValueTask Add(ReadOnlyMemory<byte> batches)
        {
            foreach (var batch in RecordBatches.In(batches))
            {
                if (!committed.Includes(scan, batch.Header))
                    continue;
                foreach (var record in batch.Records(RecordFileReader.MaxDecompressedBytes))
                    saved.Add(record.Offset, record.Timestamp, record.Key, record.Value);
            }
            return ValueTask.CompletedTask;
        }
    }

    public async Task ApplyAsync(CancellationToken cancellation)
    {
        var options = ProducerOptions.From(admin.Cluster.Options) with
        {
            CompressionType = CompressionType.Gzip,
            MaxRequestSize = MaxRecordBytes,
            LingerMs = 0,
        };
        await using var producer = new KafkaProducer(options);
        // One at a time, so that no schema is written after the failure of one that it refers to.
        foreach (var record in _missing)
            await producer.SendAsync(new ProducerRecord(plan.Name, record.Value, record.Key) { Partition = 0, Timestamp = record.Timestamp }, cancellation);
    }

    private async Task<SchemaLog> ReadTargetAsync(CancellationToken cancellation)
    {
        var log = new SchemaLog();
        var start = (await admin.OffsetsAsync([_partition], OffsetSpec.Earliest, cancellation))[_partition];
        var end = (await admin.OffsetsAsync([_partition], OffsetSpec.Latest, cancellation))[_partition];
        await using var consumer = new KafkaConsumer(ConsumerOptions.From(admin.Cluster.Options) with { AllowAutoCreateTopics = false });
        consumer.Assign([_partition]);
        consumer.Seek(_partition, start);
        var time = admin.Cluster.Options.TimeProvider;
        var lastProgress = time.GetTimestamp();
        while ((consumer.Position(_partition) ?? start) < end)
        {
            if (time.GetElapsedTime(lastProgress).TotalMilliseconds > admin.Cluster.Options.DefaultApiTimeoutMs)
                throw new BackupException($"cannot read {_partition} to its end. Check that it has a leader, or use --without schemas");
            foreach (var record in await consumer.PollAsync(TimeSpan.FromMilliseconds(200), cancellation))
            {
                log.Add(record.Offset, record.Timestamp, record.Key, record.Value);
                lastProgress = time.GetTimestamp();
            }
        }
        return log;
    }
}
