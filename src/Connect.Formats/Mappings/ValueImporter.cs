using Platform.Connect.Java;
using Platform.Serialization.Text;

namespace Platform.Connect.Mappings;

/// <summary>Converts the values that a codec reads to those of the Connect schema that was derived from its schema.</summary>
internal sealed class ValueImporter
{
    private readonly Schema _schema;
    private readonly DataType _type;
    private readonly MappingOptions _options;
    private readonly string? _field;
    private readonly ValueKind _kind;
    private readonly bool _isUnion;
    private readonly bool _isOneof;
    private readonly bool _isJsonText;
    private readonly ValueImporter? _keys;
    private readonly ValueImporter? _items;
    private readonly ValueImporter[] _members;

    /// <summary>The index of each field in the codec's struct, or of its branch in the codec's union; -1 if there is none.</summary>
    private readonly int[] _sources;

    private bool _hasWarned;

    public ValueImporter(Schema schema, DataType type, MappingOptions options, string? field = null)
    {
        _schema = schema;
        _type = type.WithoutNull;
        _options = options;
        _field = field;
        _kind = SchemaRules.KindOf(schema);
        _isUnion = ConfluentNames.IsUnion(schema);
        _isOneof = ConfluentNames.IsProtobufOneof(schema) && _type.Fields.Any(member => member.Oneof is not null);
        _isJsonText = UntypedJson.Describes(schema) && _type.Kind != DataKind.String;
        var entry = _type is { Kind: DataKind.Array, Items.Fields: [_, _] } && _kind == ValueKind.Map ? _type.Items.Fields : null;
        _keys = schema.KeySchema is { } keys ? new(keys, entry?[0].Type ?? _type.Keys, options, field) : null;
        _items = schema.ValueSchema is { } items ? new(items, entry?[1].Type ?? _type.Items, options, field) : null;
        int[] branches = [.. _type.Branches.Index().Where(branch => branch.Item.Kind != DataKind.Null).Select(branch => branch.Index)];
        _sources = [.. schema.Fields.Select((member, index) => _type.Kind switch
        {
            DataKind.Struct => _type.IndexOf(member.Name),
            DataKind.Union when index < branches.Length => branches[index],
            _ => -1,
        })];
        _members = [.. schema.Fields.Select((member, index) => new ValueImporter(member.Schema, TypeOf(member, _sources[index]), options, member.Name))];
    }

    public Value Import(Value value)
    {
        if (value.IsNull)
            return ImportNull(value);
        if (_isJsonText)
            return UntypedJson.Of(value);
        var imported = (_kind, value.Kind) switch
        {
            (ValueKind.Struct, _) => _isUnion ? ImportUnion(value) : ImportStruct(value),
            (ValueKind.Array, ValueKind.Array) => Value.FromArray(Array.ConvertAll(value.AsArray().ToArray(), _items!.Import)),
            (ValueKind.Map, ValueKind.Map) => ImportMap(value.AsMap().ToArray()),
            (ValueKind.Map, ValueKind.Array) => ImportMap(value.AsArray().ToArray().Select(EntryOf)),
            (ValueKind.Timestamp or ValueKind.Time, _) => WholeMilliseconds(ImportScalar(value)),
            _ => value.Kind == _kind ? value : ImportScalar(value),
        };
        if (imported.Kind != _kind || (_kind == ValueKind.Integer && !SchemaRules.IsInRange(_schema.Type, imported.AsInt64())))
            throw SchemaRules.Mismatch(_schema, value, _field);
        // A decimal with more digits than its schema declares keeps them.
        if (_kind == ValueKind.Decimal)
            ScalarConversion.TryConvert(_schema.DataType, ref imported);
        return imported.InBranch(-1);
    }

    private DataType TypeOf(SchemaField member, int source)
    {
        if (source < 0)
            return ConfluentNames.IsProtobufOneof(member.Schema) ? _type : DataType.Any;
        return _type.Kind == DataKind.Struct ? _type.Fields[source].Type : _type.Branches[source];
    }

    private Value ImportNull(Value value)
    {
        if (value.Kind == ValueKind.Absent && !_schema.Default.IsNull)
            return _schema.Default;
        var result = _options.Defaults.Apply(_schema, Value.Null, _field);
        if (!result.IsNull || _schema.IsOptional)
            return result;
        throw value.Kind == ValueKind.Absent
            ? new DataException($"The record lacks the field '{_field}'. If its JSON schema does not require it, set use.optional.for.nonrequired=true.")
            : SchemaRules.Mismatch(_schema, value, _field);
    }

    /// <summary>Returns the value unchanged if there is no conversion.</summary>
    private Value ImportScalar(Value value) => (_kind, value.Kind) switch
    {
        // Connect has no unsigned type. As in Confluent's converter, a uint64 keeps its bits.
        (ValueKind.Integer, ValueKind.Decimal) when _type.Kind == DataKind.UInt64 => unchecked((long)(ulong)value.AsDecimal().Unscaled),
        (ValueKind.Integer, ValueKind.Decimal) => ScalarConversion.Convert(DataType.Of(DataKind.Int64), value),
        (ValueKind.Integer, ValueKind.Date) => value.AsDays(),
        (ValueKind.Integer, ValueKind.Time or ValueKind.Timestamp or ValueKind.LocalTimestamp) => (long)value.ToUnits(_type.Unit),
        (ValueKind.Float or ValueKind.Double, >= ValueKind.Integer and <= ValueKind.Decimal) => ToFloatingPoint(value.ToString()),
        (ValueKind.String, ValueKind.Integer) when _type.Kind == DataKind.Enum => value.ToString(),
        (ValueKind.Bytes or ValueKind.Decimal, ValueKind.String) when Base64Text.TryDecode(value.AsString(), out var bytes) =>
            _kind == ValueKind.Bytes ? bytes : DecimalBytes.Read(_schema.DataType, bytes),
        (ValueKind.Decimal, ValueKind.Bytes) => DecimalBytes.Read(_schema.DataType, value.AsBytes().Span),
        (ValueKind.Decimal, ValueKind.Integer) => value.AsDecimal(),
        (ValueKind.Date or ValueKind.Time or ValueKind.Timestamp, ValueKind.Integer) => JavaDate.FromNumber(_schema.Logical, value.AsInt64()),
        (ValueKind.Decimal or ValueKind.Date or ValueKind.Time, ValueKind.Struct) => ProtobufLogicalTypes.Import(_kind, value.AsStruct()),
        _ => value,
    };

    private Value ToFloatingPoint(string digits)
    {
        var number = _kind == ValueKind.Float
            ? (Value)float.Parse(digits, CultureInfo.InvariantCulture)
            : (Value)double.Parse(digits, CultureInfo.InvariantCulture);
        return double.IsFinite(number.AsDouble()) ? number : Value.Absent;
    }

    // Most Protobuf timestamps have microseconds or nanoseconds, so an error would make such topics unreadable.
    private Value WholeMilliseconds(Value value)
    {
        if (value.Kind != _kind || value.IsMultipleOf(TimeUnit.Milliseconds))
            return value;
        if (!_hasWarned)
            _options.Logger.LogWarning("Truncated the field {Field} to milliseconds, which is the precision of Connect's {Type}.", _field, _kind);
        _hasWarned = true;
        return Value.FromUnits(_kind, JavaDate.ToMilliseconds(value), TimeUnit.Milliseconds);
    }

    private KeyValuePair<Value, Value> EntryOf(Value entry)
    {
        var members = ValueConversion.ToEntries(_type, entry).ToArray();
        return new(Array.Find(members, member => member.Key == "key").Value, Array.Find(members, member => member.Key == "value").Value);
    }

    private Value ImportMap(IEnumerable<KeyValuePair<Value, Value>> entries) =>
        MapBuilder.Build(entries.Select(entry => KeyValuePair.Create(_keys!.Import(entry.Key), _items!.Import(entry.Value))).ToList());

    private Value ImportStruct(Value value)
    {
        var values = new Value[_members.Length];
        if (value.Kind == ValueKind.Struct)
        {
            var source = value.AsStruct();
            if (_isOneof && !Array.Exists(_sources, source.IsSet))
                return Value.Null;
            for (var index = 0; index < values.Length; index++)
                values[index] = _members[index]._isOneof ? _members[index].ImportStruct(value) : _members[index].Import(source[_sources[index]]);
            return _schema.NewStruct(values);
        }
        if (value.Kind == ValueKind.Map)
        {
            foreach (var (name, member) in value.AsMap().Span)
            {
                if (_schema.IndexOf(name.ToString()) is var index and >= 0)
                    values[index] = member;
            }
        }
        else if (value.Kind == ValueKind.Duration)
            values = ProtobufLogicalTypes.ImportDuration(value.AsDuration());
        else if (_type.Kind != DataKind.Any && values.Length == 1)
            values[0] = value;
        else
            return Value.Absent;
        for (var index = 0; index < values.Length; index++)
            values[index] = _members[index].Import(values[index]);
        return _schema.NewStruct(values);
    }

    private Value ImportUnion(Value value)
    {
        var index = _type.Kind == DataKind.Union ? Array.IndexOf(_sources, value.Branch) : -1;
        if (index < 0 && _members.Length > 0)
            index = _members.Index().MaxBy(member => member.Item.Affinity(value)).Index;
        if (index < 0)
            return Value.Absent;
        var values = new Value[_members.Length];
        Array.Fill(values, Value.Null);
        values[index] = _members[index].Import(value);
        return _schema.NewStruct(values);
    }

    /// <summary>How well this branch of a union fits JSON data, which does not name its branch.</summary>
    private int Affinity(Value value) => (_kind, value.Kind) switch
    {
        (ValueKind.Struct, ValueKind.Map) => 2 + value.AsMap().ToArray().Count(entry => _schema.IndexOf(entry.Key.ToString()) >= 0),
        _ when _kind == value.Kind => 2,
        (ValueKind.Float or ValueKind.Double or ValueKind.Decimal, ValueKind.Integer or ValueKind.Decimal or ValueKind.Double) => 1,
        (ValueKind.Date or ValueKind.Time or ValueKind.Timestamp, ValueKind.Integer) or (ValueKind.Bytes, ValueKind.String) => 1,
        _ => _isJsonText ? 1 : 0,
    };
}
