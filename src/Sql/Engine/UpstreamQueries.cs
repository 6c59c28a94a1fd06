using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Streams.Topologies;

namespace Platform.Sql.Engine;

/// <summary>The queries whose results reach the windows or joins of a query, which wait for their backlogs.</summary>
internal sealed class UpstreamQueries
{
    private readonly QueryDefinition _reader;
    private readonly List<QueryDeployment> _deployments;

    public UpstreamQueries(QueryDefinition reader, ServiceState state)
    {
        _reader = reader;
        if (DependsOnTiming)
        {
            var writers = state.Catalog.Queries.Values.Where(static query => query.Kind != QueryKind.SourceTable)
                .ToLookup(static query => query.Sink.Topic);
            // The queries of a cycle would wait for each other.
            Queries = WritersOf(reader, writers).FindAll(writer => !WritersOf(writer, writers).Contains(reader));
        }
        _deployments = Queries.ConvertAll(query => state.Deployments[query.Id]);
    }

    public List<QueryDefinition> Queries { get; } = [];

    private bool DependsOnTiming => _reader.Sources is [{ Kind: SourceKind.Stream } first, ..]
        && (_reader.Sources.Count > 1 || (_reader.Sink.Window is not null && first.Window is null));

    private IEnumerable<string> Applications => _deployments.Select(static deployment => deployment.ApplicationId);

    public bool HasSameApplications(UpstreamQueries other) => Applications.SequenceEqual(other.Applications);

    public UpstreamApps Compile(EngineServices services)
    {
        if (!DependsOnTiming)
            return UpstreamApps.None;
        var apps = new List<FlowApp>();
        foreach (var (query, deployment) in Queries.Zip(_deployments))
        {
            var compiled = QueryCompiler.Compile(
                query, deployment.ApplicationId, services.Registry, static _ => { }, deployment.Keys);
            var options = services.StreamsOptionsOf(SqlSettings.Restore(query.Settings));
            apps.Add(new(compiled.Topology.Plan, deployment.Keys == KeyPlacement.SingleTask, options.CommitIntervalMs));
        }
        var sinks = Queries.ConvertAll(static query => query.Sink);
        var sources = Queries.Append(_reader).SelectMany(static query => query.Sources).ToList();
        var derived = sources.Concat(sinks).Where(static one => one.IsDerived).Select(static one => one.Topic);
        var results = sources.Where(source => sinks.Exists(sink => sink.Topic == source.Topic)).Concat(sinks);
        return new(apps, derived.ToHashSet())
        {
            ChangesTimestamps = results.Any(static result => result.Timestamp is not null),
        };
    }

    private static List<QueryDefinition> WritersOf(QueryDefinition reader, ILookup<string, QueryDefinition> writers)
    {
        var found = new List<QueryDefinition>();
        var ids = new HashSet<string>();
        AddWriters(reader);
        return found;

        void AddWriters(QueryDefinition query)
        {
            foreach (var writer in query.Sources.SelectMany(source => writers[source.Topic]))
            {
                if (!ids.Add(writer.Id))
                    continue;
                found.Add(writer);
                AddWriters(writer);
            }
        }
    }
}
