using Platform.Sql.Syntax;

namespace Platform.Sql.Planning.Queries;

/// <summary>Names the result columns that have no alias, as ksqlDB does. A generated name differs from those of the sources' columns.</summary>
internal sealed class ColumnNamer(QueryScope scope)
{
    private const string ExpressionPrefix = "KSQL_COL";

    private readonly HashSet<string> _taken = [.. scope.Sources.SelectMany(source => source.ColumnNames)];

    public static string Prefixed(ColumnReference column) => $"{column.Source}_{column.Name}";

    public string NameOf(Expression expression) => expression switch
    {
        ColumnReference column when scope.Sources.Count(source => source.Find(column.Name) is not null) > 1 => Prefixed(column),
        ColumnReference column => column.Name,
        FieldAccess field => _taken.Add(field.Field) ? field.Field : Numbered(WithoutNumber(field.Field), 1),
        _ => Numbered(ExpressionPrefix, 0),
    };

    public string SyntheticKey() => _taken.Add("ROWKEY") ? "ROWKEY" : Numbered("ROWKEY", 1);

    private static string WithoutNumber(string name)
    {
        var separator = name.LastIndexOf('_');
        return separator > 0 && separator < name.Length - 1 && name[(separator + 1)..].All(char.IsAsciiDigit) ? name[..separator] : name;
    }

    private string Numbered(string prefix, int first)
    {
        for (var number = first; ; number++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"{prefix}_{number}");
            if (_taken.Add(name))
                return name;
        }
    }
}
