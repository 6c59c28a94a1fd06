using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Platform.Client.Network;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;
using Platform.Protocol.Messages;

namespace Platform.Dashboard.Auditing;

/// <summary>Copies the audit logs of the brokers and the active controller into the dashboard's audit log.</summary>
internal sealed class AuditCollector : BackgroundService
{
    private const string Kind = "audit-position";

    // The topic's queue drops its oldest records when it is full, and also holds alerts. The nodes can wait.
    private const int MaxQueuedRecords = 1_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Position> _positions = new();
    private readonly AdminClient _admin;
    private readonly AuditTrail _trail;
    private readonly DashboardOptions _options;
    private readonly ConsoleTopic _topic;
    private long _unauthorized;

    /// <summary>Where the log of a node continues. It is stored, so that gaps are also found after a restart.</summary>
    private sealed record Position(string LogId, long Sequence);

    // Separate connections, because a broker holds a forwarded request and all later ones while there is no quorum.
    public AuditCollector(ControllerClient client, AuditTrail trail, DashboardOptions options, ConsoleTopic topic)
    {
        _admin = client.Admin;
        _trail = trail;
        _options = options;
        _topic = topic;
        topic.Read<Position>(Kind, (node, position) =>
        {
            // Later records are this dashboard's own, or belong to a dashboard that may be ahead of the entries here.
            if (!topic.IsLoaded && position is { LogId: not null })
                _positions[node] = position;
        });
        topic.OnReset(_positions.Clear);
    }

    /// <summary>The reasons why entries may be missing, as of the latest round.</summary>
    public IReadOnlyList<string> Missing { get; private set; } = [];

    /// <summary>Reads the next entries of each node.</summary>
    public async Task CollectAsync(CancellationToken cancellation)
    {
        if (_options.ConsoleTopic is { } name && (!_topic.IsLoaded || _topic.QueuedRecords > MaxQueuedRecords))
        {
            Missing = _topic.Failure is { } failure ? [$"the topic {name} is not available: {failure}"] : [];
            return;
        }
        var missing = new ConcurrentQueue<string>();
        try
        {
            var brokers = (await _admin.DescribeClusterAsync(cancellation)).Brokers;
            var responses = await Task.WhenAll(brokers.Select(one => ReadAsync(one.Id, one.Id, missing, cancellation)));
            if (Array.Find(responses, response => response?.ControllerId >= 0) is { } broker)
                await ReadAsync(broker.ControllerId, broker.NodeId, missing, cancellation);
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            missing.Enqueue($"the cluster cannot be reached: {error.Message}");
        }
        _trail.TrimNodeEntries();
        if (_unauthorized > 0)
            missing.Enqueue($"the dashboard's principal may not describe the resources of {_unauthorized} entries");
        Missing = [.. missing.Order(StringComparer.Ordinal)];
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Interval, _options.TimeProvider);
        try
        {
            do
                await CollectAsync(stoppingToken);
            while (await timer.WaitForNextTickAsync(stoppingToken));
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    private async Task<DescribeAuditLogResponse?> ReadAsync(
        int node, int broker, ConcurrentQueue<string> missing, CancellationToken cancellation)
    {
        var position = _positions.GetValueOrDefault($"{node}");
        var request = new DescribeAuditLogRequest
        {
            LogId = position is not null && Uuid.TryParse(position.LogId, out var id) ? id : Uuid.Zero,
            FromSequence = position?.Sequence ?? 0,
            FromController = node != broker,
        };
        using var timeout = new CancellationTokenSource(NodeTimeout, _options.TimeProvider);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            var response = await _admin.Cluster.SendAsync(request, Destination.Node(broker), default, limit.Token);
            KafkaException.ThrowIfError(response.ErrorCode, "DescribeAuditLog");
            // Another controller responds if it has been elected in the meantime.
            if (response.NodeId == node)
                Take(response, position);
            return response;
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested)
        {
            missing.Enqueue((error as KafkaException)?.Code switch
            {
                ErrorCode.UnsupportedVersion => $"node {node} has no audit log",
                ErrorCode.ClusterAuthorizationFailed => $"node {node} requires Describe on the cluster",
                _ => $"node {node} does not respond",
            });
            return null;
        }
    }

    private void Take(DescribeAuditLogResponse response, Position? before)
    {
        var position = new Position($"{response.LogId}", response.NextSequence);
        if (position == before)
            return;
        if (before is not null && before.LogId != position.LogId)
            _trail.AddGap(response, "restart", response.StartTimeMs,
                "The node restarted. Changes from just before, or while no dashboard ran, may be only in its log.");
        if (response.Dropped > 0)
            _trail.AddGap(response, $"before-{response.NextSequence}",
                response.Entries.FirstOrDefault()?.TimeMs ?? _options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds(),
                $"The node dropped {response.Dropped} entries before a dashboard read them. They are only in its log.");
        foreach (var entry in response.Entries)
            _trail.Add(response, entry);
        Interlocked.Add(ref _unauthorized, response.Unauthorized);
        // After the entries, so that a dashboard that stops in between reads them again.
        _positions[$"{response.NodeId}"] = position;
        _topic.Keep(Kind, $"{response.NodeId}", position);
    }
}
