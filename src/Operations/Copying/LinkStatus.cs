using Platform.Operations.Services;

namespace Platform.Operations.Copying;

/// <summary>The mirror topics of a link, and its reported differences that belong to no mirror topic.</summary>
internal sealed record LinkStatus(string Name, IReadOnlyList<MirrorStatus> Mirrors, IReadOnlyList<Difference> Reported)
{
    /// <summary>Whether a task has reported recently.</summary>
    public bool IsRunning { get; init; }

    /// <summary>Everything but the lag that a failover would lack. The expected ones come last.</summary>
    public List<Difference> Differences
    {
        get
        {
            var ofLink = HasStopped ? Reported.Select(one => one with { Blocks = Blocks.Nothing }) : Reported;
            return [.. Mirrors.SelectMany(mirror => mirror.Differences).Concat(ofLink).OrderBy(one => one.IsExpected)];
        }
    }

    /// <summary>The descriptions of the unexpected differences that belong to no mirror topic.</summary>
    public List<string> Problems => [.. Reported.Where(one => !one.IsExpected).Select(one => one.Description)];

    /// <summary>Null until a task has reached the source.</summary>
    public string? SourceClusterId { get; init; }

    /// <summary>The selected topics of the source that the link cannot create.</summary>
    public int UncopiedTopics { get; init; }

    /// <summary>The target has all schemas that the source had at this time. Null if none are copied.</summary>
    public long? SchemasCopiedMs { get; init; }

    /// <summary>Whether the target's registry skips the ids of the schemas that it may lack.</summary>
    public bool HasSeparateSchemaIds { get; init; }

    /// <summary>The copies of the source's service topics.</summary>
    public IReadOnlyList<(MirrorTopic Topic, StandbyTopic Standby)> Standbys { get; init; } = [];

    /// <summary>Empty until all mirror topics have stopped.</summary>
    public IReadOnlyList<HandoverStatus> Handovers { get; init; } = [];

    public bool HasStopped => Mirrors.Count > 0 && Mirrors.All(mirror => mirror.Topic.IsStopped);

    /// <summary>Whether the target's services have imported all standby copies.</summary>
    public bool IsImported => Handovers.Count(handover => handover.IsDone) >= DefinitionCopies.Count();

    /// <summary>What happens, or has happened, to the source's queues, queries, connectors and settings.</summary>
    public IEnumerable<string> ServiceNotes
    {
        get
        {
            var waiting = DefinitionCopies
                .Where(copy => Handovers.All(status => status.Handover.Definitions.Topic != copy.Name))
                .Select(copy => LinkedService.Of(copy.Kind)!.Name).Distinct().ToList();
            var notes = Handovers.SelectMany(handover => handover.Describe());
            if (waiting.Count == 0)
                return notes;
            return notes.Append(HasStopped
                ? $"These services wait for the link's worker: {string.Join(", ", waiting)}. "
                    + $"Without a worker, run 'platform links failover {Name}'."
                : $"These services move when all topics have stopped: {string.Join(", ", waiting)}.");
        }
    }

    private IEnumerable<StandbyTopic> DefinitionCopies => Standbys.Select(one => one.Standby)
        .Where(standby => LinkedService.Of(standby.Kind)!.Definitions == standby.Kind);

    /// <summary>Records do not wait for their schemas, so a failover can leave a record without its schema.</summary>
    public string? PossibleSchemaLoss
    {
        get
        {
            if (SchemasCopiedMs is not { } copiedMs)
                return null;
            var schemas = copiedMs == 0
                ? "Any schema of the source"
                : $"Schemas that the source received after {MirrorStatus.TimeOf(copiedMs)}";
            if (HasSeparateSchemaIds)
                return $"{schemas} may be missing. To decode their records, import them with their ids.";
            return $"{schemas} may be missing. Import those with their ids before you start producers, "
                + "because new schemas would get the same ids.";
        }
    }

    /// <summary>False for a deleted link, of which only stopped topics or outdated reports remain.</summary>
    public bool IsInUse => IsRunning || Mirrors.Any(mirror => !mirror.Topic.IsStopped);

    /// <summary>
    /// Why a promotion of all topics must not start; null if it may. A link whose topics have all stopped creates no
    /// further ones.
    /// </summary>
    public string? FullPromotionBlocker => UncopiedTopics == 0
        ? null
        : $"{Words.Count(UncopiedTopics, "topic")} would stay behind. {string.Join(' ', Problems)} "
            + "To promote the others, select them by name.";

    /// <summary>Names the groups of the topics, whose offsets are older than the records. Null without any.</summary>
    public string? PossibleRepeats
    {
        get
        {
            var groups = Mirrors.SelectMany(mirror => mirror.Report?.Groups?.Keys ?? []).Distinct().ToList();
            // The import reports on each query whose position is copied.
            groups.RemoveAll(group => GroupKind.QueryOf(group) is not null
                && Mirrors.Any(mirror => mirror.Topic.Name == TopicKinds.TaskPositions.NameFor(group)));
            if (groups.Count == 0)
                return null;
            groups.Sort(StringComparer.Ordinal);
            return $"These groups can read some records again: {string.Join(", ", groups)}. If one belongs to an "
                + "exactly-once Kafka Streams application, reset it, or check its results for duplicates.";
        }
    }

    /// <summary>The link cannot name the new groups of a topic that it does not copy. Null without any.</summary>
    private string? PossibleResets
    {
        get
        {
            var topics = Mirrors
                .Where(one => one.State is MirrorState.Paused or MirrorState.Failed or MirrorState.LinkUnavailable)
                .Select(mirror => mirror.Topic.Name).ToList();
            if (topics.Count == 0)
                return null;
            return "A group starts at its auto.offset.reset if it first committed while these topics were not copied: "
                + $"{Words.Names(topics)}.";
        }
    }

    /// <summary>The effects of the lag on a failover of all <see cref="Mirrors"/>, and then the differences.</summary>
    public List<Difference> FailoverDifferences()
    {
        var effects = Mirrors.Select(mirror =>
            new Difference(DifferenceKind.Records, mirror.PossibleLoss) { MirrorTopic = mirror.Topic.Name }).ToList();
        if (PossibleSchemaLoss is { } schemas)
            effects.Add(new(DifferenceKind.Schema, schemas));
        if (PossibleRepeats is { } repeats)
            effects.Add(new(DifferenceKind.Group, repeats));
        if (PossibleResets is { } resets)
            effects.Add(new(DifferenceKind.Group, resets));
        // A failover waits for none of them.
        var differences = Differences.Select(difference => difference with { Blocks = Blocks.Nothing });
        return [.. effects.Select(effect => effect with { IsExpected = true }), .. differences];
    }

    public List<MirrorStatus> ReadOnlyMirrors() => [.. Mirrors.Where(mirror => !mirror.Topic.IsStopped)];
}
