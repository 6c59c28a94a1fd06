namespace Platform.Streams.Topologies;

/// <summary>An application whose commits a watermark depends on.</summary>
internal sealed record FlowApp(TopologyPlan Plan, bool HasSingleTask, int CommitIntervalMs);

/// <summary>The other applications whose results reach the sources of an application.</summary>
/// <param name="Apps">The applications. None of them may depend on the results of the reading application.</param>
/// <param name="DerivedTopics">The topics that have only such results, even if their application has ended.</param>
internal sealed record UpstreamApps(IReadOnlyList<FlowApp> Apps, IReadOnlySet<string> DerivedTopics)
{
    public static UpstreamApps None { get; } = new([], new HashSet<string>());

    /// <summary>Whether records get other timestamps on the way, so that upstream times mean nothing later.</summary>
    public bool ChangesTimestamps { get; init; }
}

/// <summary>How records reach the steps of an application, also through other applications (ADR 49).</summary>
internal sealed class Dataflow
{
    private readonly UpstreamApps _upstream;
    private readonly Dictionary<Step, FlowApp> _apps = [];

    /// <summary>The sink steps by topic, except those that write this application's results.</summary>
    private readonly ILookup<string, Step> _writers;

    private readonly HashSet<string> _watermarkSources;
    private readonly HashSet<Step> _tableSteps;
    private readonly HashSet<string> _tableSources;

    public Dataflow(FlowApp app, UpstreamApps upstream, bool waitsForTables = true)
    {
        App = app;
        _upstream = upstream;
        foreach (var owner in upstream.Apps.Append(app))
        {
            foreach (var step in owner.Plan.Steps)
                _apps.Add(step, owner);
        }
        _writers = _apps.Keys.Where(step => step.Sink is { } sink && (sink.IsInternal || AppOf(step) != app))
            .ToLookup(static step => step.Sink!.Name);
        _watermarkSources = SourcesOf(app.Plan.Steps.Where(HasWatermark).SelectMany(UpstreamOf));

        var joins = app.Plan.Steps.Where(step => waitsForTables && CanAwaitTable(step)).ToList();
        _tableSteps = [.. joins.SelectMany(join => StepsUpTo(join.LookupTable!))];
        _tableSources = SourcesOf(_tableSteps);
        // Two joins could otherwise hold each other's input.
        WaitingJoins = joins.FindAll(join => !join.TriggerInputs.Any(input => FeedsAwaitedTable(input.Name)));
    }

    public FlowApp App { get; }

    /// <summary>The stream-table joins whose stream waits for the tasks that write the table.</summary>
    public IReadOnlyList<Step> WaitingJoins { get; }

    /// <summary>Whether the stream-table join of another application reads the results.</summary>
    public bool WritesLookupTable { get; init; }

    public FlowApp AppOf(Step step) => _apps[step];

    /// <summary>Whether tasks write the topic, so that their backlogs can delay and reorder its records.</summary>
    public bool IsRelayed(TopicUse topic) =>
        topic.IsInternal || _writers.Contains(topic.Name) || _upstream.DerivedTopics.Contains(topic.Name);

    /// <summary>Whether a step expires its state only up to a watermark.</summary>
    public bool HasWatermark(Step step) =>
        (step.IsWindowed || step.LookupTable is not null) && step.Inputs.Any(IsRelayed);

    /// <summary>Whether the records of a topic reach a step that has a watermark.</summary>
    public bool FeedsWatermark(string topic) => _watermarkSources.Contains(topic);

    /// <summary>Whether the records of a topic reach a table that a stream waits for.</summary>
    public bool FeedsAwaitedTable(string topic) => _tableSources.Contains(topic);

    /// <summary>Whether the results of a step reach a table that a stream waits for, in any application.</summary>
    public bool FeedsAwaitedTable(Step step) => WritesLookupTable || _tableSteps.Contains(step);

    /// <summary>Whether the timestamps in an application's sources are those of this application's records.</summary>
    public bool SharesEventTime(FlowApp other) => other == App || !_upstream.ChangesTimestamps;

    /// <summary>The steps whose results reach a step, in flow order.</summary>
    public List<Step> UpstreamOf(Step last) => Walk(last, PredecessorsOf);

    public List<Step> StepsUpTo(Step last) => [.. UpstreamOf(last), last];

    /// <summary>The topics before a source step, or null unless its records all come along a single path.</summary>
    public List<string>? SinglePathTo(Step source)
    {
        foreach (var step in StepsUpTo(source))
        {
            if (step.Source is { } root && !IsRelayed(root))
                continue;
            var hasOtherProducers = step.Source is { IsInternal: false } topic
                && !_upstream.DerivedTopics.Contains(topic.Name);
            if (hasOtherProducers || PredecessorsOf(step).Count() != 1)
                return null;
        }
        return [.. UpstreamOf(source).Select(static step => step.Source?.Name).OfType<string>()];
    }

    private static List<Step> Walk(Step last, Func<Step, IEnumerable<Step>> predecessorsOf)
    {
        var upstream = new List<Step>();
        // The messages of a foreign-key join flow in a cycle.
        var visited = new HashSet<Step> { last };
        AddPredecessors(last);
        return upstream;

        void AddPredecessors(Step step)
        {
            foreach (var predecessor in predecessorsOf(step).Where(visited.Add))
            {
                AddPredecessors(predecessor);
                upstream.Add(predecessor);
            }
        }
    }

    private IEnumerable<Step> PredecessorsOf(Step step) =>
        step.Source is { } topic ? _writers[topic.Name] : step.Parents;

    // A table that is computed from the stream would always contain the record that looks it up.
    private bool CanAwaitTable(Step join)
    {
        if (join.LookupTable is not { } table || !table.Inputs.Any(IsRelayed))
            return false;
        var streams = SourcesOf(Walk(join, step => step.Source is null ? step.Triggers : PredecessorsOf(step)));
        return !StepsUpTo(table).Exists(step => step.Source is { } topic && streams.Contains(topic.Name));
    }

    private HashSet<string> SourcesOf(IEnumerable<Step> steps) =>
        [.. steps.Where(step => AppOf(step) == App).Select(static step => step.Source?.Name).OfType<string>()];
}
