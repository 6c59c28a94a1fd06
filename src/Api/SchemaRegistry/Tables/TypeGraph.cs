using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>Finds the types that hold themselves, by Tarjan's search for strongly connected components.</summary>
internal sealed class TypeGraph
{
    private readonly Dictionary<LogicalType, int> _order = [];
    private readonly Dictionary<LogicalType, int> _depths = [];
    private readonly Stack<LogicalType> _stack = [];
    private readonly HashSet<LogicalType> _open = [];
    private readonly HashSet<LogicalType> _cyclic = [];

    /// <exception cref="LogicalTypeException">Columns are nested too deeply, be it by reference only.</exception>
    public static IReadOnlySet<LogicalType> Cyclic(LogicalType root)
    {
        var graph = new TypeGraph();
        graph.Visit(root, level: 1);
        return graph._cyclic;
    }

    // Returns the earliest open type that can be reached. What is not finished yet adds no depth: it holds itself.
    private int Visit(LogicalType type, int level)
    {
        CheckDepth(level);
        var order = _order.Count;
        var earliest = order;
        var depth = 0;
        _order.Add(type, order);
        _stack.Push(type);
        _open.Add(type);
        foreach (var held in type.Held())
        {
            if (!_order.TryGetValue(held, out var known))
                earliest = Math.Min(earliest, Visit(held, level + 1));
            else if (_open.Contains(held))
                earliest = Math.Min(earliest, known);
            depth = Math.Max(depth, _depths.GetValueOrDefault(held));
            if (held == type)
                _cyclic.Add(type);
        }
        _depths.Add(type, depth + 1);
        CheckDepth(level + depth);
        if (earliest == order)
            Close(type);
        return earliest;
    }

    private void Close(LogicalType first)
    {
        var isAlone = _stack.Peek() == first;
        LogicalType type;
        do
        {
            type = _stack.Pop();
            _open.Remove(type);
            if (!isAlone)
                _cyclic.Add(type);
        }
        while (type != first);
    }

    private static void CheckDepth(int depth)
    {
        if (depth > LogicalLimits.MaxDepth)
            throw LogicalTypeException.TooDeep();
    }
}
