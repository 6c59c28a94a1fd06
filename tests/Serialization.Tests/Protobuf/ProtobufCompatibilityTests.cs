using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Tests.Protobuf;

/// <summary>One row for each rule: the old members of a message, the new ones, and the difference.</summary>
public sealed class ProtobufCompatibilityTests
{
    private static ProtoSchema Read(string text) =>
        (ProtoSchema)new ProtobufLanguage().Read(text, [], new ParseOptions(IsNew: true, Normalize: false)).Model;

    private static string[] Compare(string original, string update) => [.. ProtobufCompatibility
        .Compare(Read(original), Read(update))
        .Select(one => $"{one.Type} {one.Pointer} {(one.IsCompatible ? "ok" : "no")}")];

    [Theory]
    [InlineData("string a = 1;", "string a = 1; int32 b = 2;", "FIELD_ADDED #/M/2 ok")]
    [InlineData("string a = 1; int32 b = 2;", "string a = 1;", "FIELD_REMOVED #/M/2 ok")]
    [InlineData("string a = 1;", "string b = 1;", "FIELD_NAME_CHANGED #/M/1 ok")]
    [InlineData("", "required string a = 1;", "REQUIRED_FIELD_ADDED #/M/1 no")]
    [InlineData("required string a = 1;", "", "REQUIRED_FIELD_REMOVED #/M/1 no")]
    [InlineData("int32 a = 1;", "sint32 a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1 no")]
    [InlineData("int32 a = 1;", "E a = 1;", null)]
    [InlineData("uint64 a = 1;", "bool a = 1;", null)]
    [InlineData("string a = 1;", "bytes a = 1;", null)]
    [InlineData("float a = 1;", "double a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1 no")]
    [InlineData("fixed32 a = 1;", "sfixed32 a = 1;", null)]
    [InlineData("int32 a = 1;", "N a = 1;", "FIELD_KIND_CHANGED #/M/1 no")]
    [InlineData("N a = 1;", "map<string, N> a = 1;", "FIELD_KIND_CHANGED #/M/1 no")]
    [InlineData("N a = 1;", "O a = 1;", "FIELD_NAMED_TYPE_CHANGED #/M/1 no")]
    [InlineData("map<string, int32> a = 1;", "map<int32, int32> a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1 no")]
    [InlineData("map<string, int32> a = 1;", "map<string, float> a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1 no")]
    [InlineData("optional int32 a = 1;", "repeated int32 a = 1;", "FIELD_NUMERIC_LABEL_CHANGED #/M/1 no")]
    [InlineData("optional string a = 1;", "repeated string a = 1;", "FIELD_STRING_OR_BYTES_LABEL_CHANGED #/M/1 ok")]
    [InlineData("repeated int32 a = 1;", "int32 a = 1;", null)]
    [InlineData("repeated N a = 1;", "N a = 1;", null)]
    [InlineData("repeated int32 a = 1;", "repeated int32 a = 1 [packed = true];", null)]
    [InlineData("map<string, N> a = 1;", "map<string, O> a = 1;", "FIELD_NAMED_TYPE_CHANGED #/M/1 no")]
    [InlineData("map<string, E> a = 1;", "map<string, int64> a = 1;", null)]
    [InlineData("N a = 1;", "bytes a = 1;", "FIELD_KIND_CHANGED #/M/1 no")]
    [InlineData("E a = 1;", "string a = 1;", "FIELD_SCALAR_KIND_CHANGED #/M/1 no")]
    [InlineData("message I { string a = 1; } I i = 1;", "I i = 1; message I { fixed64 a = 1; }",
        "FIELD_SCALAR_KIND_CHANGED #/M.I/1 no")]
    public void Members_of_a_message(string original, string update, string? expected) => Check(original, update, expected);

    [Theory]
    [InlineData("", "oneof o { string a = 1; }", "ONEOF_ADDED #/M/o ok|ONEOF_FIELD_ADDED #/M/o/1 ok")]
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "", "ONEOF_REMOVED #/M/o ok")]
    [InlineData("oneof o { string a = 1; }", "oneof o { string a = 1; int32 b = 2; }", "ONEOF_FIELD_ADDED #/M/o/2 ok")]
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "oneof o { string a = 1; }", "ONEOF_FIELD_REMOVED #/M/o/2 no")]
    [InlineData("oneof o { string a = 1; }", "oneof o { int32 a = 1; }", "FIELD_SCALAR_KIND_CHANGED #/M/o/1 no")]
    // Renamed, with all, with a part and with another type of the members.
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "oneof p { string a = 1; int32 b = 2; }",
        "ONEOF_REMOVED #/M/o ok|ONEOF_ADDED #/M/p ok")]
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "oneof p { string a = 1; }",
        "ONEOF_REMOVED #/M/o ok|ONEOF_ADDED #/M/p ok|ONEOF_FIELD_REMOVED #/M/o/2 no")]
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "oneof p { string a = 1; string b = 2; }",
        "ONEOF_REMOVED #/M/o ok|ONEOF_ADDED #/M/p ok|FIELD_SCALAR_KIND_CHANGED #/M/p/2 no")]
    // Out of a oneof.
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "oneof o { string a = 1; } int32 b = 2;",
        "ONEOF_FIELD_MOVED_TO_TOP_LEVEL #/M/2 ok")]
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "oneof o { string a = 1; } float b = 2;",
        "ONEOF_FIELD_MOVED_TO_TOP_LEVEL #/M/2 ok|FIELD_SCALAR_KIND_CHANGED #/M/2 no")]
    [InlineData("oneof o { string a = 1; int32 b = 2; }", "string a = 1;",
        "ONEOF_REMOVED #/M/o ok|ONEOF_FIELD_MOVED_TO_TOP_LEVEL #/M/1 ok|ONEOF_FIELD_REMOVED #/M/o/2 no")]
    // Into a oneof.
    [InlineData("string a = 1;", "oneof o { string a = 1; string b = 2; }",
        "ONEOF_ADDED #/M/o ok|ONEOF_FIELD_ADDED #/M/o/2 ok")]
    [InlineData("string a = 1;", "oneof o { fixed32 a = 1; }", "ONEOF_ADDED #/M/o ok|FIELD_SCALAR_KIND_CHANGED #/M/o/1 no")]
    [InlineData("string a = 1; string b = 2;", "oneof o { string a = 1; string b = 2; }",
        "MULTIPLE_FIELDS_MOVED_TO_ONEOF #/M/o no|ONEOF_ADDED #/M/o ok")]
    [InlineData("string a = 1; oneof o { string b = 2; }", "oneof o { string a = 1; string b = 2; }",
        "FIELD_MOVED_TO_EXISTING_ONEOF #/M/o no")]
    // From one oneof into another.
    [InlineData("oneof o { string a = 1; } oneof p { string b = 2; }", "oneof o { string a = 1; string b = 2; }",
        "FIELD_MOVED_TO_EXISTING_ONEOF #/M/o no|ONEOF_REMOVED #/M/p ok")]
    [InlineData("oneof o { string a = 1; string b = 2; }", "oneof o { string a = 1; } oneof p { N b = 2; }",
        "ONEOF_ADDED #/M/p ok|FIELD_KIND_CHANGED #/M/p/2 no")]
    // Groups end with a tag and not after a length.
    [InlineData("optional group G = 1 { optional int32 a = 1; }", "", "FIELD_REMOVED #/M/1 ok")]
    [InlineData("optional group G = 1 { optional int32 a = 1; }", "optional group G = 1 { optional string a = 1; }",
        "FIELD_SCALAR_KIND_CHANGED #/M.G/1 no")]
    [InlineData("optional group G = 1 { optional int32 a = 1; }", "message G { optional int32 a = 1; } optional G g = 1;",
        "FIELD_KIND_CHANGED #/M/1 no")]
    public void Oneofs_and_groups(string original, string update, string expected) => Check(original, update, expected);

    private static void Check(string original, string update, string? expected)
    {
        const string frame = "message M {{ {0} }} message N {{ }} message O {{ }} enum E {{ Z = 0; }}";

        var found = Compare(Format(frame, original), Format(frame, update));

        Assert.Equal(expected?.Split('|') ?? [], found);
    }

    [Theory]
    [InlineData("package a; message M { }", "package b; message M { }", "PACKAGE_CHANGED #/ no")]
    [InlineData("message M { }", "message M { } message N { }", "MESSAGE_ADDED #/N ok")]
    [InlineData("message M { } message N { }", "message M { }", "MESSAGE_REMOVED #/N no")]
    [InlineData("enum E { A = 0; }", "enum E { A = 0; B = 1; }", "ENUM_CONST_ADDED #/E/1 ok")]
    [InlineData("enum E { A = 0; }", "enum E { B = 0; }", "ENUM_CONST_CHANGED #/E/0 ok")]
    [InlineData("enum E { A = 0; B = 1; }", "enum E { A = 0; }", "ENUM_CONST_REMOVED #/E/1 ok")]
    [InlineData("enum E { A = 0; }", "message M { }", "MESSAGE_ADDED #/M ok|ENUM_REMOVED #/E ok")]
    [InlineData("message M { } message N { }", "message N { } message M { }", "MESSAGE_MOVED #/M ok|MESSAGE_MOVED #/N ok")]
    [InlineData("message M { message I { } }", "message M { }", "MESSAGE_REMOVED #/M.I no")]
    [InlineData("message M { optional int32 a = 1; }", "edition = \"2023\"; message M { int32 a = 1; }", null)]
    [InlineData("message M { required int32 a = 1; }",
        "edition = \"2023\"; message M { int32 a = 1 [features.field_presence = LEGACY_REQUIRED]; }", null)]
    [InlineData("message M { }",
        "edition = \"2023\"; message M { int32 a = 1 [features.field_presence = LEGACY_REQUIRED]; }", "REQUIRED_FIELD_ADDED #/M/1 no")]
    [InlineData("message M { optional group G = 1 { } }",
        "edition = \"2023\"; message M { message G { } G g = 1 [features.message_encoding = DELIMITED]; }", null)]
    [InlineData("edition = \"2023\"; message M { N n = 1; } message N { }",
        "edition = \"2023\"; option features.message_encoding = DELIMITED; message M { N n = 1; } message N { }",
        "FIELD_KIND_CHANGED #/M/1 no")]
    public void Types_of_a_file(string original, string update, string? expected) =>
        Assert.Equal(expected?.Split('|') ?? [], Compare(original, update));

    [Fact]
    public void A_message_of_a_reference_is_compared_by_what_it_holds()
    {
        const string text = "import \"r.proto\"; message M { R r = 1; }";
        var before = ReadWith(text, "message R { string a = 1; }");
        var after = ReadWith(text, "message R { fixed32 a = 1; }");

        var found = ProtobufCompatibility.Compare(before, after);

        Assert.Equal(["FIELD_SCALAR_KIND_CHANGED #/R/1", "FIELD_NAMED_TYPE_CHANGED #/M/1"],
            found.Select(one => $"{one.Type} {one.Pointer}"));
    }

    private static ProtoSchema ReadWith(string text, string reference) => (ProtoSchema)new ProtobufLanguage().Read(
        text, [new ResolvedReference("r.proto", new StoredSchema("r", 1, 1, default, "PROTOBUF", reference, [],
            Deleted: false, 0))], new ParseOptions(IsNew: true, Normalize: false)).Model;

    private static string Format(string frame, string members) =>
        string.Format(System.Globalization.CultureInfo.InvariantCulture, frame, members);
}
