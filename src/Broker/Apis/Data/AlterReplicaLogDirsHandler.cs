using Platform.Broker.Disks;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Storage.Manager;

namespace Platform.Broker.Apis.Data;

/// <summary>AlterReplicaLogDirs (key 34): moves replicas of this broker to other ones of its log directories (KIP-113). Answers
/// when the moves have begun; DescribeLogDirs shows how far they are.</summary>
/// <remarks>A replica that is not here yet is answered with ReplicaNotAvailable, and made in the wanted directory once it
/// comes: tools ask before they reassign, and again afterwards.</remarks>
internal sealed class AlterReplicaLogDirsHandler(ReplicaManager replicas, LogManager logs, ReplicaAlterLogDirsManager moves)
    : IApiHandler<AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse>
{
    private readonly DirectoryThreads _threads = new("alter log dirs", maxThreads: 1, replicas.Time);

    public async ValueTask<AlterReplicaLogDirsResponse?> HandleAsync(
        AlterReplicaLogDirsRequest request, RequestContext context)
    {
        var errors = new Dictionary<(TopicPartition, string), ErrorCode>();
        foreach (var directory in request.Dirs)
        {
            var partitions = directory.Topics.SelectMany(
                static topic => topic.Partitions, static (topic, index) => new TopicPartition(topic.Name, index));
            foreach (var partition in partitions)
                errors[(partition, directory.Path)] = await AlterAsync(partition, directory.Path);
        }
        return Answer(request, (partition, path) => errors[(partition, path)]);
    }

    public AlterReplicaLogDirsResponse? Fail(AlterReplicaLogDirsRequest request, ErrorCode error, string message) =>
        Answer(request, (_, _) => error);

    private static AlterReplicaLogDirsResponse Answer(
        AlterReplicaLogDirsRequest request, Func<TopicPartition, string, ErrorCode> alter) => new()
        {
            Results = [.. from directory in request.Dirs
                      from topic in directory.Topics
                      from partition in topic.Partitions
                      select (topic.Name, Partition: partition, directory.Path) into asked
                      group asked by asked.Name into topic
                      select new AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult
                      {
                          TopicName = topic.Key,
                          Partitions = [.. topic.Select(asked => new AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult
                          {
                              PartitionIndex = asked.Partition,
                              ErrorCode = alter(new TopicPartition(asked.Name, asked.Partition), asked.Path),
                          })],
                      }],
        };

    private async ValueTask<ErrorCode> AlterAsync(TopicPartition partition, string path)
    {
        if (!LogManager.MayMove(partition))
            return ErrorCode.InvalidTopicException;
        if (path.Length == 0 || logs.FindDirectory(partition, path) is not { } directory)
            return ErrorCode.LogDirNotFound;
        if (directory.Failure is not null)
            return ErrorCode.KafkaStorageError;
        // Where the replica is it may stay: that gives a move up.
        if (directory.IsCordoned && logs.Get(partition)?.LogDirectory != directory)
            return ErrorCode.InvalidReplicaAssignment;
        if (replicas.Find(partition) is { } hosted)
        {
            await _threads.SwitchTo(directory);
            return moves.Begin(hosted, directory);
        }
        logs.Prefer(partition, directory);
        return ErrorCode.ReplicaNotAvailable;
    }
}
