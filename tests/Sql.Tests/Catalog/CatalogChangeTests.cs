using System.Text;
using Platform.Sql.Catalog;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Catalog;

public sealed class CatalogChangeTests
{
    [Fact]
    public void Change_survives_a_round_trip_through_json()
    {
        var nested = SqlType.Struct(new SqlField("f", SqlType.Map(SqlType.String, SqlType.Array(SqlType.Decimal(5, 2)))));
        Column[] columns = [new("K", nested, ColumnRole.Key), new("H", SqlType.Bytes, ColumnRole.Headers) { HeaderKey = "h" }];
        var source = new SourceDefinition("T", SourceKind.Table, columns, "t", new("JSON") { IsWrapped = false }, new("DELIMITED") { Delimiter = '\t' })
        {
            Window = new(WindowType.Hopping, 5),
            Timestamp = new("K", "yyyy"),
        };
        var json = new CatalogChange { Source = source }.ToJson();
        var restored = CatalogChange.FromJson(json).Source!;

        Assert.Equal(columns, restored.Columns);
        Assert.Equal(source, restored with { Columns = columns });
        Assert.Contains("\"kind\":\"Table\"", Encoding.UTF8.GetString(json), StringComparison.Ordinal);
    }

    [Fact]
    public void Applying_a_change_leaves_the_earlier_catalog_as_it_was()
    {
        var first = SqlCatalog.Empty.Apply(new() { Type = new("T", SqlType.Integer) });
        var second = first.Apply(new() { DroppedType = "T", PausedQueries = ["GONE"] });

        Assert.Equal(["T"], first.Types.Keys);
        Assert.Empty(second.Types);
        Assert.Equal(2, second.Sequence);
    }
}
