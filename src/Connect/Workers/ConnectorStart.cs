using Platform.Operations;

namespace Platform.Connect.Workers;

/// <summary>Decides whether an imported connector starts, and names every reason why it does not.</summary>
/// <param name="Name">The connector.</param>
/// <param name="IsSink">Whether it is a sink connector.</param>
internal sealed record ConnectorStart(string Name, bool IsSink)
{
    /// <summary>Whether its target state in the source was started.</summary>
    public required bool WasRunning { get; init; }

    /// <summary>Whether the source is taken to be lost, so that the connector runs in only one site.</summary>
    public required bool IsSourceLost { get; init; }

    /// <summary>Without its offsets, a source connector that starts at the end of its input skips records.</summary>
    public required bool LacksOffsets { get; init; }

    /// <summary>Its topics that were not copied, and therefore have other records here.</summary>
    public required IReadOnlyList<string> OtherTopics { get; init; }

    /// <summary>Whether a source connector's topics are unknown, and this cluster has topics of its own.</summary>
    public bool MayWriteToOwnTopics { get; init; }

    public bool Starts => WasRunning && !Obstacles().Any();

    public static string ResumeAdvice(string connector) =>
        $"Run 'platform connectors resume {ShellWord.Quote(connector)}'";

    public string Describe()
    {
        var repeats = " It can repeat the records after its last copied offsets.";
        if (!IsSink)
            repeats += " If its source has discarded those, as PostgreSQL does, it fails and says so.";
        if (Starts)
            return $"The connector {Name} continues.{repeats}";
        var obstacles = Obstacles().ToList();
        if (obstacles.Count == 0)
            return $"The connector {Name} is stopped. {ResumeAdvice(Name)} to continue.";
        var causes = string.Join(", and because ", obstacles.Select(static obstacle => obstacle.Cause));
        var conditions = string.Join(", and ", obstacles.Select(static obstacle => obstacle.Condition));
        return $"The connector {Name} is stopped, because {causes}. {ResumeAdvice(Name)} {conditions}."
            + (WasRunning && !LacksOffsets ? repeats : "");
    }

    private IEnumerable<(string Cause, string Condition)> Obstacles()
    {
        if (WasRunning && !IsSourceLost)
            yield return ("it may still run in the source", "once it has stopped there");
        if (WasRunning && LacksOffsets)
            yield return ("none of its offsets were copied", "if it should start without offsets");
        if (MayWriteToOwnTopics && !LacksOffsets)
            yield return ("its topics are unknown", "if it writes to no topic that this cluster has of its own");
        if (OtherTopics.Count > 0)
        {
            var (uses, use) = IsSink ? ("reads", "read") : ("has written to", "write to");
            yield return ($"it {uses} topics that were not copied: {Words.Names(OtherTopics)}",
                $"if it should {use} those of this cluster");
        }
    }
}
