using System.Collections.Concurrent;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.Security;
using Platform.Client;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>
/// Requires of a caller what the brokers require of a share consumer: Read on the group and on the topic. The proxy
/// must check that itself, because it changes the queue's state as its own principal.
/// </summary>
internal sealed class QueueAccess(
    QueueLog log, Caller caller, CallerRights rights, ClusterGateway gateway, TimeProvider time)
{
    private readonly ConcurrentDictionary<string, (bool MayRead, long UntilMs)> _groups = new(StringComparer.Ordinal);

    /// <summary>Finds a queue that the caller may read. Other callers do not learn whether it exists.</summary>
    public async ValueTask<QueueDefinition> RequireAsync(string name, CancellationToken cancellation)
    {
        var queue = await FindAsync(name, cancellation);
        await RequireTopicAsync(queue.Topic, AclOperation.Read, cancellation);
        return queue;
    }

    /// <summary>As <see cref="RequireAsync"/>, and sees all that other proxies have done before the call.</summary>
    public async Task<QueueDefinition> RequireCurrentAsync(string name, CancellationToken cancellation)
    {
        await log.RefreshAsync(cancellation);
        return await RequireAsync(name, cancellation);
    }

    /// <summary>For describing and deleting, which must also work after the queue's topic was deleted.</summary>
    public async Task<QueueDefinition> RequireVisibleAsync(string name, CancellationToken cancellation)
    {
        await log.RefreshAsync(cancellation);
        var queue = await FindAsync(name, cancellation);
        if (await MayUseTopicAsync(queue.Topic, AclOperation.Read, cancellation) == false)
            throw QueueProblems.Denied("Read", $"the topic '{queue.Topic}'");
        return queue;
    }

    public async Task<List<QueueDefinition>> ListAsync(CancellationToken cancellation)
    {
        await log.RefreshAsync(cancellation);
        var readable = new List<QueueDefinition>();
        foreach (var queue in log.Read(static table => table.Queues.Values.Select(one => one.Definition).ToList()))
        {
            if (await MayReadGroupAsync(queue.Name, cancellation)
                && await MayUseTopicAsync(queue.Topic, AclOperation.Read, cancellation) != false)
                readable.Add(queue);
        }
        return [.. readable.OrderBy(static queue => queue.Name, StringComparer.Ordinal)];
    }

    public async ValueTask RequireGroupAsync(string group, CancellationToken cancellation)
    {
        if (!await MayReadGroupAsync(group, cancellation))
            throw QueueProblems.Denied("Read", $"the group '{group}'");
    }

    public async ValueTask RequireTopicAsync(string topic, AclOperation operation, CancellationToken cancellation)
    {
        var mayUse = await MayUseTopicAsync(topic, operation, cancellation) ?? throw QueueProblems.TopicNotFound(topic);
        if (!mayUse)
            throw QueueProblems.Denied(operation.ToString(), $"the topic '{topic}'");
    }

    private async ValueTask<QueueDefinition> FindAsync(string name, CancellationToken cancellation)
    {
        await RequireGroupAsync(name, cancellation);
        if (!log.IsOpen || log.Find(name) is null)
            await log.RefreshAsync(cancellation);
        return log.Find(name) ?? throw QueueProblems.NotFound(name);
    }

    // Null for a missing topic that the caller may describe. Brokers report no operations for it.
    private async ValueTask<bool?> MayUseTopicAsync(
        string topic, AclOperation operation, CancellationToken cancellation)
    {
        if (caller.Login is null || (await rights.OfTopicAsync(topic, cancellation)).Contains(operation))
            return true;
        // The cached result may be from before the topic was created.
        if ((await gateway.Admin.AuthorizedOperationsAsync([topic], cancellation)).GetValueOrDefault(topic) is
            { Count: > 0 } operations)
            return operations.Contains(operation);
        var found = await gateway.Admin.DescribeTopicsAsync([topic], cancellation);
        return found[0].Error == ErrorCode.UnknownTopicOrPartition ? null : false;
    }

    // Brokers report authorized operations only for a group that exists. But any broker checks Read for a heartbeat,
    // and the heartbeat of an unknown member changes nothing.
    private async ValueTask<bool> MayReadGroupAsync(string group, CancellationToken cancellation)
    {
        if (caller.Login is null)
            return true;
        if (_groups.TryGetValue(group, out var known) && time.SteadyMs() < known.UntilMs)
            return known.MayRead;
        var cluster = gateway.Admin.Cluster;
        var request = new HeartbeatRequest { GroupId = group, MemberId = "platform-api-acl-check" };
        var response = await cluster.RetryAsync(
            token => cluster.SendAsync(request, Destination.Any, default, token).AsTask(), cancellation);
        var mayRead = response.ErrorCode != ErrorCode.GroupAuthorizationFailed;
        if (mayRead && response.ErrorCode != ErrorCode.UnknownMemberId && !response.ErrorCode.IsRetriable()
            && response.ErrorCode != ErrorCode.GroupIdNotFound)
            KafkaException.ThrowIfError(response.ErrorCode, $"group {group}");
        if (_groups.Count > QueueLimits.MaxQueues)
            _groups.Clear();
        _groups[group] = (mayRead, time.SteadyMs() + (long)CallerRights.Memory.TotalMilliseconds);
        return mayRead;
    }
}
