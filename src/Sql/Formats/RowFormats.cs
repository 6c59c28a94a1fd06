using Platform.Client.Serialization;
using Platform.Serialization.Registry;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

internal static class RowFormats
{
    public static IReadOnlyList<string> Names { get; } = ["AVRO", "DELIMITED", "JSON", "JSON_SR", "KAFKA", "NONE", "PROTOBUF", "PROTOBUF_NOSR"];

    public static bool UsesRegistry(string name) => name is "AVRO" or "JSON_SR" or "PROTOBUF";

    /// <summary>Whether WRAP_SINGLE_VALUE may be true.</summary>
    public static bool SupportsWrapping(string name) => name is not ("DELIMITED" or "KAFKA" or "NONE");

    /// <summary>Whether WRAP_SINGLE_VALUE may be false.</summary>
    public static bool SupportsUnwrapping(string name) => name is not ("PROTOBUF" or "PROTOBUF_NOSR" or "NONE");

    /// <summary>Checks the name, that the options belong to the format, and that the format can hold the columns.</summary>
    public static void Validate(FormatSpec format, IReadOnlyList<Column> columns, bool isKey) => throw new NotImplementedException();

    public static ISerde<Value[]?> Create(FormatSpec format, IReadOnlyList<Column> columns, bool isKey, SchemaRegistryClient? registry) =>
        throw new NotImplementedException();

    /// <summary>
    /// Derives columns from the schema with the format's id, or else from the latest schema of the topic. Returns null if the topic has no schema.
    /// Unless the format is wrapped, the result is one column named ROWKEY or ROWVAL.
    /// </summary>
    public static Task<IReadOnlyList<Column>?> InferColumnsAsync(
        FormatSpec format, string topic, bool isKey, SchemaRegistryClient registry, CancellationToken cancellation) => throw new NotImplementedException();

    public static SchemaDraft? SchemaOf(FormatSpec format, IReadOnlyList<Column> columns, bool isKey) => throw new NotImplementedException();
}
