using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams.Records;

namespace Platform.Sql.Planning.Queries;

internal enum JoinMethod
{
    StreamStream,
    StreamTable,
    TableTable,
    ForeignKey,
}

/// <summary>Joins the result of the earlier sources of a query with one more source.</summary>
internal sealed record JoinStep(JoinMethod Method, JoinKind Kind, QuerySource Right, Expression Condition, QueryKey Key)
{
    public JoinWindow? Window { get; init; }

    /// <summary>Computes the join key, or the foreign key, of a left row. Null if the left records already have the join key.</summary>
    public Func<Value[], SqlKey?>? LeftKey { get; init; }

    /// <summary>Null if the right records already have the join key.</summary>
    public Func<Value[], SqlKey?>? RightKey { get; init; }

    /// <summary>Concatenates two rows. The columns of a missing side are null.</summary>
    public Value[] Combine(Value[]? left, Value[]? right)
    {
        var row = new Value[Right.Offset + Right.Width];
        CopyOrFill(left, row.AsSpan(0, Right.Offset));
        CopyOrFill(right, row.AsSpan(Right.Offset));
        return row;
    }

    private static void CopyOrFill(Value[]? side, Span<Value> target)
    {
        if (side is null)
            target.Fill(Value.Null);
        else
            side.CopyTo(target);
    }
}
