using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Streams.Topologies;

namespace Platform.Sql.Engine;

/// <summary>How a query depends on the timing of other queries, and they on its own (ADR 49).</summary>
internal sealed class QueryNeighbors
{
    private readonly QueryDefinition _query;
    private readonly List<QueryDeployment> _deployments;

    public QueryNeighbors(QueryDefinition reader, ServiceState state)
    {
        _query = reader;
        var queries = state.Catalog.Queries.Values;
        var writers = queries.Where(static query => query.Kind != QueryKind.SourceTable)
            .ToLookup(static query => query.Sink.Topic);
        // The queries of a cycle would wait for each other.
        bool IsInCycle(QueryDefinition writer) => WritersOf(writer.Sources, writers).Contains(reader);
        Writers = DependsOnTiming ? WritersOf(reader.Sources, writers).FindAll(writer => !IsInCycle(writer)) : [];
        WritesLookupTable = reader.Sink.Kind == SourceKind.Table
            && WritersOf(queries.SelectMany(LookupTablesOf), writers).Contains(reader);
        _deployments = Writers.ConvertAll(query => state.Deployments[query.Id]);
    }

    /// <summary>The queries whose backlogs its windows and joins wait for.</summary>
    public List<QueryDefinition> Writers { get; }

    /// <summary>Whether the query's own results reach the table of a stream-table join.</summary>
    public bool WritesLookupTable { get; }

    private bool DependsOnTiming => _query.Sources is [{ Kind: SourceKind.Stream } first, ..]
        && (_query.Sources.Count > 1 || (_query.Sink.Window is not null && first.Window is null));

    private IEnumerable<string> Applications => _deployments.Select(static deployment => deployment.ApplicationId);

    public bool IsEquivalentTo(QueryNeighbors other) =>
        Applications.SequenceEqual(other.Applications) && WritesLookupTable == other.WritesLookupTable;

    public UpstreamApps CompileWriters(EngineServices services)
    {
        if (!DependsOnTiming)
            return UpstreamApps.None;
        var apps = new List<FlowApp>();
        foreach (var (query, deployment) in Writers.Zip(_deployments))
        {
            var compiled = QueryCompiler.Compile(
                query, deployment.ApplicationId, services.Registry, static _ => { }, deployment.Keys);
            var options = services.StreamsOptionsOf(SqlSettings.Restore(query.Settings));
            apps.Add(new(compiled.Topology.Plan, deployment.Keys == KeyPlacement.SingleTask, options.CommitIntervalMs));
        }
        var sinks = Writers.ConvertAll(static query => query.Sink);
        var sources = Writers.Append(_query).SelectMany(static query => query.Sources).ToList();
        var derived = sources.Concat(sinks).Where(static one => one.IsDerived).Select(static one => one.Topic);
        var results = sources.Where(source => sinks.Exists(sink => sink.Topic == source.Topic)).Concat(sinks);
        return new(apps, derived.ToHashSet())
        {
            ChangesTimestamps = results.Any(static result => result.Timestamp is not null),
        };
    }

    private static IEnumerable<SourceDefinition> LookupTablesOf(QueryDefinition query) =>
        query.Sources is [{ Kind: SourceKind.Stream }, ..]
            ? query.Sources.Where(static source => source.Kind == SourceKind.Table)
            : [];

    private static List<QueryDefinition> WritersOf(
        IEnumerable<SourceDefinition> inputs, ILookup<string, QueryDefinition> writers)
    {
        var found = new List<QueryDefinition>();
        var ids = new HashSet<string>();
        AddWriters(inputs);
        return found;

        void AddWriters(IEnumerable<SourceDefinition> sources)
        {
            foreach (var writer in sources.SelectMany(source => writers[source.Topic]))
            {
                if (!ids.Add(writer.Id))
                    continue;
                found.Add(writer);
                AddWriters(writer.Sources);
            }
        }
    }
}
