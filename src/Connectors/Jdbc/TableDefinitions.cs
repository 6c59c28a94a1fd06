using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Finds the columns for a record's fields, and creates tables and columns if the configs allow it.</summary>
internal sealed class TableDefinitions(
    SinkSettings settings, DbConnection connection, HashSet<(TableId Table, string Field)> mappedFields, ILogger logger)
{
    private readonly SqlDialect _dialect = settings.Dialect;

    /// <summary>Returns one column for each field. Returns null if a table that would be created later has no row to delete yet.</summary>
    public async Task<List<SqlColumn>?> PrepareAsync(TableId table, List<SinkField> fields, int keyCount, bool mayCreate, CancellationToken cancellation)
    {
        var columns = await _dialect.DescribeAsync(connection, table, cancellation);
        if (columns.Count == 0)
        {
            // This is no error of a single record: errors.tolerance=all would skip the whole topic.
            if (!settings.Creates)
                throw new ConnectException($"The table {table} does not exist. Create it, correct {SinkKeys.TableName.Name}, or set auto.create=true.");
            if (!mayCreate)
                return null;
            var definitions = fields.Select((field, index) => Define(table, field, isKey: index < keyCount, isNewTable: true));
            var key = keyCount == 0 ? "" : $", PRIMARY KEY ({string.Join(", ", fields.Take(keyCount).Select(NameOf))})";
            var create = $"CREATE TABLE {_dialect.Quote(table)} ({string.Join(", ", definitions)}{key}){_dialect.TableOptions}";
            columns = await ChangeAsync(table, create, fields[0], cancellation);
        }
        foreach (var (index, field) in fields.Index())
        {
            if (SqlColumn.Find(columns, field.Name) is not null)
            {
                mappedFields.Add((table, field.Name));
                continue;
            }
            if ((!settings.Evolves || index < keyCount) && mappedFields.Contains((table, field.Name)))
            {
                throw new ConnectException($"The column {field.Name} of {table} was dropped or renamed. Add it again, "
                    + "or map the field with the ReplaceField transformation, before you restart the task.");
            }
            if (!settings.Evolves || index < keyCount)
                throw new DataException($"The table {table} has no column {field.Name}. Add it{(index < keyCount ? "" : ", or set auto.evolve=true")}.");
            var alter = $"ALTER TABLE {_dialect.Quote(table)} ADD COLUMN {Define(table, field, isKey: false, isNewTable: false)}";
            columns = await ChangeAsync(table, alter, field, cancellation);
        }
        return fields.ConvertAll(field => SqlColumn.Find(columns, field.Name)
            ?? throw new DataException($"The database shortened the name of the column {field.Name}. Rename the field with the ReplaceField transformation."));
    }

    private string NameOf(SinkField field) => _dialect.Quote(settings.Fold(field.Name));

    private string Define(TableId table, SinkField field, bool isKey, bool isNewTable)
    {
        if (field.Name.Length == 0 || field.Name.Contains('\0', StringComparison.Ordinal))
            throw new DataException("The record has a field whose name is not valid for a column.");
        if (field.Schema is not { } schema)
            throw new DataException(
                $"The column {table}.{field.Name} cannot be created, because the record has no schema. Create it, or use a converter with schemas.");
        var column = FieldTypes.ColumnFor(field.Name, schema);
        var definition = $"{NameOf(field)} {_dialect.TypeFor(column, isKey)}";
        var hasDefault = !isKey && !schema.Default.IsNull;
        // The existing rows of a table have no value for a new column, unless it has a default.
        if (isKey || (!schema.IsOptional && (isNewTable || hasDefault)))
            definition += " NOT NULL";
        if (!hasDefault)
            return definition;
        var stored = _dialect is SqliteDialect && column.Kind is SqlKind.Date or SqlKind.Time or SqlKind.Timestamp ? new(field.Name, SqlKind.Decimal) : column;
        return $"{definition} DEFAULT ({_dialect.Literal(new ColumnEncoder(settings, schema, stored).Encode(schema.Default)!)})";
    }

    private async Task<List<SqlColumn>> ChangeAsync(TableId table, string statement, SinkField expected, CancellationToken cancellation)
    {
        try
        {
            await connection.ExecuteAsync(statement, cancellation);
            if (logger.IsEnabled(LogLevel.Information))
                logger.LogInformation("Changed the table {Table}: {Statement}", table.Name, statement);
        }
        catch (DbException error) when (!DatabaseErrors.IsTransient(error))
        {
            // Another task may have made the same change.
            if (SqlColumn.Find(await _dialect.DescribeAsync(connection, table, cancellation), expected.Name) is null)
                throw new ConnectException($"The table {table} cannot be created or altered: {error.Message}", error);
        }
        return await _dialect.DescribeAsync(connection, table, cancellation);
    }
}
