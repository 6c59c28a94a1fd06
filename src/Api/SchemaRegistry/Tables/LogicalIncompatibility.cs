using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>The tables that a schema must fit: Flink's, and those of Iceberg's format 2.</summary>
internal enum TableFormat
{
    FLINK, ICEBERG_V2,
}

/// <summary>Something that a table cannot follow.</summary>
/// <param name="Rule">What is against it.</param>
/// <param name="Pointer">Path of the column, empty for the schema as a whole.</param>
/// <param name="Formats">The tables that do not allow it.</param>
/// <param name="Written">What the writer's schema has there, or what is wrong with a schema on its own.</param>
/// <param name="Read">What the reader's schema has there instead.</param>
internal sealed record LogicalIncompatibility(
    LogicalRule Rule, string Pointer, IReadOnlyList<TableFormat> Formats, string Written = "", string Read = "")
    : IIncompatibility
{
    public string ErrorType => Rule.ToString();

    private string Column => Pointer.Length == 0 ? "the record" : $"the column '{Pointer}'";

    public string Fix => Rule switch
    {
        LogicalRule.EMPTY_STRUCT => "Add a field.",
        LogicalRule.FIELD_NAME_CASE_COLLISION => "Rename one of the two fields.",
        LogicalRule.CYCLIC_TYPE => "Refer to the other record by a key, or expand it to a fixed depth.",
        LogicalRule.PRECISION_OUT_OF_RANGE or LogicalRule.SCALE_OUT_OF_RANGE or LogicalRule.LENGTH_OUT_OF_RANGE =>
            "Declare a size within the range.",
        LogicalRule.UNREPRESENTABLE_TYPE => "Use a type that tables support.",
        LogicalRule.REQUIRED_FIELD_ADDED => "Make the field nullable, with null as its default.",
        LogicalRule.FIELD_DELETED => "Keep the field in both schemas.",
        LogicalRule.FIELD_REORDERED => "Keep the order of the fields.",
        LogicalRule.FIELD_RENAMED => $"Keep the field '{Written}' unchanged, and add a new nullable field.",
        LogicalRule.NULLABLE_TO_NON_NULLABLE => "Make it nullable in both schemas.",
        LogicalRule.NON_NULLABLE_DEFAULT_REMOVED => "Keep the default.",
        LogicalRule.ENUM_DELETED => "Keep all symbols.",
        LogicalRule.UNSUPPORTED_TYPE_CHANGE => "Keep the type, or widen it without loss: a larger integer, DOUBLE for FLOAT, "
            + "more digits for a DECIMAL of the same scale.",
        _ => "Keep the type, and add a field of the new type.",
    };

    public string Explain(string reader, string writer)
    {
        var text = ExplainAlone() ?? ExplainChange(reader, writer);
        return char.ToUpperInvariant(text[0]) + text[1..];
    }

    /// <summary>As other reasons, with the tables that do not allow it as the category.</summary>
    public string Describe(string reader, string writer) =>
        $"{{errorType:\"{Rule}\", category:[{string.Join(", ", Formats.Select(one => $"\"{one}\""))}], "
        + $"description:\"{Explain(reader, writer)}\", additionalInfo:\"{Pointer}\"}}";

    private string? ExplainAlone() => Rule switch
    {
        LogicalRule.EMPTY_STRUCT => $"{Column} has no fields, and a table needs one",
        LogicalRule.FIELD_NAME_CASE_COLLISION => $"The fields '{Written}' and '{Read}' of {Column} differ only in case",
        LogicalRule.CYCLIC_TYPE => $"{Column} is recursive, which tables do not support",
        LogicalRule.PRECISION_OUT_OF_RANGE => $"{Column} is {Written}, but a DECIMAL must have 1 to {LogicalValidity.MaxDigits} digits",
        LogicalRule.SCALE_OUT_OF_RANGE => $"{Column} is {Written}, but the scale must be between 0 and the precision",
        LogicalRule.LENGTH_OUT_OF_RANGE => $"{Column} is {Written}, which cannot hold a value",
        LogicalRule.UNREPRESENTABLE_TYPE => $"{Column} cannot be in a table: {Written}",
        _ => null,
    };

    private string ExplainChange(string reader, string writer) => Rule switch
    {
        LogicalRule.REQUIRED_FIELD_ADDED =>
            $"The {reader} schema requires {Column}, for which rows of the {writer} schema have no value",
        LogicalRule.FIELD_DELETED => $"The {reader} schema lacks {Column} of the {writer} schema",
        LogicalRule.FIELD_REORDERED =>
            $"{Column} comes after '{Written}' in the {reader} schema and before it in the {writer} schema",
        LogicalRule.FIELD_RENAMED => $"{Column} of the {reader} schema is called '{Written}' in the {writer} schema",
        LogicalRule.NULLABLE_TO_NON_NULLABLE => $"{Column} may be null in the {writer} schema, but not in the {reader} schema",
        LogicalRule.NON_NULLABLE_DEFAULT_REMOVED =>
            $"{Column} has a default in the {writer} schema and none in the {reader} schema, and rows may lack a value",
        LogicalRule.ENUM_DELETED =>
            $"{Column} of the {reader} schema lacks the symbols '{Written}', which rows of the {writer} schema may hold",
        LogicalRule.MAP_KEY_TYPE_MISMATCH =>
            $"The keys of {Column} are {Written} in the {writer} schema and {Read} in the {reader} schema",
        _ => $"{Column} is {Written} in the {writer} schema and {Read} in the {reader} schema",
    };
}
