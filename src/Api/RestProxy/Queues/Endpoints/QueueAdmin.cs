using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.Queues.Endpoints;

/// <summary>Creates, changes and deletes queues as the caller. A request that fails halfway can be repeated.</summary>
internal sealed class QueueAdmin(
    QueueLog log, QueueAccess access, ClusterGateway gateway, DeadLetterTopics deadLetters, TimeProvider time)
{
    private const string DeadLetterSwitch = "errors.deadletterqueue.group.enable";
    private const string DeadLetterTopicConfig = "errors.deadletterqueue.topic.name";
    private const long DeadLetterRetentionMs = 14 * TimeSpan.MillisecondsPerDay;
    private const int LeaveTimeoutMs = 5_000;
    private static readonly TimeSpan LeaveBackoff = TimeSpan.FromMilliseconds(100);

    private static readonly AlterConfig[] ReadConfigs =
    [
        // This also applies to partitions that are added later.
        AlterConfig.Set("share.auto.offset.reset", "earliest"),
        AlterConfig.Set("share.isolation.level", "read_committed"),
    ];

    private AdminClient Admin => gateway.Admin;

    /// <summary>Returns true if the queue is new.</summary>
    public async Task<bool> PutAsync(string name, PutQueueRequest request, CancellationToken cancellation)
    {
        var queue = QueueRequests.DefinitionOf(name, request);
        var start = QueueRequests.StartOf(request);
        await access.RequireGroupAsync(name, cancellation);
        var topic = (await Admin.DescribeTopicsAsync([queue.Topic], cancellation))[0];
        if (topic.Error == ErrorCode.UnknownTopicOrPartition)
            throw QueueProblems.TopicNotFound(queue.Topic);
        await access.RequireTopicAsync(queue.Topic, AclOperation.Read, cancellation);
        KafkaException.ThrowIfError(topic.Error, $"topic {queue.Topic}");
        await RequireAlterAsync(name, cancellation);

        await log.RefreshAsync(cancellation);
        var existing = log.Find(name);
        if (existing is not null && existing.Topic != queue.Topic)
            throw HasOtherTopic(name);
        if (existing is null && log.Read(static table => table.Queues.Count) >= QueueLimits.MaxQueues)
            throw ProblemException.Invalid($"The limit of {QueueLimits.MaxQueues} queues is reached. Delete one first.");
        var isGroupNew = await IsGroupNewAsync(name, cancellation);

        var oldDeadLetters = await PrepareDeadLettersAsync(queue, topic, cancellation);
        await ConfigureGroupAsync(queue, cancellation);
        if (isGroupNew && existing is null)
            await StartGroupAsync(name, topic, start, cancellation);
        await log.OpenAsync(cancellation);
        if (await log.TryExecuteAsync(queue, new DefineQueue(queue.Topic, queue.Policy, oldDeadLetters)) is null)
            throw HasOtherTopic(name);
        return existing is null;
    }

    /// <summary>Requires the ACL for changing a queue, which is AlterConfigs on its group.</summary>
    public async Task RequireAlterAsync(string name, CancellationToken cancellation)
    {
        var result = await AlterGroupAsync(name, ReadConfigs, validateOnly: true, cancellation);
        if (result.Error == ErrorCode.GroupAuthorizationFailed)
            throw QueueProblems.Denied("AlterConfigs", $"the group '{name}'");
        if (result.Exception is { } failure)
            throw failure;
    }

    /// <summary>Deletes the group first. A later queue with this name would otherwise continue where it is.</summary>
    public async Task DeleteAsync(QueueDefinition queue)
    {
        await RequireAlterAsync(queue.Name, CancellationToken.None);
        await log.ExecuteAsync(queue, new MarkDeleting(true));
        var result = await DeleteGroupAsync(queue.Name);
        if (result.Error is ErrorCode.None or ErrorCode.GroupIdNotFound)
        {
            await log.TryExecuteAsync(queue, new DeleteQueue());
            return;
        }
        // After any other error the group may be gone, and the queue would deliver its whole topic again.
        if (result.Error is not (ErrorCode.NonEmptyGroup or ErrorCode.GroupAuthorizationFailed))
            throw result.Exception!;
        await log.ExecuteAsync(queue, new MarkDeleting(false));
        if (result.Error == ErrorCode.GroupAuthorizationFailed)
            throw QueueProblems.Denied("Delete", $"the group '{queue.Name}'");
        throw QueueProblems.Conflict($"The share group '{queue.Name}' still has members. Stop its Kafka consumers. "
            + "If a REST proxy has just crashed, retry after the group's session timeout.");
    }

    private static ProblemException HasOtherTopic(string name) =>
        QueueProblems.Conflict($"The queue '{name}' reads another topic. Delete it first, or choose another name.");

    private async Task<ItemResult<string>> DeleteGroupAsync(string name)
    {
        var deadlineMs = time.SteadyMs() + LeaveTimeoutMs;
        while (true)
        {
            var result = (await Admin.DeleteGroupsAsync([name]))[0];
            if (result.Error != ErrorCode.NonEmptyGroup || time.SteadyMs() > deadlineMs)
                return result;
            await Task.Delay(LeaveBackoff, time);
        }
    }

    private async Task<bool> IsGroupNewAsync(string name, CancellationToken cancellation)
    {
        var group = await Admin.DescribeGroupAsync(name, cancellation);
        if (group.Error == ErrorCode.GroupIdNotFound || group.State == "Dead")
            return true;
        KafkaException.ThrowIfError(group.Error, $"group {name}", group.ErrorMessage);
        if (group.ProtocolType != GroupDescription.Share)
            throw QueueProblems.Conflict($"The group '{name}' exists and is not a share group. Choose another name.");
        // A request that failed halfway can leave a group without offsets.
        return group.Members.Count == 0
            && (await Admin.DescribeSharePartitionsAsync(name, cancellation, requiresAll: true)).Count == 0;
    }

    private async Task StartGroupAsync(string name, TopicMetadata topic, OffsetSpec start, CancellationToken cancellation)
    {
        var specs = topic.Partitions.ToDictionary(partition => new TopicPartition(topic.Name, partition.Index), _ => start);
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var (partition, found) in await Admin.ListOffsetsAsync(specs, readCommitted: true, cancellation))
        {
            KafkaException.ThrowIfError(found.Error, $"offsets of {partition}");
            offsets[partition] = new OffsetAndMetadata(found.Offset);
        }
        try
        {
            await Admin.Cluster.RetryAsync(
                token => Admin.AlterShareGroupOffsetsAsync(name, offsets, token).ThrowIfAnyFailed(), cancellation);
        }
        catch (KafkaException error) when (error.Code is ErrorCode.NonEmptyGroup or ErrorCode.FencedStateEpoch)
        {
            // Workers often create their queue at startup, and another one was faster.
        }
    }

    private async Task ConfigureGroupAsync(QueueDefinition queue, CancellationToken cancellation)
    {
        // The brokers archive a record whose lease could not be stored several times, or that a Kafka consumer rejects.
        AlterConfig[] configs =
        [
            .. ReadConfigs,
            AlterConfig.Set(DeadLetterTopicConfig, queue.DeadLetters.Topic),
            AlterConfig.Set("errors.deadletterqueue.copy.record.enable", "true"),
        ];
        if ((await AlterGroupAsync(queue.Name, configs, validateOnly: false, cancellation)).Exception is { } failure)
            throw failure;
    }

    private async Task<ItemResult<ConfigResource>> AlterGroupAsync(
        string name, AlterConfig[] configs, bool validateOnly, CancellationToken cancellation)
    {
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [new ConfigResource(ConfigResourceType.Group, name)] = configs,
        };
        return (await Admin.IncrementalAlterConfigsAsync(changes, validateOnly, cancellation))[0];
    }

    // Returns the records that the topic already has. They are not dead letters of a new queue.
    private async Task<RedrivenOffsets> PrepareDeadLettersAsync(
        QueueDefinition queue, TopicMetadata source, CancellationToken cancellation)
    {
        var name = queue.DeadLetters.Topic;
        await deadLetters.RequireAccessAsync(name, cancellation);
        if ((await Admin.DescribeTopicsAsync([name], cancellation))[0].Error != ErrorCode.None)
            await CreateDeadLetterTopicAsync(name, source, cancellation);
        var topic = await Admin.Cluster.RetryAsync(token => Admin.DescribeTopicAsync(name, token), cancellation);
        await access.RequireTopicAsync(name, AclOperation.Write, cancellation);
        await deadLetters.RequireAccessAsync(name, cancellation);
        var configs = (await Admin.DescribeConfigsAsync([ConfigResource.Topic(name)], cancellation: cancellation))[0];
        var isCompacted = configs.Entries.Any(static entry => entry is { Name: "cleanup.policy", Value: not "delete" });
        if (topic.Partitions.Count != 1 || isCompacted)
        {
            throw QueueProblems.Conflict($"The dead-letter topic '{name}' must have one partition and "
                + "cleanup.policy=delete. Delete it, or choose another name for the queue.");
        }
        var end = await gateway.OffsetAsync(queue.DeadLetters, OffsetSpec.Latest, cancellation);
        return new RedrivenOffsets(topic.Id.ToString(), []).With([new OffsetRange(0, end)]);
    }

    private async Task CreateDeadLetterTopicAsync(string name, TopicMetadata source, CancellationToken cancellation)
    {
        var topic = new NewTopic(name, Partitions: 1, (short)source.Partitions.Min(static one => one.Replicas.Count))
        {
            Configs = new Dictionary<string, string?>
            {
                [DeadLetterSwitch] = "true",
                ["cleanup.policy"] = "delete",
                ["retention.ms"] = $"{DeadLetterRetentionMs}",
                // A dead letter has more headers than its original, and is not compressed.
                ["max.message.bytes"] = $"{TopicBodyLimits.MaxRecordBytes}",
            },
        };
        var created = await Admin.CreateTopicsAsync([topic], validateOnly: false, cancellation);
        if (created[0].Error == ErrorCode.TopicAuthorizationFailed)
            throw QueueProblems.Denied("Create and Write", $"the topic '{name}'");
        if (created[0].Error != ErrorCode.TopicAlreadyExists)
            created.ThrowIfAnyFailed();
    }
}
