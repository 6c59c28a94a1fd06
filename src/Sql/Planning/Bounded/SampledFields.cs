using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Bounded;

/// <summary>Finds the places where the result of a query depends on what a JSON sample could not settle.</summary>
internal static class SampledFields
{
    public static string Advice { get; } =
        $"Raise '{SqlSettings.SampleRecords.Name}' with SET, or declare the columns with CREATE STREAM.";

    /// <summary>Warns of fields with mixed types, and has new fields reported in objects that are used whole.</summary>
    public static void Watch(Query query, JsonShape sample, Action<string> warn)
    {
        var used = UsedBy(query, sample).SelectMany(static shape => shape.SelfAndDescendants()).Distinct().ToList();
        if (used.Where(static shape => shape.IsMixed).Select(static shape => shape.Path).ToList() is [_, ..] mixed)
        {
            warn($"The values of {string.Join(", ", mixed)} have several types, so they are compared as text. "
                + "Use CAST to convert them.");
        }
        var aggregates = ClauseRules.Aggregates(query);
        var hasWarned = false;
        foreach (var shape in used)
        {
            shape.OnUnknownField = name =>
            {
                // Objects that differ only in this field would form one group.
                if (aggregates)
                    throw new SampleMismatchException($"{shape.Path} has the further field {Excerpt(name)}");
                if (!hasWarned)
                    warn($"The result omits fields that the sample lacked, such as {Excerpt(name)}. {Advice}");
                hasWarned = true;
            };
        }
    }

    /// <summary>Whether the query names a column or a field that a larger sample could find.</summary>
    public static bool MayLackField(Query query, ScanSource source)
    {
        if (source is not { IsInferred: true, Definition.ValueFormat.Name: "JSON" or "KAFKA" })
            return false;
        HashSet<string?> known =
        [
            PseudoColumns.RowTime, PseudoColumns.RowPartition, PseudoColumns.RowOffset,
            .. source.Definition.Columns.Select(static column => column.Name),
            .. query.Select.OfType<SelectExpression>().Select(static item => item.Alias),
        ];
        return ExpressionsOf(query).SelectMany(ExpressionTree.Descendants).Any(node => node switch
        {
            ColumnReference column => !known.Contains(column.Name),
            FieldAccess => source.Sample is { } sample && ShapeOf(node, sample) is null,
            _ => false,
        });
    }

    private static IEnumerable<Expression> ExpressionsOf(Query query) =>
        ClauseRules.ExpressionsOf(query).Concat(query.GroupBy).Append(query.Where).OfType<Expression>();

    private static string Excerpt(string name) => Identifiers.Quote(DataMismatchException.Excerpt(name));

    private static IEnumerable<JsonShape> UsedBy(Query query, JsonShape sample)
    {
        if (query.Select.Any(static item => item is SelectAll))
            return [sample];
        return ExpressionsOf(query).SelectMany(expression => UsedBy(expression, sample));
    }

    private static IEnumerable<JsonShape> UsedBy(Expression expression, JsonShape sample)
    {
        if (ShapeOf(expression, sample) is { } shape)
            return [shape];
        var children = ExpressionTree.Children(expression);
        var ignoresContent = expression
            is IsNullExpression or FunctionCall { Name: "COUNT" or "ARRAY_LENGTH", IsDistinct: false };
        if (children is [var only] && ShapeOf(only, sample) is { } operand
            && (ignoresContent || (expression is CastExpression && operand.IsMixed)))
            return [];
        return children.SelectMany(child => UsedBy(child, sample));
    }

    private static JsonShape? ShapeOf(Expression expression, JsonShape sample) => expression switch
    {
        ColumnReference column => sample.Fields.GetValueOrDefault(column.Name),
        FieldAccess access => ShapeOf(access.Operand, sample)?.Fields.GetValueOrDefault(access.Field),
        SubscriptExpression item => ShapeOf(item.Operand, sample)?.Items,
        _ => null,
    };
}
