using Google.Protobuf;
using Google.Protobuf.Reflection;
using Platform.Serialization.Codecs;
using Platform.Serialization.Values;
using Known = Google.Protobuf.WellKnownTypes;

namespace Platform.Serialization.Tests.Codecs;

/// <summary>Protobuf's JSON mapping and wire rules. Google.Protobuf is the reference for the well-known types.</summary>
public sealed class ProtobufMappingTests
{
    private static readonly TypeRegistry Registry = TypeRegistry.FromMessages(
        Known.Timestamp.Descriptor, Known.Duration.Descriptor, Known.FieldMask.Descriptor, Known.Struct.Descriptor, Known.Int64Value.Descriptor,
        Known.Any.Descriptor, MessageOptions.Descriptor);

    private static SchemaCodec Message(string fields) => CodecText.ProtobufSchema($$"""
        syntax = "proto3";
        import "google/protobuf/any.proto"; import "google/protobuf/duration.proto"; import "google/protobuf/field_mask.proto";
        import "google/protobuf/descriptor.proto"; import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";
        import "google/protobuf/wrappers.proto";
        message M { {{fields}} }
        message N { int32 a = 1; int32 b = 2; repeated int32 c = 3; }
        enum E { ZERO = 0; ONE = 1; }
        """);

    [Theory]
    [InlineData("Timestamp", "\"2026-12-31T23:59:59.999999999Z\"")]
    [InlineData("Timestamp", "\"0001-01-01T00:00:00Z\"")]
    [InlineData("Timestamp", "\"1969-12-31T23:59:59.5+01:00\"")]
    [InlineData("Duration", "\"-0.000000001s\"")]
    [InlineData("Duration", "\"315576000000.25s\"")]
    [InlineData("FieldMask", "\"user.displayName,photo\"")]
    [InlineData("Struct", """{"a":[1.5,null,{"b":true}],"c":"x"}""")]
    [InlineData("Value", "null")]
    [InlineData("ListValue", "[]")]
    [InlineData("Int64Value", "\"-9223372036854775808\"")]
    [InlineData("BytesValue", "\"AQI=\"")]
    [InlineData("Any", """{"deprecated":true,"@type":"type.googleapis.com/google.protobuf.MessageOptions"}""")]
    [InlineData("Any", """{"@type":"type.googleapis.com/google.protobuf.Duration","value":"1s"}""")]
    public void A_well_known_type_has_the_bytes_and_the_JSON_that_Google_gives_it(string name, string json)
    {
        var codec = Message($"google.protobuf.{name} v = 1;");
        var expected = new JsonParser(new JsonParser.Settings(100, Registry)).Parse(json, Registry.Find($"google.protobuf.{name}"));

        var bytes = codec.Encode($$"""{"v":{{json}}}""");

        Assert.Equal(expected.ToByteArray(), bytes[3..]);
        var expectedJson = new JsonFormatter(new JsonFormatter.Settings(false, Registry)).Format(expected);
        Assert.True(JsonElement.DeepEquals(JsonElement.Parse($$"""{"v":{{expectedJson}}}"""), JsonElement.Parse(codec.Decode(bytes))), codec.Decode(bytes));
    }

    [Theory]
    [InlineData("google.protobuf.StringValue v = 1;", """{"v":null}""", "{}")]
    [InlineData("repeated int32 v = 1; N n = 2; E e = 3;", """{"v":null,"n":null,"e":null}""", "{}")]
    [InlineData("oneof o { string a = 1; string b = 2; }", """{"a":null,"b":"x"}""", """{"b":"x"}""")]
    [InlineData("int32 a = 1; int64 b = 2; uint32 c = 3;", """{"a":"1e2","b":1.0,"c":"7"}""", """{"a":100,"b":"1","c":7}""")]
    [InlineData("bytes a = 1; bytes b = 2;", """{"a":"aGk","b":"-_8"}""", """{"a":"aGk=","b":"+/8="}""")]
    [InlineData("E a = 1; E b = 2;", """{"a":1,"b":9}""", """{"a":"ONE","b":9}""")]
    [InlineData("float a = 1; double b = 2;", """{"a":"-Infinity","b":"1.5"}""", """{"a":"-Infinity","b":1.5}""")]
    [InlineData("int32 a_b = 1 [json_name = \"x\"];", """{"a_b":1}""", """{"x":1}""")]
    [InlineData("google.protobuf.Any v = 1;", """{"v":{"typeUrl":"x/Unknown","value":"CAE="}}""", """{"v":{"typeUrl":"x/Unknown","value":"CAE="}}""")]
    public void Every_accepted_spelling_is_read_back_in_canonical_form(string fields, string json, string canonical) =>
        Assert.Equal(canonical, Message(fields).RoundTrip(json));

    [Theory]
    [InlineData("oneof o { string a = 1; string b = 2; }", """{"a":"1","b":"2"}""", "oneof 'o'")]
    [InlineData("int32 a_b = 1;", """{"a_b":1,"aB":2}""", "given twice")]
    [InlineData("repeated string v = 1;", """{"v":["a",null]}""", "(at /v/1)")]
    [InlineData("map<bool, int32> v = 1;", """{"v":{"yes":1}}""", "true or false")]
    [InlineData("map<int32, int32> v = 1;", """{"v":{"1":1,"01":2}}""", "given twice")]
    [InlineData("float v = 1;", """{"v":1e39}""", "range of a float")]
    [InlineData("double v = 1;", """{"v":1e-400}""", "range of a double")]
    [InlineData("int64 v = 1;", """{"v":"1.00000000000000000000000000000001"}""", "64-bit integer")]
    [InlineData("uint64 v = 1;", """{"v":-1}""", "unsigned")]
    [InlineData("google.protobuf.Timestamp v = 1;", """{"v":"01.02.2026"}""", "2026-01-31")]
    [InlineData("google.protobuf.Timestamp v = 1;", """{"v":1769904000}""", "ISO 8601")]
    [InlineData("google.protobuf.Duration v = 1;", """{"v":"0.0000000001s"}""", "1.5s")]
    [InlineData("google.protobuf.Value v = 1;", """{"v":9007199254740993}""", "exactly")]
    [InlineData("google.protobuf.Any v = 1;", """{"v":{"@type":"x/Unknown"}}""", "does not define")]
    public void A_value_that_the_mapping_forbids_is_rejected_with_its_cause(string fields, string json, string cause) =>
        Assert.Contains(cause, Message(fields).Rejection(json), StringComparison.Ordinal);

    [Theory]
    [InlineData("N n = 1;", "000A0408011801" + "0A0410021802", """{"n":{"a":1,"b":2,"c":[1,2]}}""")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "001002" + "0801", """{"a":1}""")]
    [InlineData("map<int32, int32> m = 1;", "000A0408011001" + "0A0408011002" + "0A00", """{"m":{"1":2,"0":0}}""")]
    public void Repeated_occurrences_of_a_field_are_merged_as_Protobuf_specifies(string fields, string hex, string json) =>
        Assert.Equal(json, Message(fields).Decode(Convert.FromHexString(hex)));

    [Fact]
    public void A_field_that_is_not_on_the_wire_has_its_default_unless_it_tracks_presence()
    {
        var message = Message("int32 plain = 1; optional int32 tracked = 2; E e = 3; repeated N list = 4;").Read(new byte[1]);

        Assert.Equal([0L, Value.Absent, "ZERO", Value.FromArray()], [message["plain"], message["tracked"], message["e"], message["list"]]);
    }

    [Fact]
    public void A_struct_of_another_message_of_the_schema_is_written_with_that_message_index()
    {
        var codec = Message("");

        var bytes = codec.Write(new StructValue(codec.FindMessage("N")!, 1L, Value.Absent, Value.Absent));

        Assert.Equal("02020801", Convert.ToHexString(bytes));
        Assert.Equal("N", codec.Read(bytes).AsStruct().Type.Name);
    }
}
