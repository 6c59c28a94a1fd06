namespace Platform.Dashboard.Features.Map;

/// <summary>The flows of a cluster at one moment. It contains only items that have a flow.</summary>
internal sealed class FlowGraph
{
    /// <summary>A map with more flows is hard to read, and slow to lay out.</summary>
    public const int MaxDrawnEdges = 50;

    private readonly Dictionary<string, FlowNode> _nodes = new(StringComparer.Ordinal);

    public FlowGraph(IReadOnlyList<FlowEdge> edges)
    {
        Edges = edges;
        foreach (var node in edges.SelectMany(edge => new[] { edge.From, edge.To }).Distinct())
            _nodes[node.Id] = node;
        Choices = [.. _nodes.Select(node => (node.Key, node.Value.Description)).OrderBy(
            choice => choice.Key, StringComparer.Ordinal)];
    }

    public IReadOnlyList<FlowEdge> Edges { get; }

    /// <summary>The id and description of each item, ordered by kind and name.</summary>
    public IReadOnlyList<(string Id, string Description)> Choices { get; }

    public bool IsLarge => Edges.Count > MaxDrawnEdges;

    public FlowNode? Find(string id) => _nodes.GetValueOrDefault(id);

    /// <summary>The flows between an item and its neighbors.</summary>
    public List<FlowEdge> Around(FlowNode node) => [.. Edges.Where(edge => edge.From == node || edge.To == node)];

    /// <summary>The topic with the most flows. Unlike the busiest one, it rarely changes.</summary>
    public FlowNode MostConnectedTopic() => Edges.CountBy(edge => edge.IsRead ? edge.From : edge.To)
        .OrderByDescending(topic => topic.Value).ThenBy(topic => topic.Key.Name, StringComparer.Ordinal).First().Key;

    /// <summary>The flows to draw. If there are too many, writers and readers get equal shares.</summary>
    public static List<FlowEdge> Drawn(IEnumerable<FlowEdge> edges) =>
    [
        // By name, because an order by throughput would change the layout every second.
        .. edges.OrderBy(edge => edge.From.Id, StringComparer.Ordinal)
            .ThenBy(edge => edge.To.Id, StringComparer.Ordinal)
            .GroupBy(edge => edge.IsRead).SelectMany(side => side.Index())
            .OrderBy(ranked => ranked.Index).Take(MaxDrawnEdges).Select(ranked => ranked.Item),
    ];
}
