using Platform.Api.SchemaRegistry.Tables;
using Platform.Serialization.Languages;

namespace Platform.Api.Tests.SchemaRegistry.Tables;

/// <summary>Which single types may become which, for each kind of table.</summary>
public sealed class WideningTests
{
    // As SQL writes them: INT, DECIMAL(10,2), VARCHAR(5).
    private static LogicalType Type(string sql)
    {
        var parts = sql.Split('(', ',', ')');
        var kind = Enum.Parse<LogicalKind>(parts[0]);
        var first = parts.Length > 1 ? int.Parse(parts[1], null) : 0;
        return kind == LogicalKind.DECIMAL ? LogicalType.Decimal(first, int.Parse(parts[2], null))
            : kind is LogicalKind.TIME or LogicalKind.TIMESTAMP or LogicalKind.TIMESTAMP_LTZ ? LogicalType.Timed(kind, first)
            : new LogicalType(kind) { Length = first };
    }

    [Theory]
    [InlineData("INT", "BIGINT", true, true)]
    [InlineData("SMALLINT", "INT", true, true)]
    [InlineData("INT", "SMALLINT", false, true)]
    [InlineData("TINYINT", "BIGINT", true, true)]
    [InlineData("BIGINT", "INT", false, false)]
    [InlineData("FLOAT", "DOUBLE", true, true)]
    [InlineData("DOUBLE", "FLOAT", false, false)]
    [InlineData("INT", "DOUBLE", true, false)]
    [InlineData("SMALLINT", "FLOAT", true, false)]
    [InlineData("INT", "FLOAT", false, false)]
    [InlineData("BIGINT", "DOUBLE", false, false)]
    [InlineData("INT", "DECIMAL(12,2)", true, false)]
    [InlineData("INT", "DECIMAL(11,2)", false, false)]
    [InlineData("BIGINT", "DECIMAL(18,0)", false, false)]
    [InlineData("DOUBLE", "DECIMAL(38,18)", false, false)]
    [InlineData("DECIMAL(10,2)", "DECIMAL(12,2)", true, true)]
    [InlineData("DECIMAL(12,2)", "DECIMAL(10,2)", false, false)]
    [InlineData("DECIMAL(10,2)", "DECIMAL(12,3)", false, false)]
    [InlineData("CHAR(5)", "CHAR(6)", false, true)]
    [InlineData("CHAR(5)", "VARCHAR(5)", true, true)]
    [InlineData("CHAR(5)", "VARCHAR(4)", false, true)]
    [InlineData("VARCHAR(5)", "VARCHAR", true, true)]
    [InlineData("VARCHAR", "VARCHAR(5)", false, true)]
    [InlineData("ENUM", "VARCHAR", true, true)]
    [InlineData("VARCHAR", "ENUM", true, true)]
    [InlineData("BINARY(5)", "BINARY(6)", false, false)]
    [InlineData("BINARY(5)", "VARBINARY", true, false)]
    [InlineData("VARBINARY(6)", "VARBINARY(5)", false, true)]
    [InlineData("TIME(3)", "TIME(6)", false, true)]
    [InlineData("TIMESTAMP(3)", "TIMESTAMP(6)", false, true)]
    [InlineData("TIMESTAMP(6)", "TIMESTAMP(9)", false, false)]
    [InlineData("TIMESTAMP(3)", "TIMESTAMP_LTZ(3)", false, false)]
    [InlineData("DATE", "TIMESTAMP(3)", false, false)]
    [InlineData("BOOLEAN", "INT", false, false)]
    public void A_value_is_read_as_what_holds_all_of_it(string before, string after, bool inFlink, bool inIceberg)
    {
        var (written, read) = (Type(before), Type(after));

        Assert.Equal((inFlink, inIceberg), (new FlinkComparison().Compare(written, read).Count == 0,
            new IcebergComparison().Compare(written, read).Count == 0));
    }

    [Fact]
    public void Every_type_is_read_as_itself() => Assert.All(Enum.GetValues<LogicalKind>(), kind =>
    {
        var empty = new NullableType(new LogicalType(LogicalKind.INT), IsNullable: false);
        var type = new LogicalType(kind) { Length = 1, Precision = 3 };
        if (kind is LogicalKind.ARRAY or LogicalKind.MAP or LogicalKind.MULTISET)
            type.Values = empty;
        if (kind is LogicalKind.MAP or LogicalKind.MULTISET)
            type.Keys = empty;

        Assert.Empty(new FlinkComparison().Compare(type, type).Concat(new IcebergComparison().Compare(type, type)));
    });
}
