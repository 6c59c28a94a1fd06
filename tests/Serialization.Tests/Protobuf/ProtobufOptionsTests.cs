using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Tests.Protobuf;

/// <summary>Options, custom ones too, against the descriptors that protoc 35 makes of the same files.</summary>
public sealed class ProtobufOptionsTests
{
    /// <summary>Custom options on everything that can have one, of every type, and an extension of an option's message.</summary>
    private const string Kinds = """
        syntax = "proto2";
        package acme;
        import "google/protobuf/descriptor.proto";
        option java_package = "com.acme";
        option optimize_for = CODE_SIZE;
        option (owner).level = HIGH;
        option (owner).(pager) = "24/7";
        option (owner).name = "billing";
        message Owner {
          optional string name = 1;
          optional Level level = 2;
          repeated sint64 codes = 3;
          optional bytes key = 5;
          optional double weight = 6;
          optional group Place = 7 { optional fixed32 floor = 8; }
          map<string, Owner> deputies = 4;
          extensions 100 to 200;
        }
        message Bill {
          option deprecated = true;
          option (on_message) = -5;
          optional string iban = 1 [deprecated = true, (tags) = "PII", (tags) = "GDPR",
            (rich).name = "a", (rich).codes = -1, (rich).codes = 2, (rich).deputies = { key: "x" value { name: "y" } }];
          oneof how {
            option (on_oneof) = true;
            int64 cents = 2 [(rich) = { key: "\001\377" weight: 1.5 Place { floor: 3 } [acme.pager]: "no" }];
            string note = 3;
          }
          extensions 1000 to 1999 [(on_range) = 7];
        }
        enum Level {
          option allow_alias = true;
          option (on_enum) = 0.25;
          LOW = 0;
          HIGH = 1 [(on_value) = HIGH];
          TOP = 1 [deprecated = true];
        }
        service Bills {
          option (on_service) = 18446744073709551615;
          rpc Find(Bill) returns (stream Bill) { option idempotency_level = NO_SIDE_EFFECTS; option (on_method) = "GET /bills"; }
        }
        extend google.protobuf.FileOptions { optional Owner owner = 50001; }
        extend google.protobuf.MessageOptions { optional int32 on_message = 50001; }
        extend google.protobuf.FieldOptions { repeated string tags = 50001;
          optional Owner rich = 50002; }
        extend google.protobuf.OneofOptions { optional bool on_oneof = 50001; }
        extend google.protobuf.ExtensionRangeOptions { optional fixed64 on_range = 50001; }
        extend google.protobuf.EnumOptions { optional float on_enum = 50001; }
        extend google.protobuf.EnumValueOptions { optional Level on_value = 50001; }
        extend google.protobuf.ServiceOptions { optional uint64 on_service = 50001; }
        extend google.protobuf.MethodOptions { optional string on_method = 50001; }
        extend Owner { optional string pager = 100; }
        """;

    private const string KindsDescriptor =
        "CgdkZWZhdWx0EgRhY21lGiBnb29nbGUvcHJvdG9idWYvZGVzY3JpcHRvci5wcm90byLOAgoFT3duZXISEgoEbmFtZRgBIAEoCVIEbmFtZRIh"
        + "CgVsZXZlbBgCIAEoDjILLmFjbWUuTGV2ZWxSBWxldmVsEhQKBWNvZGVzGAMgAygSUgVjb2RlcxIQCgNrZXkYBSABKAxSA2tleRIWCgZ3ZWln"
        + "aHQYBiABKAFSBndlaWdodBInCgVwbGFjZRgHIAEoCjIRLmFjbWUuT3duZXIuUGxhY2VSBXBsYWNlEjUKCGRlcHV0aWVzGAQgAygLMhkuYWNt"
        + "ZS5Pd25lci5EZXB1dGllc0VudHJ5UghkZXB1dGllcxodCgVQbGFjZRIUCgVmbG9vchgIIAEoB1IFZmxvb3IaSAoNRGVwdXRpZXNFbnRyeRIQ"
        + "CgNrZXkYASABKAlSA2tleRIhCgV2YWx1ZRgCIAEoCzILLmFjbWUuT3duZXJSBXZhbHVlOgI4ASoFCGQQyQEiwgEKBEJpbGwSOgoEaWJhbhgB"
        + "IAEoCUImGAGKtRgDUElJirUYBEdEUFKStRgRCgFhGAEYBCIICgF4EgMKAXlSBGliYW4SNQoFY2VudHMYAiABKANCHZK1GBkqAgH/MQAAAAAA"
        + "APg/O0UDAAAAPKIGAm5vSABSBWNlbnRzEhQKBG5vdGUYAyABKAlIAFIEbm90ZSoTCOgHENAPGguJtRgHAAAAAAAAADoPGAGItRj7////////"
        + "//8BQgsKA2hvdxIEiLUYASo4CgVMZXZlbBIHCgNMT1cQABIOCgRISUdIEAEaBIi1GAESCwoDVE9QEAEaAggBGgkQAY21GAAAgD4ySwoFQmls"
        + "bHMSMwoERmluZBIKLmFjbWUuQmlsbBoKLmFjbWUuQmlsbCIRkAIBirUYCkdFVCAvYmlsbHMwARoNiLUY////////////ATpBCgVvd25lchIc"
        + "Lmdvb2dsZS5wcm90b2J1Zi5GaWxlT3B0aW9ucxjRhgMgASgLMgsuYWNtZS5Pd25lclIFb3duZXI6QAoKb25fbWVzc2FnZRIfLmdvb2dsZS5w"
        + "cm90b2J1Zi5NZXNzYWdlT3B0aW9ucxjRhgMgASgFUglvbk1lc3NhZ2U6MwoEdGFncxIdLmdvb2dsZS5wcm90b2J1Zi5GaWVsZE9wdGlvbnMY"
        + "0YYDIAMoCVIEdGFnczpACgRyaWNoEh0uZ29vZ2xlLnByb3RvYnVmLkZpZWxkT3B0aW9ucxjShgMgASgLMgsuYWNtZS5Pd25lclIEcmljaDo6"
        + "Cghvbl9vbmVvZhIdLmdvb2dsZS5wcm90b2J1Zi5PbmVvZk9wdGlvbnMY0YYDIAEoCFIHb25PbmVvZjpDCghvbl9yYW5nZRImLmdvb2dsZS5w"
        + "cm90b2J1Zi5FeHRlbnNpb25SYW5nZU9wdGlvbnMY0YYDIAEoBlIHb25SYW5nZTo3Cgdvbl9lbnVtEhwuZ29vZ2xlLnByb3RvYnVmLkVudW1P"
        + "cHRpb25zGNGGAyABKAJSBm9uRW51bTpLCghvbl92YWx1ZRIhLmdvb2dsZS5wcm90b2J1Zi5FbnVtVmFsdWVPcHRpb25zGNGGAyABKA4yCy5h"
        + "Y21lLkxldmVsUgdvblZhbHVlOkAKCm9uX3NlcnZpY2USHy5nb29nbGUucHJvdG9idWYuU2VydmljZU9wdGlvbnMY0YYDIAEoBFIJb25TZXJ2"
        + "aWNlOj0KCW9uX21ldGhvZBIeLmdvb2dsZS5wcm90b2J1Zi5NZXRob2RPcHRpb25zGNGGAyABKAlSCG9uTWV0aG9kOiEKBXBhZ2VyEgsuYWNt"
        + "ZS5Pd25lchhkIAEoCVIFcGFnZXJCIgoIY29tLmFjbWVIAoq1GBIKB2JpbGxpbmcQAaIGBDI0Lzc=";

    private const string Edition = """
        edition = "2024";
        package acme;
        import option "google/protobuf/cpp_features.proto";
        option features.message_encoding = DELIMITED;
        option features.(pb.cpp).string_type = CORD;
        export message Parcel {
          string id = 1 [features.field_presence = IMPLICIT];
          Size size = 2;
          Size box = 3 [features.message_encoding = LENGTH_PREFIXED];
          repeated int32 codes = 4 [features.repeated_field_encoding = EXPANDED];
          int32 kg = 5 [features.field_presence = LEGACY_REQUIRED, default = 0x10];
          bytes key = 6 [default = "a\xff\"\n"];
          double most = 7 [default = -inf];
          reserved foo, bar;
          reserved 100 to max;
        }
        local message Size { int32 cm = 1; }
        local enum Kind { option features.enum_type = CLOSED; KIND_ONE = 1; }
        """;

    private const string EditionDescriptor =
        "CgdkZWZhdWx0EgRhY21lIukBCgZQYXJjZWwSFQoCaWQYASABKAlCBaoBAggCUgJpZBIeCgRzaXplGAIgASgLMgouYWNtZS5TaXplUgRzaXpl"
        + "EiMKA2JveBgDIAEoCzIKLmFjbWUuU2l6ZUIFqgECKAFSA2JveBIbCgVjb2RlcxgEIAMoBUIFqgECGAJSBWNvZGVzEhkKAmtnGAUgASgFOgIx"
        + "NkIFqgECCANSAmtnEhsKA2tleRgGIAEoDDoJYVwzNzdcIlxuUgNrZXkSGAoEbW9zdBgHIAEoAToELWluZlIEbW9zdEoICGQQgICAgAJSA2Zv"
        + "b1IDYmFyWAIiGAoEU2l6ZRIOCgJjbRgBIAEoBVICY21YASocCgRLaW5kEgwKCEtJTkRfT05FEAEaBDoCEAIwAUIKkgMHKALCPgIQAmIIZWRp"
        + "dGlvbnNw6Qd6Imdvb2dsZS9wcm90b2J1Zi9jcHBfZmVhdHVyZXMucHJvdG8=";

    private static ReadSchema Read(string text, bool normalize = false, params (string Name, string Text)[] references) =>
        new ProtobufLanguage().Read(text, [.. references.Select(one => new ResolvedReference(one.Name,
            new StoredSchema(one.Name, 1, 1, default, "PROTOBUF", one.Text, [], Deleted: false, 0)))],
            new ParseOptions(IsNew: true, normalize));

    private static string Serialized(ReadSchema schema) => new ProtobufLanguage().Print(schema.Model, "serialized")!;

    [Theory]
    [InlineData(Kinds, KindsDescriptor)]
    [InlineData(Edition, EditionDescriptor)]
    public void The_descriptor_of_a_text_is_the_one_that_protoc_makes(string text, string descriptor) =>
        Assert.Equal(descriptor, Serialized(Read(text)));

    [Theory]
    [InlineData(KindsDescriptor)]
    [InlineData(EditionDescriptor)]
    public void A_descriptor_that_was_registered_comes_back_unchanged(string descriptor)
    {
        var text = Read(descriptor).Text;

        Assert.Contains("message", text, StringComparison.Ordinal);
        Assert.Equal(descriptor, Serialized(Read(text)));
    }

    [Fact]
    public void Tags_of_fields_are_in_the_text_and_in_the_descriptor()
    {
        const string text = """
            syntax = "proto3"; package acme; import "confluent/meta.proto";
            message Payment { string id = 1; string iban = 2 [(confluent.field_meta) = { tags: "PII" }]; }
            """;
        const string descriptor = "CgdkZWZhdWx0EgRhY21lGhRjb25mbHVlbnQvbWV0YS5wcm90byI3CgdQYXltZW50Eg4KAmlkGAEgASgJUgJpZBIcCgRpYm"
            + "FuGAIgASgJQgiCRAUaA1BJSVIEaWJhbmIGcHJvdG8z";

        Assert.Equal(descriptor, Serialized(Read(text)));
        Assert.Contains("iban = 2 [(confluent.field_meta) = { tags: \"PII\" }];", Read(descriptor).Text, StringComparison.Ordinal);
        Assert.Equal(Read(text, normalize: true).Text, Read(descriptor, normalize: true).Text);
    }

    [Theory]
    [InlineData("[(confluent.field_meta).tags = \"A\", (confluent.field_meta).tags = \"B\"]")]
    [InlineData("[(confluent.field_meta) = { tags: [\"A\", \"B\"] }]")]
    [InlineData("[(.confluent.field_meta) = { tags: \"A\" tags: 'B' }]")]
    public void Options_that_mean_the_same_have_the_same_normal_form(string options)
    {
        var text = $"syntax = \"proto3\"; import \"confluent/meta.proto\"; message M {{ string a = 1 {options}; }}";

        var normal = Read(text, normalize: true);

        Assert.Contains("a = 1 [(confluent.field_meta) = { tags: [\"A\", \"B\"] }];", normal.Text, StringComparison.Ordinal);
        Assert.Equal(normal.Text, Read(Serialized(Read(text)), normalize: true).Text);
    }

    [Fact]
    public void Options_that_a_reference_defines_are_read_with_it()
    {
        const string note = "syntax = \"proto3\"; package notes; import \"google/protobuf/descriptor.proto\"; "
            + "extend google.protobuf.FieldOptions { string note = 50000; }";
        const string text = "syntax = \"proto3\"; import \"note.proto\"; message M { string a = 1 [(notes.note) = \"secret\"]; }";

        var serialized = Serialized(Read(text, references: ("note.proto", note)));

        Assert.Contains("a = 1 [(notes.note) = \"secret\"]", Read(serialized, references: ("note.proto", note)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void What_no_text_can_say_is_kept_as_the_descriptor_that_it_was()
    {
        // message M { string a = 1; }, with the option 50000 = "secret" that no import defines.
        var to = new WireWriter();
        to.Text(1, "m.proto");
        to.Message(4, message =>
        {
            message.Text(1, "M");
            message.Message(2, field =>
            {
                field.Text(1, "a");
                field.Int(3, 1);
                field.Int(4, 1);
                field.Int(5, 9);
                field.Message(8, options => options.Text(50000, "secret"));
            });
        });
        var descriptor = Convert.ToBase64String(to.ToArray());

        var read = Read(descriptor, normalize: true);

        Assert.Equal(descriptor, read.Text);
        Assert.Equal(descriptor, Serialized(Read(read.Text)));
        Assert.True(read.Model.HasTopLevelField("a"));
    }

    [Theory]
    [InlineData("option optimize_for = QUICK;", "the file: option optimize_for: a constant of google.protobuf.FileOptions.OptimizeMode")]
    [InlineData("message M { string a = 1 [deprecated = 5]; }", "field M.a: option deprecated: a value of the type bool")]
    [InlineData("message M { string a = 1 [(confluent.field_meta) = { tag: \"PII\" }]; }", "confluent.Meta has no field tag")]
    [InlineData("message M { string a = 1 [(confluent.field_meta).doc = 1]; }", "a value of the type string")]
    public void An_option_whose_value_does_not_fit_is_refused(string text, string reason)
    {
        var error = Assert.ThrowsAny<SchemaParseException>(() => Read(text));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_option_that_nothing_defines_is_let_pass() =>
        Assert.Contains("(x.y) = 1", Read("message M { option (x.y) = 1; }").Text, StringComparison.Ordinal);
}
