using System.Text.Json;
using Platform.Client.Serialization;
using Platform.Serialization.Codecs;
using Platform.Serialization.Registry;
using Platform.Sql.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Formats;

public sealed class RegistryFormatTests : IDisposable
{
    private const string AllColumns = "a BOOLEAN, b INT, c BIGINT, d DOUBLE, e DECIMAL(30,2), f STRING, g BYTES, h TIME, i DATE, j TIMESTAMP, "
        + "k ARRAY<STRUCT<x INT>>, l MAP<STRING,STRUCT<y DATE>>, m STRUCT<n STRUCT<z STRING>>, m_n STRUCT<w INT>";

    private const string AllValues = """{"A":true,"B":-1,"C":5000000000,"D":0.1,"E":1234567890123456789012345678.90,"F":"é","G":"AQI=","H":1001,"I":-2,"""
        + """ "J":-1,"K":[{"X":1}],"L":{"k":{"Y":3}},"M":{"N":{"Z":"z"}},"M_N":{"W":4}}""";

    private const string Order = """
        {"type":"record","name":"Order","fields":[{"name":"id","type":"int"},{"name":"price","type":"float"},{"name":"note","type":"string","default":"none"},
        {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]}},{"name":"tag","type":["null","int","string"]}]}
        """;

    private readonly FakeRegistry _registry = new();

    public void Dispose() => _registry.Dispose();

    [Theory]
    [InlineData("AVRO")]
    [InlineData("PROTOBUF")]
    [InlineData("JSON_SR")]
    public async Task Every_type_survives_writing_reading_and_inference(string format)
    {
        var rows = new TestRows(format, AllColumns, _registry.Client);

        Assert.Equal(AllValues.Replace(" ", "", StringComparison.Ordinal), await rows.ReadAsync(await rows.WriteAsync(AllValues)));
        Assert.Equal(TestRows.Columns(AllColumns), await InferAsync(new FormatSpec(format)));
        Assert.Equal("null", await rows.ReadAsync(null));
    }

    [Theory]
    [InlineData("Default", """{"A":0,"B":"","C":[],"D":null}""")]
    [InlineData("Optional", """{"A":null,"B":"","C":[],"D":null}""")]
    [InlineData("Wrapper", """{"A":null,"B":"","C":[],"D":null}""")]
    public async Task Protobuf_keeps_null_only_with_a_nullable_representation(string nulls, string row)
    {
        var format = new FormatSpec("PROTOBUF") { Nulls = Enum.Parse<ProtobufNulls>(nulls) };
        var rows = new TestRows(format, TestRows.Columns("a INT, b STRING, c ARRAY<INT>, d TIMESTAMP"), _registry.Client);

        Assert.Equal(row, await rows.ReadAsync(await rows.WriteAsync("""{"B":""}""")));
    }

    [Fact]
    public async Task Protobuf_writes_null_items_as_zero()
    {
        var rows = new TestRows("PROTOBUF_NOSR", "a ARRAY<STRING>, b MAP<STRING,DOUBLE>");

        Assert.Equal("""{"A":[""],"B":{"k":0.0}}""", await rows.ReadAsync(await rows.WriteAsync("""{"A":[null],"B":{"k":null}}""")));
    }

    [Fact]
    public async Task Avro_of_another_producer_is_read_by_name_and_widened()
    {
        var id = _registry.Register("t-value", new SchemaDraft(Order, "AVRO", []));
        byte[] record = [0x0E, 0, 0, 0xC0, 0x3F, 0x02, (byte)'n', 0x02, 0x04, 0x02, (byte)'x'];
        var rows = new TestRows("AVRO", "state STRING, id BIGINT, price DOUBLE, other INT, tag STRUCT<int INT, string STRING>", _registry.Client);

        var row = await rows.ReadAsync(SchemaCodec.WithSchemaId(id, record));

        Assert.Equal("""{"STATE":"PAID","ID":7,"PRICE":1.5,"OTHER":null,"TAG":{"INT":null,"STRING":"x"}}""", row);
    }

    [Fact]
    public async Task Schema_id_keeps_the_case_of_names_and_writes_with_that_schema()
    {
        var format = new FormatSpec("AVRO") { SchemaId = _registry.Register("other", new SchemaDraft(Order, "AVRO", []), id: 77) };
        var columns = (await InferAsync(format))!;
        var rows = new TestRows(format, columns, _registry.Client);

        var bytes = await rows.WriteAsync("""{"id":1,"price":1.5,"state":"NEW"}""");

        Assert.Equal(["id", "price", "note", "state", "tag"], columns.Select(column => column.Name));
        Assert.Equal("000000004D" + "02" + "0000C03F" + "086E6F6E65" + "00" + "00", Convert.ToHexString(bytes!));
        Assert.Null(_registry.Latest("t-value"));
        Assert.Contains("(at /id)", (await Assert.ThrowsAsync<SerializationException>(() => rows.WriteAsync("{}"))).Message);
    }

    [Fact]
    public async Task Full_name_selects_a_protobuf_message_that_uses_an_import()
    {
        _registry.Register("money", new SchemaDraft("syntax = \"proto3\"; message Money { int64 cents = 1; }", "PROTOBUF", []));
        var text = "syntax = \"proto3\"; package shop; import \"money.proto\"; message First { bool b = 1; } message Second { Money total = 1; }";
        var id = _registry.Register("t-value", new SchemaDraft(text, "PROTOBUF", [new("money.proto", "money", 1)]));
        var format = new FormatSpec("PROTOBUF") { FullName = "shop.Second" };
        var columns = (await InferAsync(format))!;
        var rows = new TestRows(format with { SchemaId = id }, columns, _registry.Client);

        var bytes = await rows.WriteAsync("""{"total":{"cents":5}}""");

        Assert.Equal(TestRows.Columns("total STRUCT<cents BIGINT>"), columns);
        Assert.Equal("0000000002" + "0202" + "0A020805", Convert.ToHexString(bytes!));
        Assert.Equal("""{"TOTAL":{"CENTS":5}}""", await rows.ReadAsync(bytes));
        await Assert.ThrowsAsync<SqlException>(() => InferAsync(format with { FullName = "Third" }));
    }

    [Fact]
    public async Task Json_schema_union_is_a_struct_of_its_branches()
    {
        var schema = """{"type":"object","properties":{"v":{"oneOf":[{"type":"integer"},{"type":"string"}]}}}""";
        var id = _registry.Register("t-value", new SchemaDraft(schema, "JSON", []));
        var rows = new TestRows(new FormatSpec("JSON_SR"), (await InferAsync(new FormatSpec("JSON_SR")))!, _registry.Client);

        var row = await rows.ReadAsync(SchemaCodec.WithSchemaId(id, """{"v":"x"}"""u8));

        Assert.Equal("""{"V":{"CONNECT_UNION_FIELD_0":null,"CONNECT_UNION_FIELD_1":"x"}}""", row);
    }

    [Fact]
    public async Task Inference_needs_a_schema_of_the_format_and_wrapping_that_fits_it()
    {
        var avro = new FormatSpec("AVRO");
        Assert.Null(await InferAsync(avro));
        await Assert.ThrowsAsync<SqlException>(() => InferAsync(avro with { SchemaId = 9 }));

        _registry.Register("t-value", new SchemaDraft("\"long\"", "AVRO", []));

        Assert.Equal(TestRows.Columns("rowval BIGINT"), await InferAsync(avro with { IsWrapped = false }));
        Assert.Contains("WRAP_SINGLE_VALUE", (await Assert.ThrowsAsync<SqlException>(() => InferAsync(avro))).Message);
        Assert.Contains("for the format AVRO", (await Assert.ThrowsAsync<SqlException>(() => InferAsync(new FormatSpec("PROTOBUF")))).Message);
    }

    [Fact]
    public void Derived_avro_schema_has_the_name_of_ksqldb_unless_one_is_given()
    {
        static string NameOf(FormatSpec format)
        {
            var root = JsonDocument.Parse(RowFormats.SchemaOf(format, TestRows.Columns("a INT"), isKey: false)!.Schema).RootElement;
            return $"{root.GetProperty("namespace")}.{root.GetProperty("name")}";
        }

        Assert.Equal("io.confluent.ksql.avro_schemas.KsqlDataSourceSchema", NameOf(new FormatSpec("AVRO")));
        Assert.Equal("shop.Order", NameOf(new FormatSpec("AVRO") { FullName = "shop.Order" }));
    }

    [Fact]
    public async Task An_outage_and_a_rejected_schema_are_retriable_but_a_bad_record_is_not()
    {
        var rows = new TestRows("AVRO", "a INT", _registry.Client);
        var bytes = (await rows.WriteAsync("""{"A":1}"""))!;
        _registry.RejectsChanges = true;
        Assert.False(await IsRetriableAsync(() => rows.ReadTextAsync("{}")));
        Assert.False(await IsRetriableAsync(() => rows.ReadAsync([0, 0, 0, 0, 99, 0])));
        Assert.True(await IsRetriableAsync(() => new TestRows("AVRO", "a STRING", _registry.Client).WriteAsync("{}")));

        _registry.IsDown = true;
        Assert.True(await IsRetriableAsync(() => rows.ReadAsync(bytes)));

        _registry.IsDown = false;
        Assert.Equal("""{"A":1}""", await rows.ReadAsync(bytes));
        Assert.False(await IsRetriableAsync(() => rows.ReadAsync(bytes[..^1])));
    }

    [Theory]
    [InlineData("AVRO")]
    [InlineData("PROTOBUF")]
    [InlineData("JSON_SR")]
    [InlineData("PROTOBUF_NOSR")]
    [InlineData("JSON")]
    public async Task Damaged_record_is_either_read_or_rejected_as_bad_data(string format)
    {
        var rows = new TestRows(format, AllColumns, _registry.Client);
        var bytes = (await rows.WriteAsync(AllValues))!;
        var random = new Random(1);
        for (var round = 0; round < 2_000; round++)
        {
            var damaged = bytes.ToArray();
            damaged[random.Next(5, bytes.Length)] = (byte)random.Next(256);

            var error = await Record.ExceptionAsync(() => rows.ReadAsync(damaged));

            Assert.True(error is null or SerializationException, $"{Convert.ToHexString(damaged)}: {error}");
        }
    }

    private static async Task<bool> IsRetriableAsync(Func<Task> action) => (await Assert.ThrowsAsync<SerializationException>(action)).IsRetriable;

    private Task<IReadOnlyList<Column>?> InferAsync(FormatSpec format) => RowFormats.InferColumnsAsync(format, "t", isKey: false, _registry.Client, default);
}
