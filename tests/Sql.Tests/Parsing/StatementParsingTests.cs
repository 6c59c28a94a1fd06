using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Parsing;

public class StatementParsingTests
{
    private static readonly Dictionary<string, SqlType> Types = new() { ["POINT"] = SqlType.Array(SqlType.Double) };

    [Fact]
    public void Create_has_columns_with_roles_and_properties()
    {
        var create = Parse<CreateSource>("create or replace source table if not exists `t-1` (id int primary key, p point, h bytes header('x')) "
            + "with (kafka_topic='It''s', partitions=-2, 'a.b'=TRUE);");

        Assert.Equal((SourceKind.Table, "t-1", new CreateOptions(true, true, true)), (create.Kind, create.Name, create.Options));
        Column[] columns =
            [new("ID", SqlType.Integer, ColumnRole.Key), new("P", Types["POINT"]), new("H", SqlType.Bytes, ColumnRole.Headers) { HeaderKey = "x" }];
        Assert.Equal(columns, create.Columns.Select(definition => definition.Column));
        Assert.True(create.Columns[0].IsPrimaryKey);
        Assert.Equal(["KAFKA_TOPIC=It's", "PARTITIONS=-2", "a.b=true"], create.Properties.Select(property => $"{property.Name}={property.Value}"));
    }

    [Fact]
    public void Query_has_all_its_clauses()
    {
        var query = Parse<CreateAsSelect>("""
            CREATE TABLE t AS SELECT *, a.*, s->f->*, x y, z AS emit FROM a
            LEFT OUTER JOIN source b WITHIN (1 SECOND, 2 MINUTES) GRACE PERIOD 1 HOUR ON a.k = b.k JOIN c ON a.k = c.k
            WINDOW w HOPPING (SIZE 1 DAY, ADVANCE BY 5 MILLISECONDS, RETENTION 2 DAYS, GRACE PERIOD 0 SECONDS)
            WHERE x > 1 GROUP BY (x, z + 1) PARTITION BY (x) * 2, z HAVING COUNT(*) > 1 EMIT FINAL LIMIT 3;
            """).Query;

        Assert.Equal([null, "A"], query.Select.OfType<SelectAll>().Select(all => all.Source));
        Assert.Equal("S->F", SqlText.Of(query.Select.OfType<SelectFields>().Single().Struct));
        Assert.Equal(["Y", "EMIT"], query.Select.OfType<SelectExpression>().Select(item => item.Alias));
        Assert.Equal([JoinType.Left, JoinType.Inner], query.Joins.Select(join => join.Type));
        Assert.Equal(new SourceReference("SOURCE", "B", new(2, 17)) { Topic = "source" }, query.Joins[0].Source);
        Assert.Equal(new WithinClause(1_000, 120_000, 3_600_000), query.Joins[0].Within);
        Assert.Equal(new WindowClause(WindowType.Hopping, 86_400_000, 5, 172_800_000, 0, new(3, 8)), query.Window);
        Assert.Equal(["X", "Z + 1"], query.GroupBy.Select(SqlText.Of));
        Assert.Equal(["X * 2", "Z"], query.PartitionBy.Select(SqlText.Of));
        Assert.Equal(("X > 1", "COUNT(*) > 1", EmitMode.Final, 3), (SqlText.Of(query.Where!), SqlText.Of(query.Having!), query.Emit, query.Limit));
    }

    [Fact]
    public void Simple_statements_have_their_options()
    {
        Check("DROP STREAM IF EXISTS s DELETE TOPIC;", new DropSource(SourceKind.Stream, "S", true, true));
        Check("CREATE TYPE t AS DECIMAL(4, 2);", new CreateType("T", SqlType.Decimal(4, 2), false));
        Check("DROP TYPE t;", new DropType("T", false));
        Check("DROP CONNECTOR IF EXISTS `c`;", new DropConnector("c", true));
        Check("LIST ALL TOPICS EXTENDED;", new Show(ShowTarget.AllTopics, true));
        Check("SHOW SINK CONNECTORS;", new Show(ShowTarget.SinkConnectors, false));
        Check("SHOW CONNECTOR PLUGINS;", new Show(ShowTarget.ConnectorPlugins, false));
        Check("DESCRIBE s EXTENDED;", new Describe(DescribeTarget.Source, "S", true));
        Check("DESCRIBE TABLES;", new Describe(DescribeTarget.Tables, "", false));
        Check("DESCRIBE FUNCTION abs;", new Describe(DescribeTarget.Function, "ABS", false));
        Check("EXPLAIN csas_s_1;", new Explain("CSAS_S_1", null));
        Check("TERMINATE ALL;", new ControlQuery(QueryAction.Terminate, null));
        Check("PAUSE q;", new ControlQuery(QueryAction.Pause, "Q"));
        Check("PRINT my-Topic.v1 FROM BEGINNING SAMPLE 2 LIMIT 5;", new PrintTopic("my-Topic.v1", true, 2, 5));
        Check("PRINT 'a b';", new PrintTopic("a b", false, 1, null));
        Check("SET 'a'='b';", new SetProperty("a", "b"));
        Check("UNSET 'a';", new SetProperty("a", null));
        Check("DEFINE v = 'x';", new DefineVariable("V", "x"));
        Check("UNDEFINE v;", new DefineVariable("V", null));
        Check("ASSERT NOT EXISTS SCHEMA SUBJECT 's' ID 3 TIMEOUT 2 SECONDS;", new AssertSchema("s", 3, false, 2_000));
    }

    [Fact]
    public void Statements_with_lists_have_their_items()
    {
        Assert.Equal(["A", "b"], Parse<InsertValues>("INSERT INTO s (a, `b`) VALUES (1, 'x');").Columns);
        Assert.Equal("q", Parse<InsertInto>("INSERT INTO s WITH (query_id='q') SELECT * FROM t;").Properties.Single().Value);
        Assert.Equal(["A", "B"], Parse<AlterSource>("ALTER STREAM s ADD COLUMN a INT, ADD b INT;").AddedColumns.Select(added => added.Column.Name));
        Assert.Equal("tasks.max", Parse<CreateConnector>("CREATE SOURCE CONNECTOR c WITH (\"tasks.max\"=1);").Properties.Single().Name);
        Assert.Equal("t", Parse<AssertTopic>("ASSERT TOPIC t WITH (partitions=1);").Topic);
        Assert.Equal("SELECT * FROM s;", Parse<Explain>("/* why */ EXPLAIN SELECT * FROM s ; -- how").Statement!.Text);
    }

    [Fact]
    public void Script_splits_only_at_semicolons_between_statements()
    {
        var parts = Script.Split("\uFEFF-- a;\r\nSET 'a'=';';;\r\n /* ; */ SELECT `;`\u00A0FROM s; SHOW\n-- the end");

        Assert.Equal([new("SET 'a'=';';", new(2, 1)), new("SELECT `;`\u00A0FROM s;", new(3, 10)), new ScriptPart("SHOW\n-- the end", new(3, 29))], parts);
        Assert.Equal(new TextPosition(3, 26), Assert.IsType<SelectStatement>(StatementParser.Parse(parts[1], Types)).Query.From.Position);
        Assert.Empty(Script.Split(" -- nothing"));
    }

    [Fact]
    public void Variables_are_replaced_before_parsing()
    {
        var variables = new Dictionary<string, string> { ["NAME"] = "'s'", ["TEXT"] = "it's" };

        var statement = StatementParser.Parse("INSERT INTO ${name} VALUES ('${Text}', '$${name}', '${other}');", Types, variables);

        Assert.Equal("INSERT INTO s VALUES ('it''s', '${name}', '${other}');", statement.Text);
    }

    [Fact]
    public void Variable_cannot_add_a_statement() => Assert.Throws<SqlException>(
        () => StatementParser.Parse("DESCRIBE ${name};", Types, new Dictionary<string, string> { ["name"] = "a; DROP STREAM b" }));

    private static T Parse<T>(string text) => Assert.IsType<T>(StatementParser.Parse(text, Types));

    private static void Check(string text, Statement expected) =>
        Assert.Equal(expected with { Text = text, Position = new(1, 1) }, StatementParser.Parse(text, Types));
}
