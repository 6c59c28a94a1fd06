using Platform.Connect.Configuration;
using Platform.Connect.Rest;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Monitoring;

namespace Platform.Dashboard.Features.Connectors;

/// <summary>Polls the connectors for all users, while a page shows them.</summary>
internal sealed class ConnectorWatch
{
    private const int ParallelRequests = 8;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(20);

    private readonly ConnectConnection _connection;
    private readonly TimeProvider _time;

    // Data that rarely changes, and costs a request for each class or connector. Only one poll runs at a time.
    private readonly Dictionary<string, SecretMask> _masksByClass = [];
    private readonly Dictionary<string, IReadOnlyList<string>> _topicsBySource = [];
    private ServerInfo? _server;
    private long _cachedAt;

    public ConnectorWatch(ConnectConnection connection, DashboardOptions options)
    {
        _connection = connection;
        _time = options.TimeProvider;
        var attempts = new Attempts<ConnectRequestException>(ConnectConnection.Server, PollTimeout, _time);
        Connectors = new(_time, PollInterval, _ => attempts.AskAsync("list the connectors", PollAsync));
    }

    /// <summary>All connectors, ordered by name.</summary>
    public SharedAnswer<IReadOnlyList<ConnectorStatus>> Connectors { get; }

    private static async Task<IReadOnlyList<string>> TopicsOfAsync(ConnectClient client, string name, CancellationToken cancellation)
    {
        try
        {
            return await client.GetTopicsAsync(name, cancellation);
        }
        catch (ConnectRequestException error) when (error.Status is not null)
        {
            // The worker has topic.tracking.enable=false, or rejects a slash in the name, or the connector was just deleted.
            return [];
        }
    }

    private async Task<IReadOnlyList<ConnectorStatus>> PollAsync(CancellationToken cancellation)
    {
        var client = _connection.Client;
        var listed = await client.ListAsync(cancellation);
        if (_server is null || _time.GetElapsedTime(_cachedAt) > CacheLifetime)
        {
            _server = await client.GetServerInfoAsync(cancellation);
            _masksByClass.Clear();
            _topicsBySource.Clear();
            _cachedAt = _time.GetTimestamp();
        }
        await FetchMissingTopicsAsync(client, listed, cancellation);

        var connectors = new List<ConnectorStatus>();
        foreach (var (name, connector) in listed.OrderBy(entry => entry.Key, StringComparer.Ordinal))
        {
            if (connector is not { Info: { } info, Status: { } status })
                continue;
            var mask = await MaskOfAsync(client, info.Config, cancellation);
            var extras = connector with { Topics = connector.Topics ?? _topicsBySource.GetValueOrDefault(name) };
            connectors.Add(ConnectorStatus.Of(info, status, extras, mask) with { ClusterId = _server.KafkaClusterId });
        }
        return connectors;
    }

    private async Task<SecretMask> MaskOfAsync(ConnectClient client, IReadOnlyDictionary<string, string> config, CancellationToken cancellation)
    {
        var plugin = ConnectClient.ClassOf(config) ?? "";
        if (_masksByClass.TryGetValue(plugin, out var cached))
            return cached;
        try
        {
            return _masksByClass[plugin] = await client.GetMaskAsync(config, cancellation);
        }
        catch (ConnectRequestException error) when (error.Status == 500)
        {
            // A broken plugin must not hide the other connectors. Without its definitions, any of its own configs may be a password.
            return new SecretMask(config.Keys.Except([ConnectorKeys.Name.Name, ConnectorKeys.Class.Name, SinkKeys.Topics.Name]).ToHashSet());
        }
    }

    // Apache Kafka's workers do not expand topics. The topics of a sink are known from its consumer group.
    private async Task FetchMissingTopicsAsync(ConnectClient client, IReadOnlyDictionary<string, ExpandedConnector> listed, CancellationToken cancellation)
    {
        var sources = listed.Where(entry => entry.Value is { Topics: null, Status.Type: "source" }).Select(entry => entry.Key);
        foreach (var names in sources.Except(_topicsBySource.Keys).ToList().Chunk(ParallelRequests))
        {
            var topics = await Task.WhenAll(names.Select(name => TopicsOfAsync(client, name, cancellation)));
            foreach (var (name, used) in names.Zip(topics))
                _topicsBySource[name] = used;
        }
    }
}
