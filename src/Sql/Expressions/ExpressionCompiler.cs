using Platform.Sql.Functions;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Expressions;

internal sealed class ExpressionCompiler(Func<Expression, TypedExpression?> resolve, FunctionSettings settings)
{
    public TypedExpression Compile(Expression expression) => resolve(expression) ?? throw new NotImplementedException(settings.ToString());

    /// <summary>Compiles a BOOLEAN expression. Its value may be null.</summary>
    public TypedExpression CompileCondition(Expression expression, string clause) => throw new NotImplementedException();

    public TypedExpression CompileAs(Expression expression, SqlType type) => throw new NotImplementedException();

    public BoundAggregate CompileAggregate(FunctionCall call) => throw new NotImplementedException();

    public TypedExpression CompileTableFunction(FunctionCall call) => throw new NotImplementedException();
}
