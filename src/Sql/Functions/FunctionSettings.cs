using Platform.Sql.Types;

namespace Platform.Sql.Functions;

/// <summary>The configs of a query that functions depend on.</summary>
internal sealed record FunctionSettings
{
    public static FunctionSettings Default { get; } = new();

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary><c>ksql.functions.collect_list.limit</c>: COLLECT_LIST ignores values once it has this many.</summary>
    public int CollectListLimit { get; init; } = int.MaxValue;

    /// <summary><c>ksql.functions.collect_set.limit</c>: COLLECT_SET ignores values once it has this many.</summary>
    public int CollectSetLimit { get; init; } = int.MaxValue;

    /// <summary><c>ksql.nested.error.set.null</c>: a failing function argument or constructor item is null, and the expression continues.</summary>
    public bool NestedErrorsAreNull { get; init; } = true;

    /// <summary>Receives the failures that become null inside an expression, for the processing log. It must be thread-safe.</summary>
    public Action<EvaluationException>? OnNestedError { get; init; }
}
