using System.Collections.Concurrent;
using Platform.Client;
using Platform.Sql.Catalog;

namespace Platform.Sql.Engine;

/// <summary>
/// Starts and stops this server's persistent queries. Brokers balance each group by itself, which would leave all small queries on one server.
/// So only as many servers join a query's group as it has tasks and standby tasks.
/// </summary>
internal sealed class QuerySupervisor(EngineServices services, ServerList servers, Func<ServiceState> currentState) : IAsyncDisposable
{
    private const int GroupDeletionAttempts = 50;
    private static readonly TimeSpan GroupDeletionBackoff = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, RunningQuery> _running = new();
    private readonly HashSet<string> _cleaned = [];
    private readonly SemaphoreSlim _reconciling = new(1);
    private bool _isDisposed;

    public IEnumerable<RunningQuery> Running => _running.Values;

    public RunningQuery? Find(string queryId) => _running.GetValueOrDefault(queryId);

    public IEnumerable<string> ServersOf(QueryDefinition query, QueryDeployment deployment)
    {
        var tasks = deployment.StartOffsets.Values.Max(static offsets => offsets.Length);
        return servers.RankedFor(query.Id).Take(tasks + (int)SqlSettings.Restore(query.Settings).NumberOf(SqlSettings.StandbyReplicas));
    }

    /// <summary>Makes the running queries match the catalog and the list of servers.</summary>
    public async Task ReconcileAsync()
    {
        await _reconciling.WaitAsync();
        try
        {
            var state = currentState();
            var wanted = state.Catalog.Queries.Values
                .Where(query => !_isDisposed && !query.IsPaused && ServersOf(query, state.Deployments[query.Id]).Contains(servers.Self))
                .ToDictionary(static query => query.Id);
            var obsolete = _running.Values.Where(query => IsObsolete(query, wanted, state)).ToList();
            obsolete.ForEach(query => _running.TryRemove(query.Definition.Id, out _));
            await Task.WhenAll(obsolete.Select(static query => query.DisposeAsync().AsTask()));
            foreach (var query in wanted.Values.Where(query => !_running.ContainsKey(query.Id)))
                _running[query.Id] = new(services, query, state.Deployments[query.Id], new(query, state));
            foreach (var application in state.RetiredApplications.Where(application => !_isDisposed && _cleaned.Add(application)))
                services.State.DeleteApplication(application);
        }
        finally
        {
            _reconciling.Release();
        }
    }

    /// <summary>Deletes the groups and internal topics of terminated queries. It first waits briefly for the other servers to leave the groups.</summary>
    public async Task DeleteRemainsAsync(IReadOnlyCollection<string> applications, CancellationToken cancellation)
    {
        var groups = applications.ToList();
        for (var attempt = 0; groups.Count > 0 && attempt < GroupDeletionAttempts; attempt++)
        {
            await Task.Delay(attempt == 0 ? TimeSpan.Zero : GroupDeletionBackoff, services.Options.Time, cancellation);
            var results = await services.Admin.DeleteGroupsAsync(groups, cancellation);
            groups = [.. results.Where(static result => result.Error == ErrorCode.NonEmptyGroup).Select(static result => result.Item)];
        }
        if (applications.Count == 0)
            return;
        var topics = (await services.Admin.ListTopicsAsync(cancellation: cancellation)).Select(static topic => topic.Name)
            .Where(topic => applications.Any(application => IsInternalTopicOf(application, topic))).ToList();
        if (topics.Count > 0)
            await services.Admin.DeleteTopicsAsync(topics, cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await Background.WhenEnded(ReconcileAsync());
    }

    private static bool IsObsolete(
        RunningQuery query, Dictionary<string, QueryDefinition> wanted, ServiceState state) =>
        !ReferenceEquals(wanted.GetValueOrDefault(query.Definition.Id), query.Definition)
        || !query.Neighbors.IsEquivalentTo(new(query.Definition, state));

    private static bool IsInternalTopicOf(string application, string topic) => topic.StartsWith($"{application}-", StringComparison.Ordinal)
        && (topic.EndsWith("-changelog", StringComparison.Ordinal) || topic.EndsWith("-repartition", StringComparison.Ordinal));
}
