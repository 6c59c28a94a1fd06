using Platform.Broker.Disks;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Logs;
using Platform.Storage.Manager;

namespace Platform.Broker.Apis.Data;

/// <summary>DescribeLogDirs (key 35): how many bytes each partition takes on this broker, by directory.</summary>
internal sealed class DescribeLogDirsHandler(ReplicaManager replicas, LogManager logs, IFileSystem files)
    : IApiHandler<DescribeLogDirsRequest, DescribeLogDirsResponse>
{
    private readonly VolumeSizes _sizes = new(files, replicas.Time);

    public async ValueTask<DescribeLogDirsResponse?> HandleAsync(DescribeLogDirsRequest request, RequestContext context)
    {
        var wanted = request.Topics?.SelectMany(t => t.Partitions.Select(p => new TopicPartition(t.Topic, p))).ToHashSet();
        var response = new DescribeLogDirsResponse();
        foreach (var directory in logs.Directories)
            response.Results.Add(directory.Failure is null ? await DescribeAsync(directory, wanted) : Offline(directory.Path));
        return response;
    }

    public DescribeLogDirsResponse? Fail(DescribeLogDirsRequest request, ErrorCode error, string message) => new() { ErrorCode = error };

    private static DescribeLogDirsResponse.DescribeLogDirsResult Offline(string directory) =>
        new() { LogDir = directory, ErrorCode = ErrorCode.KafkaStorageError };

    private async Task<DescribeLogDirsResponse.DescribeLogDirsResult> DescribeAsync(
        LogDirectory directory, HashSet<TopicPartition>? wanted)
    {
        var (totalBytes, usableBytes) = await _sizes.GetAsync(directory);
        var result = new DescribeLogDirsResponse.DescribeLogDirsResult
        {
            LogDir = directory.Path,
            TotalBytes = totalBytes,
            UsableBytes = usableBytes,
            IsCordoned = directory.IsCordoned,
        };
        // They come in the order of their topics and partitions.
        foreach (var log in logs.Logs)
            if ((wanted is null || wanted.Contains(log.TopicPartition)) && replicas.Find(log.TopicPartition) is { } partition)
            {
                Add(partition.Log, directory, result.Topics);
                Add(partition.FutureLog, directory, result.Topics);
            }
        return result;
    }

    private void Add(UnifiedLog? log, LogDirectory directory, List<DescribeLogDirsResponse.DescribeLogDirsTopic> topics)
    {
        if (log?.LogDirectory != directory)
            return;
        if (topics.Count == 0 || topics[^1].Name != log.TopicPartition.Topic)
            topics.Add(new() { Name = log.TopicPartition.Topic });
        topics[^1].Partitions.Add(Describe(log));
    }

    // A copy lags behind the log that it is a copy of.
    private DescribeLogDirsResponse.DescribeLogDirsPartition Describe(UnifiedLog log)
    {
        var current = log.IsFuture ? replicas.Find(log.TopicPartition)?.Log.LogEndOffset : log.HighWatermark;
        return new()
        {
            PartitionIndex = log.TopicPartition.Partition,
            PartitionSize = log.SizeInBytes,
            OffsetLag = Math.Max(0, (current ?? 0) - log.LogEndOffset),
            IsFutureKey = log.IsFuture,
        };
    }
}
