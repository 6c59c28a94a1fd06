using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>A call whose variant is chosen. The arguments already have the types of the parameters; lambdas are kept apart from them.</summary>
internal sealed record CallSite(string Name, IReadOnlyList<Operand> Arguments, SqlType ResultType, FunctionSettings Settings)
{
    private const int InlineArguments = 5;

    public IReadOnlyList<CompiledLambda> Lambdas { get; init; } = [];

    public TextPosition Position { get; init; }

    public CallSite Returning(SqlType type) => this with { ResultType = type };

    public TypedExpression Strict(Implementation implementation) => Bind(implementation, isStrict: true);

    public TypedExpression Nullable(Implementation implementation) => Bind(implementation, isStrict: false);

    /// <summary>The value of an argument that must be a literal other than NULL.</summary>
    public Value Literal(int index)
    {
        if (Arguments[index] is not { IsLiteral: true, LiteralValue.IsNull: false } argument)
            throw new SqlException($"Argument {index + 1} of {Name} must be a literal, and not NULL.", Position);
        return argument.LiteralValue;
    }

    /// <summary>The value of a literal that is the size of the resulting array.</summary>
    public int Size(int index)
    {
        var size = Literal(index).AsInt64();
        if (size is < 1 or > EvaluationLimits.MaxItems)
            throw new SqlException($"Argument {index + 1} of {Name} must be between 1 and {EvaluationLimits.MaxItems}.", Position);
        return (int)size;
    }

    private TypedExpression Bind(Implementation implementation, bool isStrict)
    {
        var name = Name;
        var arguments = Arguments.Select(argument => argument.Evaluate).ToArray();
        return new TypedExpression(ResultType, row =>
        {
            var buffer = default(ArgumentBuffer);
            var values = arguments.Length <= InlineArguments ? buffer[..arguments.Length] : new Value[arguments.Length];
            for (var index = 0; index < arguments.Length; index++)
            {
                values[index] = arguments[index](row);
                if (isStrict && values[index].IsNull)
                    return Value.Null;
            }
            return Invoke(name, implementation, values);
        });
    }

    private static Value Invoke(string name, Implementation implementation, ReadOnlySpan<Value> arguments)
    {
        try
        {
            return implementation(arguments);
        }
        catch (Exception error) when (error
            is EvaluationException or FormatException or OverflowException or ArgumentException or JsonException or RegexMatchTimeoutException)
        {
            throw new EvaluationException($"{name} failed: {error.Message}", error);
        }
    }

    [InlineArray(InlineArguments)]
    private struct ArgumentBuffer
    {
        private Value _first;
    }
}
