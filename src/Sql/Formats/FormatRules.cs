using Platform.Connect;
using Platform.Serialization.Schemas;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>The options and the columns that each format accepts.</summary>
internal static class FormatRules
{
    public static void Check(FormatSpec format, IReadOnlyList<Column> columns, bool isKey)
    {
        var part = isKey ? "KEY" : "VALUE";
        if (!RowFormats.Names.Contains(format.Name))
            throw new SqlException($"The format {format.Name} does not exist. Use one of {string.Join(", ", RowFormats.Names)}.");
        CheckOptions(format, part);
        if (format.Name == "NONE" && !isKey)
            throw new SqlException("Only keys can have the format NONE. Set VALUE_FORMAT to another format, such as JSON.");
        if (format.Name == "NONE" && columns.Count > 0)
            throw new SqlException($"The format NONE cannot hold the key column {Identifiers.Quote(columns[0].Name)}. Set KEY_FORMAT to another format.");
        if (format.Name == "KAFKA" && columns.Count > 1)
        {
            var names = string.Join(", ", columns.Select(column => Identifiers.Quote(column.Name)));
            throw new SqlException($"The format KAFKA holds only one column, but there are {columns.Count}: {names}. Set {part}_FORMAT to JSON or AVRO.");
        }
        foreach (var column in columns)
            CheckColumn(format, column, part);
        if (columns.Count > 0 && format.SchemaId is null && format.Name is "AVRO" or "PROTOBUF" or "PROTOBUF_NOSR")
            CheckSchema(format, columns);
    }

    private static void CheckOptions(FormatSpec format, string part)
    {
        if (format.Delimiter is not null && format.Name != "DELIMITED")
            throw new SqlException($"{part}_DELIMITER applies only to the format DELIMITED, not to {format.Name}. Remove it.");
        if (format.Delimiter is '"' or '\r' or '\n')
            throw new SqlException($"{part}_DELIMITER cannot be a double quote or a line break. Choose another character.");
        if (format.SchemaId is not null && !RowFormats.UsesRegistry(format.Name))
            throw new SqlException($"{part}_SCHEMA_ID applies only to the formats AVRO, JSON_SR and PROTOBUF, not to {format.Name}. Remove it.");
        if (format.FullName is not null && !RowFormats.UsesRegistry(format.Name))
            throw new SqlException($"{part}_SCHEMA_FULL_NAME applies only to the formats AVRO, JSON_SR and PROTOBUF, not to {format.Name}. Remove it.");
        if (format.FullName is not null && string.IsNullOrWhiteSpace(format.FullName))
            throw new SqlException($"{part}_SCHEMA_FULL_NAME is empty. Set it to a name such as 'com.example.Order', or remove it.");
        if (format.Nulls != ProtobufNulls.Default && format.Name is not ("PROTOBUF" or "PROTOBUF_NOSR"))
            throw new SqlException($"{part}_PROTOBUF_NULLABLE_REPRESENTATION applies only to the Protobuf formats, not to {format.Name}. Remove it.");
    }

    private static void CheckColumn(FormatSpec format, Column column, string part)
    {
        var name = Identifiers.Quote(column.Name);
        if (part == "KEY" && column.Type.Contains(type => type.Kind == SqlKind.Map))
            throw new SqlException($"The key column {name} contains a MAP. Equal maps can have different bytes, so a key cannot contain one. Use a STRUCT.");
        var isSupported = format.Name switch
        {
            "KAFKA" => column.Type.Kind is SqlKind.Integer or SqlKind.BigInt or SqlKind.Double or SqlKind.String or SqlKind.Bytes,
            "DELIMITED" => !column.Type.IsNested(),
            _ => true,
        };
        if (!isSupported)
            throw new SqlException($"The format {format.Name} cannot hold the column {name} of type {column.Type}. Set {part}_FORMAT to JSON or AVRO.");
        if (column.Type.Contains(type => type.Kind == SqlKind.Null))
            throw new SqlException($"The type of the column {name} is unknown. Cast NULL to a type, as in CAST(NULL AS STRING).");
        if (column.Type.Contains(type => type.Key is { Kind: not SqlKind.String }))
            throw new SqlException($"The column {name} has the type {column.Type}, but the keys of a MAP in {format.Name} must be strings. Cast the keys.");
    }

    private static void CheckSchema(FormatSpec format, IReadOnlyList<Column> columns)
    {
        var type = new RowShape(format, columns).Type;
        CheckFieldNames(format, type);
        if (format.FullName?.Split('.').All(IsValidName) == false)
            throw new SqlException($"'{format.FullName}' is not a valid schema name in {format.Name}. Use a name such as 'com.example.Order'.");
        try
        {
            MappedSchema.Parse(DerivedSchema.Of(format, type), format);
        }
        catch (Exception error) when (error is DataException or SchemaParseException)
        {
            throw new SqlException($"The format {format.Name} cannot hold these columns. {error.Message}", inner: error);
        }
    }

    private static void CheckFieldNames(FormatSpec format, SqlType type)
    {
        if (type.Item is not null)
            CheckFieldNames(format, type.Item);
        foreach (var field in type.Fields)
        {
            if (!IsValidName(field.Name))
            {
                throw new SqlException($"{Identifiers.Quote(field.Name)} is not a valid field name in {format.Name}. "
                    + "Use only letters, digits and _, and do not start with a digit.");
            }
            CheckFieldNames(format, field.Type);
        }
    }

    private static bool IsValidName(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0]) && name.All(character => char.IsAsciiLetterOrDigit(character) || character == '_');
}
