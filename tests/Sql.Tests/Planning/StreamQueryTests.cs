using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Sql.Planning.Rows;

namespace Platform.Sql.Tests.Planning;

public sealed class StreamQueryTests : PlanningTest
{
    [Theory]
    [InlineData("amount + 1, id, UCASE(buyer) FROM orders", "ID INTEGER KEY, KSQL_COL_0 INTEGER, KSQL_COL_1 STRING")]
    [InlineData("* FROM payments PARTITION BY paid", "PAID INTEGER KEY, ID INTEGER")]
    [InlineData("* FROM payments PARTITION BY NULL", "PAID INTEGER, ID INTEGER")]
    [InlineData("id, STRUCT(a := paid, b := 'x')->* FROM payments", "ID INTEGER KEY, A INTEGER, B STRING")]
    [InlineData("id, TRANSFORM(tags, amount => LEN(amount)) AS lengths FROM orders", "ID INTEGER KEY, LENGTHS ARRAY<INTEGER>")]
    [InlineData("p.*, amount FROM orders o JOIN payments p WITHIN 1 HOUR ON o.id = p.id", "P_ID INTEGER KEY, P_PAID INTEGER, AMOUNT INTEGER")]
    [InlineData("ROWKEY, o.id FROM orders o FULL JOIN payments p WITHIN 1 HOUR ON o.id = p.id", "ROWKEY INTEGER KEY, O_ID INTEGER")]
    public async Task Result_columns_have_the_key_first(string query, string columns)
    {
        await Sql.ExecuteAsync($"CREATE STREAM s AS SELECT {query};");

        Assert.Equal(columns, ColumnsOf("S"));
    }

    [Fact]
    public async Task Null_value_passes_a_projection_but_not_a_filter()
    {
        await Sql.ExecuteAsync("CREATE STREAM a AS SELECT * FROM payments; CREATE STREAM b AS SELECT * FROM payments WHERE paid IS NULL;");
        Write("payments", "1", null);
        Write("payments", "2", "{}");

        Assert.Equal(["1=null", "2={PAID:null}"], Read("A"));
        Assert.Equal(["2={PAID:null}"], Read("B"));
    }

    [Fact]
    public async Task Query_continues_after_a_failing_expression_and_an_unreadable_record()
    {
        await Sql.ExecuteAsync("CREATE STREAM s AS SELECT id, 10 / paid AS share FROM payments;");
        Write("payments", "1", "{'paid':0}");
        Write("payments", "2", "{oops");
        Write("payments", "3", "{'paid':5}");

        Assert.Equal(["1={SHARE:null}", "3={SHARE:2}"], Read("S"));
        Assert.Equal(ProcessingErrorKind.Evaluation, Assert.Single(Sql.Errors).Kind);
        Assert.Equal(1, Assert.Single(Sql.Skipped).Offset);
    }

    [Fact]
    public async Task Table_functions_are_zipped()
    {
        Write("orders", "1", "{'tags':['a','b']}");

        Assert.Equal(["A,7", "B,null"], await SelectAsync("SELECT UCASE(EXPLODE(tags)), EXPLODE(ARRAY[7]) FROM orders EMIT CHANGES;"));
    }

    [Fact]
    public async Task Partition_by_computes_a_key_for_a_null_value_only_from_the_old_key()
    {
        await Sql.ExecuteAsync("CREATE STREAM a AS SELECT -id, paid FROM payments PARTITION BY -id;");
        await Sql.ExecuteAsync("CREATE STREAM b AS SELECT * FROM payments PARTITION BY paid;");
        Write("payments", "1", null);
        Write("payments", "2", "{'paid':9}");

        Assert.Equal(["-1=null", "-2={PAID:9}"], Read("A"));
        Assert.Equal(["null=null", "9={ID:2}"], Read("B"));
    }

    [Fact]
    public async Task Timestamp_columns_set_the_time_of_input_and_output_records()
    {
        await Sql.ExecuteAsync("""
            CREATE STREAM timed (day STRING) WITH (KAFKA_TOPIC='orders', FORMAT='JSON', TIMESTAMP='day', TIMESTAMP_FORMAT='yyyy-MM-dd');
            CREATE STREAM s WITH (TIMESTAMP='later') AS SELECT ROWTIME + 1 AS later FROM timed;
            """);
        Write("orders", null, "{'day':'never'}");
        Write("orders", null, "{'day':'1970-01-02'}");

        Assert.Equal(86_400_001, Assert.Single(Sql.RecordsOf("S")).Timestamp);
        Assert.Single(Sql.Skipped);
    }

    [Fact]
    public async Task Header_column_has_the_last_header_of_its_name()
    {
        await Sql.ExecuteAsync("CREATE STREAM traced (trace BYTES HEADER('t'), paid INT) WITH (KAFKA_TOPIC='payments', FORMAT='JSON');");
        Sql.Produce(new ProducerRecord("payments", "{}"u8.ToArray()) { Headers = new RecordHeader[] { new("t", "a"u8.ToArray()), new("t", "b"u8.ToArray()) } });

        Assert.Equal(["b,0"], await SelectAsync("SELECT FROM_BYTES(trace, 'utf8'), ROWOFFSET FROM traced EMIT CHANGES;"));
    }

    [Theory]
    [InlineData("SELECT id FROM orders WHERE COUNT(*) > 1 EMIT CHANGES;", "cannot be used in WHERE")]
    [InlineData("SELECT EXPLODE(EXPLODE(tags)) FROM orders EMIT CHANGES;", "cannot be used in an argument")]
    [InlineData("SELECT id AS ROWTIME FROM orders EMIT CHANGES;", "pseudo column")]
    [InlineData("SELECT id, amount AS id FROM orders EMIT CHANGES;", "Two result columns")]
    [InlineData("SELECT NULL FROM orders EMIT CHANGES;", "Give NULL a type")]
    [InlineData("SELECT x.id FROM orders EMIT CHANGES;", "no source named")]
    [InlineData("SELECT * FROM users PARTITION BY city EMIT CHANGES;", "Use GROUP BY")]
    [InlineData("SELECT * FROM orders PARTITION BY MAP(buyer := 1) EMIT CHANGES;", "A key cannot have")]
    public Task Query_is_rejected(string query, string reason) => AssertRejectedAsync(query, reason);
}
