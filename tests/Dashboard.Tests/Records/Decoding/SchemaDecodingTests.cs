using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Dashboard.Records.Writing;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Decoding;

/// <summary>Records that name a schema of a registry, and what happens when it has none or does not answer.</summary>
public sealed class SchemaDecodingTests : IAsyncLifetime
{
    private const string Money = """{"type": "record", "name": "Money", "fields": [{"name": "cents", "type": "long"}]}""";

    private const string Order = """
        {"type": "record", "name": "Order", "fields": [
            {"name": "id", "type": "long"}, {"name": "note", "type": ["null", "string"]}, {"name": "total", "type": "Money"}]}
        """;

    private const string Payment = """
        syntax = "proto3";
        import "money.proto";
        message Payment { int64 order_id = 1; Money amount = 2; }
        """;

    private const string PaymentJson = """{"order_id":"9007199254740993","amount":{"cents":"250"}}""";
    private const string OrderJson = """{"id":9007199254740993,"note":"für Ada 💐","total":{"cents":250}}""";

    private readonly FakeTopic _topic = new(partitions: 1);
    private RegistryStub _registry = null!;
    private SchemaCache _schemas = null!;

    public async Task InitializeAsync()
    {
        _registry = await RegistryStub.StartAsync();
        _registry.Add(1, "money", "AVRO", Money).Add(2, "orders-value", "AVRO", Order, ("Money", "money"))
            .Add(3, "money.proto", "PROTOBUF", """syntax = "proto3"; message Money { int64 cents = 1; }""")
            .Add(4, "payments-value", "PROTOBUF", Payment, ("money.proto", "money.proto"))
            .Add(5, "notes-value", "JSON", """{"type": "object", "properties": {"id": {"type": "integer"}}, "required": ["id"]}""");
        _schemas = new SchemaCache(_registry.Options) { Timeout = TimeSpan.FromSeconds(30) };
    }

    public async Task DisposeAsync()
    {
        _schemas.Dispose();
        await _registry.DisposeAsync();
    }

    [Theory]
    [InlineData("orders-value", OrderJson, "Avro, schema 2")]
    [InlineData("payments-value", PaymentJson, "Protobuf, schema 4")]
    [InlineData("notes-value", """{"id":18446744073709551615}""", "JSON Schema, schema 5")]
    public async Task What_is_typed_as_JSON_is_written_by_the_schema_and_read_as_the_same_JSON(string subject, string json, string format)
    {
        Append(await EncodeAsync(json, subject));

        var row = await ReadOneAsync();

        Assert.Equal((json, format, null), (row.Value.Text, row.Value.Format, row.Value.Problem));
    }

    [Fact]
    public async Task Newer_clients_name_the_schema_in_a_header()
    {
        var guid = Guid.NewGuid();
        _registry.AddGuid(guid, 2);
        var data = (await EncodeAsync(OrderJson, "orders-value"))[5..];

        Append(data, new RecordHeader(SchemaTag.ValueHeader, [1, .. guid.ToByteArray(bigEndian: true)]));

        Assert.Equal(OrderJson, (await ReadOneAsync()).Value.Text);
    }

    [Fact]
    public async Task An_error_names_the_field()
    {
        var error = await Assert.ThrowsAsync<DraftException>(() => EncodeAsync("""{"id":1,"note":null,"total":{"cents":"many"}}""", "orders-value"));

        Assert.StartsWith("value: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("/total/cents", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_schema_that_the_registry_does_not_have_leaves_the_bytes_and_says_so()
    {
        Append([0, 0, 0, 0, 99, 200, 201]);

        var row = await ReadOneAsync();

        Assert.Equal((ContentKind.Binary, "0000000063c8c9", "the schema registry has no schema 99"), (row.Value.Kind, row.Value.Text, row.Value.Problem));
    }

    [Fact]
    public async Task Bytes_that_do_not_fit_their_schema_are_shown_with_the_reason()
    {
        Append([0, 0, 0, 0, 2, 255]);

        var row = await ReadOneAsync();

        Assert.Equal(ContentKind.Binary, row.Value.Kind);
        Assert.StartsWith("the data does not match schema 2: ", row.Value.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_number_that_begins_with_zeros_is_a_number_and_no_unknown_schema()
    {
        Append([0, 0, 1, 0x8b, 0xcf, 0xe5, 0x68, 0]);

        var row = await ReadOneAsync();

        Assert.Equal(("1700000000000", "int64", null), (row.Value.Text, row.Value.Format, row.Value.Problem));
    }

    [Fact]
    public async Task A_registry_that_hangs_delays_one_record_and_is_asked_again_after_a_pause()
    {
        var clock = new FakeClock();
        using var schemas = new SchemaCache(_registry.Options with { TimeProvider = clock });
        _registry.Hang = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        for (byte id = 1; id <= 5; id++)
            Append([0, 0, 0, 0, id, 2]);

        var reading = ReadAsync(schemas);
        await Eventually.TrueAsync(() => _registry.Asked.Count != 0);
        clock.Advance(TimeSpan.FromSeconds(2));
        var rows = await reading;
        _registry.Hang.SetResult();

        Assert.Single(_registry.Asked);
        Assert.All(rows, row => Assert.Equal("the schema registry did not respond within 2 seconds", row.Value.Problem));

        clock.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("""{"cents":1}""", (await ReadAsync(schemas))[^1].Value.Text);
    }

    [Fact]
    public async Task A_search_looks_into_decoded_fields()
    {
        Append(await EncodeAsync(OrderJson, "orders-value"));
        Append(await EncodeAsync(OrderJson.Replace("250", "100", StringComparison.Ordinal), "orders-value"));
        var filter = Platform.Dashboard.Records.Filters.Expressions.ExpressionParser.Parse("value.total.cents > 100 and value.note contains \"💐\"");

        var page = await Scanner(_schemas).ReadAsync(new ScanRequest("orders", ScanStart.Oldest) { Filter = filter }, RecordRow.With());

        Assert.Equal([0L], page.Items.Select(row => row.Offset));
    }

    private async Task<byte[]> EncodeAsync(string json, string subject) =>
        (await new ContentEncoder(_schemas).EncodeAsync("value", new TypedContent(json, WriteAs.Schema, subject), default))!;

    private void Append(byte[] value, params RecordHeader[] headers) => _topic[0].Append(batch => batch.Append(0, null, value, headers));

    private async Task<RecordRow> ReadOneAsync() => Assert.Single(await ReadAsync(_schemas));

    private async Task<IReadOnlyList<RecordRow>> ReadAsync(SchemaCache schemas) =>
        (await Scanner(schemas).ReadAsync(new ScanRequest("orders", ScanStart.Newest), RecordRow.With())).Items;

    private RecordScanner Scanner(SchemaCache schemas) => new(_topic, new RecordDecoder(schemas), [], TimeProvider.System);
}
