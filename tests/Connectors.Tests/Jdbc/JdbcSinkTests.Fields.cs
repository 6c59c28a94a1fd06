namespace Platform.Connectors.Tests.Jdbc;

// Tables that do not fit their topic, and what the sink learns about schemaless fields.
public sealed partial class JdbcSinkTests
{
    private const string Rename = "alter table items rename column name to label";
    private static readonly (string, string) Tolerant = ("errors.tolerance", "all");

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_renamed_column_fails_a_tolerant_task_also_after_a_restart(string kind)
    {
        using var target = await JdbcTarget.CreateAsync(servers, kind, "create table items (id int, name varchar(3))");
        await using var sink = await StartAsync(target.Config(Tolerant));
        await sink.PutAsync("items", Row(1, "a"));
        await target.RunAsync(Rename);

        await AssertFailsAcrossRestartAsync(sink, "has no column name", Row(2, "b"));
    }

    [Theory]
    [InlineData(Rename, "false")]
    [InlineData("alter table items drop column name", "false")]
    [InlineData("alter table items drop column name", "true")]
    [InlineData("drop table items", "true")]
    public async Task A_lost_column_fails_a_tolerant_task_although_other_schemaless_records_fit(string ddl, string auto)
    {
        using var target = await JdbcTarget.CreateAsync(servers, "sqlite", "create table items (id int, name text)");
        await using var sink = await StartAsync(target.Config(Tolerant, ("auto.create", auto), ("auto.evolve", auto)));
        await sink.PutAsync("items", Json("""{"id":1,"name":"a"}"""));
        await target.RunAsync(ddl);

        await AssertFailsAcrossRestartAsync(sink, "items", Json("""{"id":2}"""), Json("""{"id":3,"name":"c"}"""));
    }

    [Fact]
    public async Task A_schemaless_record_with_an_unknown_field_is_skipped_only_if_other_records_fit()
    {
        using var target = await JdbcTarget.CreateAsync(servers, "sqlite", "create table items (id int)");
        await using var sink = await StartAsync(target.Config(Tolerant));
        var stray = Json("""{"id":1,"more":1}""");
        await AssertFailsAcrossRestartAsync(sink, "has no column more", stray);

        await sink.PutAsync("items", stray, Json("""{"id":2}"""));
        await sink.StartAsync();
        await sink.PutAsync("items", stray);

        Assert.Equal([0, 2], sink.Errors.Select(error => error.Record.Offset));
        Assert.Equal(["2"], await target.RunAsync("select * from items"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_required_column_without_a_field_fails_a_tolerant_task(string kind)
    {
        using var target = await JdbcTarget.CreateAsync(
            servers, kind, $"create table items (id int, name varchar(3) not null); {Rename}");
        await using var sink = await StartAsync(target.Config(Tolerant, ("auto.evolve", "true")));

        await AssertFailsAcrossRestartAsync(sink, "The column label", Row(1, "a"));
    }

    [Theory]
    [InlineData("bytea", "{'v':'#'}", "test", "hello", @"\x74657374")]
    [InlineData("bytea", "{'op':'c','source':{},'after':{'v':'#'}}", "test", "hello", @"\x74657374")]
    [InlineData("numeric", "{'op':'c','source':{},'after':{'v':'#'}}", "1234", "12.5", "1234")]
    public async Task Text_that_may_be_base64_is_accepted_once_another_value_of_its_field_is_not(
        string type, string json, string ambiguous, string plain, string expected)
    {
        using var target = await JdbcTarget.CreateAsync(servers, "postgres", $"create table items (v {type})");
        await using var sink = await StartAsync(target.Config());
        (SchemaAndValue, SchemaAndValue) With(string text) => Json(json.Replace('\'', '"').Replace("#", text));
        await AssertFailsAcrossRestartAsync(sink, "has no schema", With(ambiguous), With(ambiguous));

        await sink.PutAsync("items", With(ambiguous), With(plain));
        await sink.StartAsync();
        await sink.PutAsync("items", With(ambiguous));

        Assert.Equal(2, (await target.RunAsync("table items")).Count(row => row == expected));
    }

    [Theory]
    [InlineData("precise", "items", "{'v':'1234'}", false)]
    [InlineData("string", "items", "{'v':'1234'}", true)]
    [InlineData("precise", "other", "{'v':'1234'}", true)]
    [InlineData("precise", "other", "{'v':'1234','__deleted':'false'}", false)]
    public async Task The_digits_of_an_unwrapped_change_event_may_be_base64(
        string mode, string prefix, string json, bool isStored)
    {
        using var target =
            await JdbcTarget.CreateAsync(servers, "postgres", "create table items (v numeric, __deleted text)");
        await using var sink = await StartAsync(target.Config(Tolerant, ("table.name.format", "items")));
        sink.OtherConnectors.Add(new Dictionary<string, string>
        {
            ["topic.prefix"] = prefix,
            ["decimal.handling.mode"] = mode,
            ["transforms.unwrap.type"] = "io.debezium.transforms.ExtractNewRecordState",
        });

        await sink.PutAsync("items.public.t", Json(json.Replace('\'', '"')));

        Assert.Equal(isStored ? ["1234"] : [], await target.RunAsync("select v from items"));
        Assert.Equal(isStored ? 0 : 1, sink.Errors.Count(one => one.Error.Message.Contains("decimal.handling.mode")));
    }

    [Fact]
    public async Task Digits_that_a_worker_has_marked_as_base64_are_rejected_although_their_field_had_numbers()
    {
        using var target = await JdbcTarget.CreateAsync(servers, "postgres", "create table items (v numeric)");
        await using var sink = await StartAsync(target.Config(Tolerant));
        await sink.PutAsync("items", Json("""{"v":"12.5"}"""));

        await sink.PutAsync(new SinkRecord
        {
            Topic = "items",
            Origin = new("items", 0),
            Offset = 1,
            Value = Json("""{"v":"1234"}""").Item2,
            Headers = [new("__decimal.base64", SchemaAndValue.Null)],
        });

        Assert.Equal(["12.5"], await target.RunAsync("table items"));
        Assert.Contains("may be a decimal in base64", Assert.Single(sink.Errors).Error.Message);
    }

    [Theory]
    [InlineData("AeI=", 0)]
    [InlineData("AYag", 0)]
    [InlineData("None", 1)]
    [InlineData("test", 1)]
    public async Task Digits_of_unknown_origin_are_rejected_once_their_field_had_base64(string other, int stored)
    {
        using var target = await JdbcTarget.CreateAsync(servers, "postgres", "create table items (v numeric)");
        await using var sink = await StartAsync(target.Config(Tolerant));

        await sink.PutAsync("items", Json("""{"v":"1234"}"""), Json($$"""{"v":"{{other}}"}"""));

        Assert.Equal([$"{stored}"], await target.RunAsync("select count(*) from items"));
    }

    [Theory]
    [InlineData("AeI=")]
    [InlineData("AYag")]
    public async Task Base64_fails_a_tolerant_task_that_has_stored_digits_of_the_field_as_a_number(string encoded)
    {
        using var target = await JdbcTarget.CreateAsync(servers, "postgres", "create table items (v numeric)");
        await using var sink = await StartAsync(target.Config(Tolerant));
        await sink.PutAsync("items", Json("""{"v":"1234"}"""));

        await AssertFailsAcrossRestartAsync(sink, "copy the table again", Json($$"""{"v":"{{encoded}}"}"""));
    }

    [Fact]
    public async Task Base64_is_a_bad_record_once_another_value_has_shown_that_the_stored_digits_were_a_number()
    {
        using var target = await JdbcTarget.CreateAsync(servers, "postgres", "create table items (v numeric)");
        await using var sink = await StartAsync(target.Config(Tolerant));
        await sink.PutAsync("items", Json("""{"v":"1234"}"""));

        await sink.PutAsync("items", Json("""{"v":"AeI="}"""), Json("""{"v":"12.5"}"""));

        Assert.Equal(["1234", "12.5"], await target.RunAsync("table items"));
        Assert.Single(sink.Errors);
    }

    [Theory]
    [InlineData("")]
    [InlineData("rejected")]
    public async Task A_record_whose_schema_has_an_unknown_field_is_skipped_unless_that_may_lose_the_topic(string queue)
    {
        using var target = await JdbcTarget.CreateAsync(servers, "sqlite", "create table items (id int, name text)");
        await using var sink = await StartAsync(target.Config(Tolerant, ("errors.deadletterqueue.topic.name", queue)));
        var wider = Schema.Struct("item", [.. Item.Fields, new("more", Schema.Int32)]);
        var stray = (SchemaAndValue.Null, new SchemaAndValue(wider, wider.NewStruct(9, "z", 9)));

        await sink.PutAsync("items", stray, Row(1, "a"));
        var failure = await Record.ExceptionAsync(() => sink.PutAsync("items", stray));

        Assert.Equal(["1|a"], await target.RunAsync("select * from items"));
        Assert.Equal(queue == "" ? 1 : 2, sink.Errors.Count);
        Assert.Equal(queue == "", failure is ConnectException);
    }

    private static async Task AssertFailsAcrossRestartAsync(
        SinkTaskDriver sink, string cause, params (SchemaAndValue, SchemaAndValue)[] records)
    {
        for (var start = 0; start < 2; start++)
        {
            var failure = await Assert.ThrowsAsync<ConnectException>(() => sink.PutAsync("items", records));
            Assert.Contains(cause, failure.Message);
            await sink.StartAsync();
        }
        Assert.Empty(sink.Errors);
    }
}
