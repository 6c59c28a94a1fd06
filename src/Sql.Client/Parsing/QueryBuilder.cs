using Platform.Sql.Syntax;
using static Platform.Sql.Parsing.SqlParser;

namespace Platform.Sql.Parsing;

/// <summary>Builds a SELECT from the parse tree.</summary>
internal sealed class QueryBuilder(ExpressionBuilder expressions)
{
    public Query Build(QueryContext context) => new(Array.ConvertAll(context.selectItem(), ItemOf), SourceOf(context.source()))
    {
        Joins = Array.ConvertAll(context.join(), JoinOf),
        Window = context.window() is { } window ? WindowOf(window) : null,
        Where = context.where is null ? null : expressions.Build(context.where),
        GroupBy = expressions.BuildKeys(context.groupBy),
        PartitionBy = expressions.BuildKeys(context.partitionBy),
        Having = context.having is null ? null : expressions.Build(context.having),
        OrderBy = Array.ConvertAll(context.sortKey(), SortKeyOf),
        Emit = EmitOf(context),
        Limit = context.INTEGER()?.Symbol.Int32(),
        Position = context.Position(),
    };

    private static EmitMode EmitOf(QueryContext context)
    {
        if (context.EMIT() is null)
            return EmitMode.None;
        return context.FINAL() is null ? EmitMode.Changes : EmitMode.Final;
    }

    private static string? AliasOf(AliasContext? context) => context?.name()?.Name() ?? context?.word().Name();

    private static SourceReference SourceOf(SourceContext context)
    {
        var written = context.Start.Type is STRING or QUOTED_IDENTIFIER ? context.Start.Unquoted() : context.Start.Text;
        return new(context.name()?.Name() ?? written, AliasOf(context.alias()), context.Position())
        {
            Topic = written,
            IsTopic = context.STRING() is not null,
        };
    }

    private static WindowClause WindowOf(WindowContext context)
    {
        var type = context switch
        {
            _ when context.TUMBLING() is not null => WindowType.Tumbling,
            _ when context.HOPPING() is not null => WindowType.Hopping,
            _ => WindowType.Session,
        };
        var size = Durations.Of(context.size);
        var advance = Durations.OfOptional(context.advance) ?? size;
        return new WindowClause(type, size, advance, Durations.OfOptional(context.retention), GraceOf(context.grace()), context.Position());
    }

    private static long? GraceOf(GraceContext? context) => Durations.OfOptional(context?.duration());

    private static WithinClause WithinOf(WithinContext context)
    {
        var bounds = context.duration();
        return new WithinClause(Durations.Of(bounds[0]), Durations.Of(bounds[^1]), GraceOf(context.grace()));
    }

    private OrderItem SortKeyOf(SortKeyContext context) =>
        new(expressions.Build(context.expression()), context.DESC() is not null, context.FIRST() is not null);

    private SelectItem ItemOf(SelectItemContext context)
    {
        if (context.expression() is null)
            return new SelectAll(context.name()?.Name(), context.Position());
        var expression = expressions.Build(context.expression());
        if (context.ARROW() is not null)
            return new SelectFields(expression, context.Position());
        return new SelectExpression(expression, AliasOf(context.alias()), context.Position());
    }

    private JoinClause JoinOf(JoinContext context)
    {
        var type = context.Start.Type switch
        {
            LEFT => JoinType.Left,
            RIGHT => JoinType.Right,
            FULL => JoinType.Full,
            _ => JoinType.Inner,
        };
        var within = context.within() is null ? null : WithinOf(context.within());
        return new JoinClause(type, SourceOf(context.source()), within, expressions.Build(context.expression()), context.Position());
    }
}
