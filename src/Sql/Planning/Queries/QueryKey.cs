using Platform.Sql.Catalog;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Queries;

/// <summary>A column of a key, with the qualified expressions that are known to equal it. After a join, there are several.</summary>
internal sealed record KeyPart(SqlType Type, IReadOnlyList<Expression> Expressions)
{
    /// <summary>The expressions that select this key column, in the order of preference.</summary>
    public IReadOnlyList<Expression> Names { get; init; } = Expressions;

    public bool Holds(Expression expression) => Expressions.Any(known => SqlText.Of(known) == SqlText.Of(expression));
}

/// <summary>The key of the records after a step of a query.</summary>
internal sealed record QueryKey(IReadOnlyList<KeyPart> Parts, SourceWindow? Window)
{
    public static QueryKey Of(QuerySource source) =>
        new([.. source.Definition.KeyColumns.Select(column => new KeyPart(column.Type, [source.Reference(column.Name)]))], source.Definition.Window);

    /// <summary>Whether the key consists of exactly these expressions, so that using them as the key needs no repartitioning.</summary>
    public bool Is(params IReadOnlyList<Expression> expressions) =>
        Parts.Count == expressions.Count && Parts.Zip(expressions).All(pair => pair.First.Holds(pair.Second));

    public static void CheckDistinct(IReadOnlyList<Expression> expressions, string clause)
    {
        var seen = new HashSet<string>();
        if (expressions.FirstOrDefault(expression => !seen.Add(SqlText.Of(expression))) is { } repeated)
            throw new SqlException($"{clause} lists {SqlText.Of(repeated)} twice. Remove one.", repeated.Position);
    }
}
