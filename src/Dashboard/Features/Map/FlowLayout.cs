using Microsoft.Msagl.Core.Geometry.Curves;
using Microsoft.Msagl.Core.Layout;
using Microsoft.Msagl.Layout.Layered;
using Point = Microsoft.Msagl.Core.Geometry.Point;

namespace Platform.Dashboard.Features.Map;

/// <summary>The positions of a map's items and flows, from left to right. Units are CSS pixels.</summary>
internal sealed class FlowLayout
{
    public const int NodeWidth = 176;
    public const int NodeHeight = 48;

    private const int LabelWidth = 72;
    private const int LabelHeight = 30;
    private const int Margin = 16;
    private const int PointsPerCurve = 40;

    private readonly GeometryGraph _graph = new() { Margins = Margin };
    private readonly Dictionary<FlowNode, Node> _nodes = [];
    private readonly Dictionary<(FlowNode, FlowNode), (string Path, (int X, int Y) Label)> _routes = [];

    public FlowLayout(IReadOnlyList<FlowEdge> flows)
    {
        var edges = flows.ToDictionary(flow => flow.Ends, AddEdge);
        var settings = new SugiyamaLayoutSettings
        {
            Transformation = PlaneTransformation.Rotation(Math.PI / 2),
            LayerSeparation = 16,
            NodeSeparation = 16,
        };
        new LayeredLayout(_graph, settings).Run();
        _graph.UpdateBoundingBox();
        foreach (var (ends, edge) in edges)
        {
            // A label beside its edge could belong to the next one, so it is centered on the edge.
            var label = edge.Curve[edge.Curve.ClosestParameter(edge.Label.Center)];
            _routes[ends] = (PathOf(edge.Curve), ToPixels(label));
        }
    }

    public int Width => (int)_graph.Width;

    public int Height => (int)_graph.Height;

    public IEnumerable<FlowNode> Nodes => _nodes.Keys;

    /// <summary>Whether this layout has exactly these flows. Their figures do not matter.</summary>
    public bool Fits(IReadOnlyList<FlowEdge> flows) =>
        flows.Count == _routes.Count && flows.All(flow => _routes.ContainsKey(flow.Ends));

    /// <summary>The top left corner.</summary>
    public (int X, int Y) PositionOf(FlowNode node) => ToPixels(_nodes[node].BoundingBox.LeftTop);

    /// <summary>The SVG path of a flow, and the center of its label.</summary>
    public (string Path, (int X, int Y) Label) RouteOf(FlowEdge flow) => _routes[flow.Ends];

    private Edge AddEdge(FlowEdge flow)
    {
        var edge = new Edge(NodeOf(flow.From), NodeOf(flow.To));
        edge.Label = new Label(LabelWidth, LabelHeight, edge);
        _graph.Edges.Add(edge);
        return edge;
    }

    private Node NodeOf(FlowNode item)
    {
        if (_nodes.TryGetValue(item, out var node))
            return node;
        node = new Node(CurveFactory.CreateRectangle(NodeWidth, NodeHeight, new Point()));
        _graph.Nodes.Add(node);
        return _nodes[item] = node;
    }

    // Sampling treats lines, arcs and splines alike.
    private string PathOf(ICurve curve)
    {
        var step = (curve.ParEnd - curve.ParStart) / PointsPerCurve;
        var points = Enumerable.Range(0, PointsPerCurve).Select(index => curve[curve.ParStart + index * step])
            .Append(curve.End)
            .Select(point => FormattableString.Invariant($"{point.X - _graph.Left:0.#} {_graph.Top - point.Y:0.#}"));
        return $"M{string.Join('L', points)}";
    }

    // The library's y axis points up.
    private (int X, int Y) ToPixels(Point point) => ((int)(point.X - _graph.Left), (int)(_graph.Top - point.Y));
}
