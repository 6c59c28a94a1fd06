using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

internal enum FieldOrigin { Key, Value, Topic, Partition, Offset }

/// <summary>A field that the sink writes.</summary>
/// <param name="Name">The name of its column.</param>
/// <param name="Schema">Null for schemaless data.</param>
/// <param name="Origin">The part of the record that has the field.</param>
/// <param name="Index">The place of the field in that part's layout.</param>
internal sealed record SinkField(string Name, Schema? Schema, FieldOrigin Origin, int Index = 0)
{
    /// <summary>Null for a field with a schema.</summary>
    public SchemalessField? Schemaless { get; init; }
}

/// <summary>Turns records with one layout into rows of one table.</summary>
internal sealed class RowPlan
{
    private readonly RowShape _shape;
    private readonly (SinkField Field, ColumnEncoder Encoder, Value Placeholder)[] _fields;
    private readonly Dictionary<string, RowShape> _partialShapes = [];

    public RowPlan(SinkSettings settings, RowShape shape, IEnumerable<SinkField> fields)
    {
        _shape = shape;
        _fields = [.. fields.Zip(shape.Columns, (field, column) =>
            (field, new ColumnEncoder(settings, field.Schema, column),
                UnavailableValue.For(field.Schema ?? AssumedSchemaOf(column), settings.Placeholder)))];
    }

    /// <summary>Creates the row for a record. A column whose value is the placeholder of an unchanged TOAST value is left out.</summary>
    /// <param name="record">The record.</param>
    /// <param name="value">Its value, or the row of its change event.</param>
    /// <param name="isNewRow">Whether the record is known to create its row, which then has no value to keep.</param>
    /// <param name="isChangeEvent">Whether the record is a change event, with or without Debezium's envelope.</param>
    public (RowShape Shape, object?[] Values) CreateRow(
        SinkRecord record, Value value, bool isNewRow, bool isChangeEvent)
    {
        var values = new object?[_fields.Length];
        List<int>? unavailable = null;
        for (var index = 0; index < values.Length; index++)
        {
            var (field, encoder, placeholder) = _fields[index];
            var data = field.Origin switch
            {
                FieldOrigin.Value => RecordLayout.FieldOf(value, field.Index),
                FieldOrigin.Key => RecordLayout.FieldOf(record.Key.Value, field.Index),
                FieldOrigin.Topic => record.Origin.Topic,
                FieldOrigin.Partition => record.Origin.Partition,
                _ => (Value)record.Offset,
            };
            if (field.Schemaless is { } schemaless)
                data = schemaless.Interpret(data, _shape.Columns[index], isChangeEvent ? record : null);
            if (index < _shape.KeyCount && data.IsNull)
                throw new DataException($"The record has no value for the primary key column {field.Name}.");
            if (_shape.Kind != WriteKind.Insert && index >= _shape.KeyCount && !data.IsNull && data == placeholder)
                (unavailable ??= []).Add(index);
            else
                values[index] = encoder.Encode(data);
        }
        if (unavailable is null)
            return (_shape, values);
        if (isNewRow)
        {
            throw new DataException($"The source changed a row's key, and its log omits the large value of {_fields[unavailable[0]].Field.Name}. "
                + "Set REPLICA IDENTITY FULL on the source table, and write the row again.");
        }
        return (ShapeWithout(unavailable), [.. values.Where((_, index) => !unavailable.Contains(index))]);
    }

    // The placeholder has the form of the source's column, which is assumed to be that of the target.
    private static Schema AssumedSchemaOf(SqlColumn column) => column switch
    {
        { Item: { } item } => Schema.Array(item.IsInteger ? Schema.Int64 : AssumedSchemaOf(item)),
        { Kind: SqlKind.Bytes } => Schema.Bytes,
        _ => Schema.String,
    };

    private RowShape ShapeWithout(List<int> omitted)
    {
        var name = string.Join(',', omitted);
        if (_partialShapes.TryGetValue(name, out var shape))
            return shape;
        // An upsert checks NOT NULL before it finds the existing row.
        var kind = omitted.TrueForAll(index => _shape.Columns[index] is { IsNullable: true } or { HasDefault: true }) ? _shape.Kind : WriteKind.Update;
        return _partialShapes[name] = new RowShape(_shape.Table, kind, [.. _shape.Columns.Where((_, index) => !omitted.Contains(index))], _shape.KeyCount);
    }
}
