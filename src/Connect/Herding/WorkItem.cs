using System.Text.Json.Serialization;

namespace Platform.Connect.Herding;

/// <summary>A connector or one of its tasks: the unit that is assigned to a worker.</summary>
internal readonly record struct WorkItem(string Connector, int Task) : IComparable<WorkItem>
{
    private const int NoTask = -1;

    [JsonIgnore]
    public bool IsTask => Task != NoTask;

    public static WorkItem ConnectorOf(string name) => new(name, NoTask);

    /// <summary>Parses <c>connector-7</c>. The name of the connector may contain hyphens.</summary>
    public static WorkItem? ParseTask(string text)
    {
        var hyphen = text.LastIndexOf('-');
        if (hyphen < 0 || !int.TryParse(text.AsSpan(hyphen + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var task))
            return null;
        return new WorkItem(text[..hyphen], task);
    }

    public int CompareTo(WorkItem other) =>
        string.CompareOrdinal(Connector, other.Connector) is var order and not 0 ? order : Task.CompareTo(other.Task);

    public override string ToString() => IsTask ? string.Create(CultureInfo.InvariantCulture, $"{Connector}-{Task}") : Connector;
}
