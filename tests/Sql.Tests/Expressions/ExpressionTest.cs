using Platform.Sql.Expressions;
using Platform.Sql.Functions;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Tests.Expressions;

/// <summary>Evaluates expressions on one row: N is 7, ROWTIME is 1000, and NO_INT, NO_TEXT, NO_FLAG, NO_ITEMS and NO_MAP are null.</summary>
public abstract class ExpressionTest
{
    private static readonly SqlField[] Columns =
    [
        new("N", SqlType.Integer), new("ROWTIME", SqlType.BigInt), new("NO_INT", SqlType.Integer), new("NO_TEXT", SqlType.String),
        new("NO_FLAG", SqlType.Boolean), new("NO_ITEMS", SqlType.Array(SqlType.Integer)), new("NO_MAP", SqlType.Map(SqlType.String, SqlType.Integer)),
    ];

    private protected static Value[] Row => [7, 1000, Value.Null, Value.Null, Value.Null, Value.Null, Value.Null];

    private protected static ExpressionCompiler Compiler(FunctionSettings? settings = null) => new(Resolve, settings ?? FunctionSettings.Default);

    private protected static TypedExpression Compile(string sql, FunctionSettings? settings = null) =>
        Compiler(settings).Compile(StatementParser.ParseExpression(sql));

    private protected static string Evaluate(string sql, FunctionSettings? settings = null)
    {
        var expression = Compile(sql, settings);
        return SqlValueText.Of(expression.Type, expression.Evaluate(Row));
    }

    protected static void AssertFailsForTheRow(string sql, string reason)
    {
        var expression = Compile(sql);
        Assert.Contains(reason, Assert.Throws<EvaluationException>(() => expression.Evaluate(Row)).Message, StringComparison.Ordinal);
    }

    private static TypedExpression? Resolve(Expression expression)
    {
        if (expression is not ColumnReference reference)
            return null;
        var index = Array.FindIndex(Columns, column => column.Name == reference.Name);
        return index < 0 ? throw new SqlException($"No column {reference.Name}.") : new TypedExpression(Columns[index].Type, row => row[index]);
    }
}
