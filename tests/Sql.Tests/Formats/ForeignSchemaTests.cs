using Platform.Client.Serialization;
using Platform.Serialization.Codecs;
using Platform.Serialization.Registry;

namespace Platform.Sql.Tests.Formats;

/// <summary>Subjects whose schemas another producer has registered.</summary>
public sealed class ForeignSchemaTests : IDisposable
{
    private const string Avro = """{"type":"record","name":"Person","fields":[{"name":"name","type":"string"},{"name":"age","type":"long"}]}""";
    private const string Protobuf = """syntax = "proto3"; package shop; message Person { string name = 3; uint64 age = 7; }""";
    private const string Json = """{"type":"object","properties":{"name":{"type":"string"},"age":{"type":"integer"}},"additionalProperties":false}""";

    private readonly FakeRegistry _registry = new() { RejectsChanges = true };

    public void Dispose() => _registry.Dispose();

    [Theory]
    [InlineData("AVRO", "AVRO", Avro)]
    [InlineData("PROTOBUF", "PROTOBUF", Protobuf)]
    [InlineData("JSON_SR", "JSON", Json)]
    public async Task A_row_is_written_with_the_registered_schema(string format, string type, string schema)
    {
        var id = _registry.Register("t-value", new SchemaDraft(schema, type, []));
        var rows = new TestRows(format, "age BIGINT, name STRING", _registry.Client);

        var bytes = await rows.WriteAsync("""{"AGE":7,"NAME":"ann"}""");

        Assert.Equal(SchemaCodec.WithSchemaId(id, []), bytes![..5]);
        Assert.Equal("""{"AGE":7,"NAME":"ann"}""", await rows.ReadAsync(bytes));
    }

    [Fact]
    public async Task A_column_that_the_subject_cannot_get_is_explained()
    {
        _registry.Register("t-value", new SchemaDraft(Avro, "AVRO", []));
        var rows = new TestRows("AVRO", "name STRING, city STRING", _registry.Client);

        var error = await Assert.ThrowsAsync<SerializationException>(() => rows.WriteAsync("""{"NAME":"ann"}"""));

        Assert.Contains("the latest schema of the subject t-value lacks some of the columns", error.Message);
    }

    [Fact]
    public async Task A_uint64_beyond_BIGINT_keeps_its_bits()
    {
        var id = _registry.Register("t-value", new SchemaDraft(Protobuf, "PROTOBUF", []));
        var record = SchemaCodec.WithSchemaId(id, [0, 7 << 3, .. Enumerable.Repeat((byte)0xFF, 9), 1]);
        var rows = new TestRows("PROTOBUF", "age BIGINT", _registry.Client);

        Assert.Equal("""{"AGE":-1}""", await rows.ReadAsync(record));
        Assert.Equal(record, await rows.WriteAsync("""{"AGE":-1}"""));
    }
}
