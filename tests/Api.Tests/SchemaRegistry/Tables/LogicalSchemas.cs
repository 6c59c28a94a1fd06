using Platform.Api.SchemaRegistry.Tables;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;

namespace Platform.Api.Tests.SchemaRegistry.Tables;

/// <summary>Reads schemas of the three languages from what differs between tests, and writes types and problems as one line.</summary>
internal static class LogicalSchemas
{
    public static ISchemaModel Read(string language, string text)
    {
        ISchemaLanguage reader = language switch
        {
            SchemaTypes.Avro => new AvroLanguage(),
            SchemaTypes.Json => new JsonSchemaLanguage(),
            _ => new ProtobufLanguage(),
        };
        return reader.Read(text, [], new ParseOptions(IsNew: true, Normalize: false)).Model;
    }

    /// <summary>A record with these fields, as each language writes them.</summary>
    public static string Record(string language, string fields) => language switch
    {
        SchemaTypes.Avro => $$"""{"type":"record","name":"R","fields":[{{fields}}]}""",
        SchemaTypes.Json => $$"""{"type":"object",{{fields}}}""",
        _ => $$"""syntax = "proto3"; message R { {{fields}} }""",
    };

    /// <summary>What is wrong with a record of these fields on its own.</summary>
    public static IEnumerable<string> Invalid(string language, string fields) =>
        LogicalSchema.Of(Read(language, Record(language, fields))).Problems.Select(Line);

    /// <summary>What keeps tables from going on when the fields of a record change.</summary>
    public static IEnumerable<string> Changed(string language, string before, string after) =>
        Compared(language, Record(language, before), Record(language, after));

    public static IEnumerable<string> Compared(string language, string before, string after) =>
        LogicalSchema.Of(Read(language, after)).ProblemsReading(LogicalSchema.Of(Read(language, before))).Select(Line);

    /// <summary>The type of a schema in SQL.</summary>
    public static string Type(string language, string schema) => Text(Read(language, schema).ToLogicalType());

    private static string Line(LogicalIncompatibility one) => $"{one.Rule} {one.Pointer} {string.Join('+', one.Formats)}";

    private static string Text(LogicalType type) => type.Kind switch
    {
        LogicalKind.STRUCT or LogicalKind.UNION => $"{type}<{string.Join(", ", type.Fields.Select(Text))}>",
        LogicalKind.ARRAY => $"ARRAY<{Text(type.Values!.Value)}>",
        LogicalKind.MAP => $"MAP<{Text(type.Keys!.Value)}, {Text(type.Values!.Value)}>",
        LogicalKind.MULTISET => $"MULTISET<{Text(type.Keys!.Value)}>",
        LogicalKind.ENUM => $"ENUM<{string.Join(", ", type.Symbols)}>",
        _ => type.ToString(),
    };

    private static string Text(LogicalField field) => $"{field.Name} {Text(new NullableType(field.Type, field.IsNullable))}"
        + (field.Default == FieldDefault.None ? "" : $" DEFAULT {field.Default}");

    private static string Text(NullableType type) => type.IsNullable ? Text(type.Type) : $"{Text(type.Type)} NOT NULL";
}
