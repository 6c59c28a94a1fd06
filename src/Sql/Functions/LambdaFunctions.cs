using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

internal static class LambdaFunctions
{
    private delegate Value CollectionImplementation(Value collection, CallSite call, Value[] row);

    public static SqlFunction[] All =>
    [
        new SqlFunction("TRANSFORM", "Applies a lambda to each item of an array, or two lambdas to each entry of a map.")
            .Bound("items ARRAY<T>, function LAMBDA<T, R> -> ARRAY<R>", call => Bind(call, TransformArray))
            .Bound("map MAP<K, V>, key LAMBDA<K, V, R>, value LAMBDA<K, V, S> -> MAP<R, S>", call => Bind(call, TransformMap)),
        new SqlFunction("FILTER", "Keeps the items of an array, or the entries of a map, for which a lambda returns true.")
            .Bound("items ARRAY<T>, condition LAMBDA<T, BOOLEAN> -> ARRAY<T>", call => Bind(call, FilterArray))
            .Bound("map MAP<K, V>, condition LAMBDA<K, V, BOOLEAN> -> MAP<K, V>", call => Bind(call, FilterMap)),
        new SqlFunction("REDUCE", "Combines the items of an array, or the entries of a map, into one value.")
            .Bound("items ARRAY<T>, initial S, function LAMBDA<S, T, S> -> S", call => Bind(call, Reduce))
            .Bound("map MAP<K, V>, initial S, function LAMBDA<S, K, V, S> -> S", call => Bind(call, Reduce)),
    ];

    private static TypedExpression Bind(CallSite call, CollectionImplementation implementation)
    {
        var evaluate = call.Arguments[0].Evaluate;
        var ifNull = call.Arguments.Count > 1 ? call.Arguments[1].Evaluate : _ => Value.Null;
        return new TypedExpression(call.ResultType, row =>
        {
            var collection = evaluate(row);
            if (collection.IsNull)
                return ifNull(row);
            LambdaBudget.Enter();
            try
            {
                return implementation(collection, call, row);
            }
            finally
            {
                LambdaBudget.Exit();
            }
        });
    }

    private static Value TransformArray(Value array, CallSite call, Value[] row)
    {
        var function = call.Lambdas[0];
        var frame = function.CreateFrame(row);
        var items = array.AsArray().ToArray();
        foreach (ref var item in items.AsSpan())
            item = function.Invoke(frame, item);
        return Value.FromArray(items);
    }

    private static Value TransformMap(Value map, CallSite call, Value[] row)
    {
        var frame = call.Lambdas[0].CreateFrame(row);
        var entries = new OrderedDictionary<Value, Value>();
        foreach (var (key, value) in map.AsMap().Span)
        {
            if (!entries.TryAdd(call.Lambdas[0].Invoke(frame, key, value), call.Lambdas[1].Invoke(frame, key, value)))
                throw new EvaluationException("TRANSFORM failed: The lambda returned the same key for two entries.");
        }
        return Value.FromMap([.. entries]);
    }

    private static Value FilterArray(Value array, CallSite call, Value[] row)
    {
        var condition = call.Lambdas[0];
        var frame = condition.CreateFrame(row);
        return Value.FromArray(Array.FindAll(array.AsArray().ToArray(), item => condition.Invoke(frame, item) == true));
    }

    private static Value FilterMap(Value map, CallSite call, Value[] row)
    {
        var condition = call.Lambdas[0];
        var frame = condition.CreateFrame(row);
        return Value.FromMap(Array.FindAll(map.AsMap().ToArray(), entry => condition.Invoke(frame, entry.Key, entry.Value) == true));
    }

    private static Value Reduce(Value collection, CallSite call, Value[] row)
    {
        var state = call.Arguments[1].Evaluate(row);
        if (state.IsNull)
            return state;
        var function = call.Lambdas[0];
        var frame = function.CreateFrame(row);
        if (collection.Kind == ValueKind.Array)
        {
            foreach (var item in collection.AsArray().Span)
                state = function.Invoke(frame, state, item);
            return state;
        }
        foreach (var (key, value) in MapOrder.Entries(collection))
            state = function.Invoke(frame, state, key, value);
        return state;
    }
}
