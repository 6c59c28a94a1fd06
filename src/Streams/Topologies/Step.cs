namespace Platform.Streams.Topologies;

/// <summary>A topic that a step reads or writes.</summary>
internal sealed record TopicUse(string Name)
{
    /// <summary>Whether the application owns the topic, to repartition records.</summary>
    public bool IsInternal { get; init; }

    /// <summary>The partition count that the application asked for.</summary>
    public int? Partitions { get; init; }

    /// <summary>Whether reading starts at the earliest offset regardless of <c>auto.offset.reset</c>, as it must for a table.</summary>
    public bool StartsAtEarliest { get; init; }
}

/// <summary>One operator in the plan of a topology.</summary>
internal class Step(string description, params Step[] parents)
{
    public string Description => description;

    public IReadOnlyList<Step> Parents => parents;

    /// <summary>Names the inputs of the step. The names of stores and internal topics derive from it.</summary>
    public string Lineage { get => field ??= string.Join('-', parents.Select(static parent => parent.Lineage).Distinct()); init; }

    /// <summary>The name of the step's store, if it has one.</summary>
    public string? StateName { get; init; }

    public TopicUse? Source { get; init; }

    public TopicUse? Sink { get; init; }

    /// <summary>Whether all inputs of the step must have the same number of partitions.</summary>
    public bool IsJoin { get; init; }

    /// <summary>Whether the step aggregates or joins in windows, and so drops the records of closed ones.</summary>
    public bool IsWindowed { get; init; }

    /// <summary>How far the timestamp of a result that is not sent yet can be behind the step's stream time.</summary>
    public long ResultDelayMs { get; init; }

    /// <summary>The table of a stream-table join. The stream is the first parent.</summary>
    public Step? LookupTable { get; init; }

    /// <summary>Creates the operator in a task and attaches it to its parents.</summary>
    public Action<TaskGraph> Connect { get; set; } = static _ => { };

    /// <summary>The topics whose records reach this step within its subtopology.</summary>
    public IReadOnlyList<TopicUse> Inputs => field ??= Source is null ? [.. parents.SelectMany(static parent => parent.Inputs).Distinct()] : [Source];

    /// <summary>The parents whose records cause results. An update of a lookup table causes none.</summary>
    public IReadOnlyList<Step> Triggers => LookupTable is null ? parents : [parents[0]];

    /// <summary>The inputs whose records cause results.</summary>
    public IReadOnlyList<TopicUse> TriggerInputs => field ??=
        Source is null ? [.. Triggers.SelectMany(static parent => parent.TriggerInputs).Distinct()] : [Source];
}

/// <summary>A step with the types of its results.</summary>
internal sealed class Step<TKey, TValue>(string description, params Step[] parents) : Step(description, parents);
