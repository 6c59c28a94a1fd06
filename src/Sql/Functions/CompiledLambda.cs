using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>A lambda. Its body is evaluated on a frame: a copy of the row with the lambda's parameters appended.</summary>
internal sealed record CompiledLambda(int ParameterCount, Evaluator Body)
{
    public Value[] CreateFrame(Value[] row)
    {
        var frame = new Value[row.Length + ParameterCount];
        row.CopyTo(frame, 0);
        return frame;
    }

    public Value Invoke(Value[] frame, params ReadOnlySpan<Value> arguments)
    {
        arguments.CopyTo(frame.AsSpan(frame.Length - ParameterCount));
        var result = Body(frame);
        LambdaBudget.Charge(result);
        return result;
    }
}
