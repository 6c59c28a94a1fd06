using Platform.Sql.Catalog;
using Platform.Sql.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Statements;

/// <summary>Chooses the formats of a new stream or table from its WITH clause, the source of its query, and the settings.</summary>
internal sealed class FormatPlanner(WithClause with, SqlSettings settings)
{
    public bool NamesKeyFormat => with["KEY_FORMAT"] is not null || with["FORMAT"] is not null;

    public FormatSpec Key(FormatSpec? inherited)
    {
        var format = Read("KEY", inherited ?? new(settings[SqlSettings.DefaultKeyFormat]));
        return format with { IsWrapped = !RowFormats.SupportsUnwrapping(format.Name) };
    }

    /// <summary>The format before its columns are known. <see cref="Wrap"/> completes it.</summary>
    public FormatSpec Value(FormatSpec? inherited)
    {
        var format = Read("VALUE", inherited ?? new(settings[SqlSettings.DefaultValueFormat]));
        if (format.Name.Length == 0)
            throw new SqlException($"The statement names no value format. Add VALUE_FORMAT to WITH, or set '{SqlSettings.DefaultValueFormat.Name}'.");
        if (with["VALUE_AVRO_SCHEMA_FULL_NAME"] is { } avroName)
        {
            if (format.FullName is not null)
                throw new SqlException("VALUE_AVRO_SCHEMA_FULL_NAME and VALUE_SCHEMA_FULL_NAME mean the same. Remove one.");
            format = format with { FullName = avroName.Trim() };
        }

        if (with.Choice("WRAP_SINGLE_VALUE", "true", "false") is not { } choice)
            return format;
        var isWrapped = choice == "true";
        if (isWrapped ? !RowFormats.SupportsWrapping(format.Name) : !RowFormats.SupportsUnwrapping(format.Name))
            throw new SqlException($"The format {format.Name} does not support WRAP_SINGLE_VALUE={choice}. Remove it.", with.PositionOf("WRAP_SINGLE_VALUE"));
        return format with { IsWrapped = isWrapped };
    }

    public FormatSpec Wrap(FormatSpec format, int valueColumns)
    {
        if (with["WRAP_SINGLE_VALUE"] is null)
            return format with { IsWrapped = valueColumns != 1 || settings.IsEnabled(SqlSettings.WrapSingleValues) };
        if (valueColumns != 1)
            throw new SqlException("WRAP_SINGLE_VALUE applies only to a value with exactly one column. Remove it.", with.PositionOf("WRAP_SINGLE_VALUE"));
        return format;
    }

    private FormatSpec Read(string part, FormatSpec fallback)
    {
        if (with["FORMAT"] is not null && with[$"{part}_FORMAT"] is not null)
            throw new SqlException($"FORMAT sets both formats, so it cannot be combined with {part}_FORMAT. Remove one.", with.PositionOf("FORMAT"));
        var name = with.Choice($"{part}_FORMAT", RowFormats.Names) ?? with.Choice("FORMAT", RowFormats.Names) ?? fallback.Name;

        // A schema id or name belongs to one topic, so a sink does not inherit them.
        var inherited = name == fallback.Name ? fallback : new(name);
        var nulls = with.Choice($"{part}_PROTOBUF_NULLABLE_REPRESENTATION", "OPTIONAL", "WRAPPER");
        var format = new FormatSpec(name)
        {
            Delimiter = Delimiter($"{part}_DELIMITER") ?? inherited.Delimiter,
            Nulls = nulls is null ? inherited.Nulls : Enum.Parse<ProtobufNulls>(nulls, ignoreCase: true),
            SchemaId = (int?)with.Number($"{part}_SCHEMA_ID", 0, int.MaxValue),
            FullName = with[$"{part}_SCHEMA_FULL_NAME"]?.Trim(),
        };
        if (format.SchemaId is not null && !RowFormats.UsesRegistry(name))
        {
            throw new SqlException(
                $"{part}_SCHEMA_ID needs the format AVRO, JSON_SR or PROTOBUF, not {name}. Change the format.", with.PositionOf($"{part}_SCHEMA_ID"));
        }
        return format;
    }

    private char? Delimiter(string name) => with[name] switch
    {
        null => null,
        "SPACE" => ' ',
        "TAB" => '\t',
        [var only] when !char.IsWhiteSpace(only) => only,
        _ => throw with.Invalid(name, "one visible character, SPACE or TAB"),
    };
}
