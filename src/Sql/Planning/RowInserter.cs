using Platform.Client.Serialization;
using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Expressions;
using Platform.Sql.Formats;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning;

/// <summary>A record to produce. Without a timestamp, it takes the current time.</summary>
internal sealed record InsertedRecord(string Topic, byte[]? Key, byte[]? Value, long? Timestamp);

/// <summary>Builds the records of INSERT VALUES and of /inserts-stream for one stream or table. Its methods throw <see cref="SqlException"/>.</summary>
internal sealed class RowInserter
{
    private readonly SourceDefinition _target;
    private readonly SqlSettings _settings;
    private readonly int _keyCount;
    private readonly ISerde<Value[]?> _keys;
    private readonly ISerde<Value[]?> _values;

    /// <summary>The columns that a row may set: the key columns, the value columns, and ROWTIME.</summary>
    private readonly List<Column> _columns;

    public RowInserter(SourceDefinition target, SqlSettings settings, SchemaRegistryClient? registry)
    {
        if (target.IsReadOnly)
            throw new SqlException($"The {target} is read-only. Create it without SOURCE to insert into it.");
        if (target.Window is not null)
            throw new SqlException($"The keys of the {target} have windows, which an insert cannot set. Insert into the source of its query.");
        _target = target;
        _settings = settings;
        _keyCount = target.KeyColumns.Count;
        _keys = RowFormats.Create(target.KeyFormat, target.KeyColumns, isKey: true, registry);
        _values = RowFormats.Create(target.ValueFormat, target.ValueColumns, isKey: false, registry);
        _columns = [.. target.KeyColumns, .. target.ValueColumns, new(PseudoColumns.RowTime, SqlType.BigInt)];
    }

    public Task<InsertedRecord> RecordOfAsync(InsertValues insert, CancellationToken cancellation)
    {
        var names = insert.Columns.Count > 0 ? insert.Columns : [.. _columns.SkipLast(1).Concat(_target.HeaderColumns).Select(column => column.Name)];
        if (names.Count != insert.Values.Count)
        {
            throw new SqlException(
                $"The statement has {insert.Values.Count} values for the {names.Count} columns {string.Join(", ", names)}. Give one value for each column.",
                insert.Position);
        }

        var compiler = new ExpressionCompiler(
            expression => expression is ColumnReference
                ? throw new SqlException("VALUES cannot refer to columns. Put text in single quotes.", expression.Position)
                : null,
            _settings.ForFunctions());
        var row = new Value[_columns.Count];
        for (var i = 0; i < names.Count; i++)
        {
            var index = IndexOf(names[i], row, insert.Position);
            try
            {
                Set(row, index, compiler.CompileAs(insert.Values[i], _columns[index].Type).Evaluate([]));
            }
            catch (EvaluationException error)
            {
                throw new SqlException($"The value of {Identifiers.Quote(names[i])} is invalid: {error.Message}", insert.Values[i].Position, error);
            }
        }
        return SerializeAsync(row, insert.Position, cancellation);
    }

    /// <summary>A field names a column exactly, in any case, or in backticks.</summary>
    public Task<InsertedRecord> RecordOfAsync(JsonElement json, CancellationToken cancellation)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw new SqlException("A row must be a JSON object with a field for each column.");
        var row = new Value[_columns.Count];
        foreach (var field in json.EnumerateObject())
        {
            var name = field.Name.Trim('`', '"');
            if (!_columns.Exists(column => column.Name == name))
                name = _columns.Find(column => column.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Name ?? name;
            var index = IndexOf(name, row, default);
            try
            {
                Set(row, index, JsonValues.Read(field.Value, _columns[index].Type));
            }
            catch (Exception error) when (error is DataMismatchException or SerializationException)
            {
                throw new SqlException($"The value of {Identifiers.Quote(name)} is invalid: {error.Message}", inner: error);
            }
        }
        return SerializeAsync(row, default, cancellation);
    }

    /// <summary>A column that was not set stays absent, which tells it from one that was set to null.</summary>
    private static void Set(Value[] row, int index, Value value) => row[index] = value.IsNull ? Value.Null : value;

    private int IndexOf(string name, Value[] row, TextPosition position)
    {
        var index = _columns.FindIndex(column => column.Name == name);
        if (index < 0)
        {
            throw new SqlException(
                $"An insert into the {_target} cannot set {Identifiers.Quote(name)}. It can set {string.Join(", ", _columns.Select(column => column.Name))}.",
                position);
        }
        if (row[index].Kind != ValueKind.Absent)
            throw new SqlException($"The column {Identifiers.Quote(name)} is set twice. Remove one.", position);
        return index;
    }

    private async Task<InsertedRecord> SerializeAsync(Value[] row, TextPosition position, CancellationToken cancellation)
    {
        var omitsKeyColumn = row.Take(_keyCount).Any(column => column.Kind == ValueKind.Absent);
        for (var i = 0; i < row.Length; i++)
            Set(row, i, row[i]);
        var key = row[.._keyCount];
        var hasKey = key.Any(column => !column.IsNull);
        if (_target.Kind == SourceKind.Table && (omitsKeyColumn || !hasKey))
            throw new SqlException($"A row of the {_target} needs a primary key. Set {ColumnText.Of(_target.KeyColumns)}.", position);
        long? timestamp = row[^1].IsNull ? null : row[^1].AsInt64();
        if (timestamp < 0)
            throw new SqlException("ROWTIME cannot be negative. Give the milliseconds since 1970.", position);
        try
        {
            var keyBytes = hasKey ? await _keys.SerializeAsync(key, new(_target.Topic, IsKey: true), cancellation) : null;
            return new(_target.Topic, keyBytes, await _values.SerializeAsync(row[_keyCount..^1], new(_target.Topic, IsKey: false), cancellation), timestamp);
        }
        catch (SerializationException error)
        {
            throw new SqlException($"The row cannot be written to the topic '{_target.Topic}': {error.Message}", position, error);
        }
    }
}
