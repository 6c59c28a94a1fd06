using Platform.Connect.Java;

namespace Platform.Connect.Mappings;

/// <summary>Converts the values of a Connect schema to those of a codec's type. Fields are matched by name, once.
/// With <see cref="DataType.Any"/>, the result is the data of JsonSchemaConverter.</summary>
internal sealed class ValueExporter
{
    private readonly Schema _schema;
    private readonly DataType _type;
    private readonly MappingOptions _options;
    private readonly string? _field;
    private readonly ValueKind _kind;
    private readonly bool _isUnion;
    private readonly bool _isOneof;
    private readonly ValueExporter? _keys;
    private readonly ValueExporter? _items;
    private readonly ValueExporter[] _members = [];

    /// <summary>The index of each field in the target struct, or -1.</summary>
    private readonly int[] _slots = [];

    /// <summary>Whether null will be read as zero, because the Protobuf field cannot be unset.</summary>
    private bool _warnsOfNull;

    public ValueExporter(Schema schema, DataType type, MappingOptions options, string? field = null)
    {
        _schema = schema;
        _type = type.WithoutNull;
        _options = options;
        _field = field;
        _kind = SchemaRules.KindOf(schema);
        _isUnion = ConfluentNames.IsUnion(schema) && _type.Kind != DataKind.Struct;
        _isOneof = ConfluentNames.IsProtobufOneof(schema);
        var entry = _type is { Kind: DataKind.Array, Items.Fields: [_, _] } && _kind == ValueKind.Map ? _type.Items.Fields : null;
        _keys = schema.KeySchema is { } keys ? new(keys, entry?[0].Type ?? _type.Keys, options, field) : null;
        _items = schema.ValueSchema is { } items ? new(items, entry?[1].Type ?? _type.Items, options, field) : null;
        if (_kind != ValueKind.Struct)
            return;
        _slots = [.. schema.Fields.Select(member => _type.Kind == DataKind.Struct ? _type.IndexOf(options.NameOf(member.Name)) : -1)];
        _members = [.. schema.Fields.Select(CreateMember)];
    }

    public Value Export(Value value)
    {
        if (value.Kind != _kind)
            value = _options.Defaults.Apply(_schema, value, _field);
        if (value.IsNull && _schema.IsOptional)
            return Null();
        if (value.Kind != _kind)
            throw SchemaRules.Mismatch(_schema, value, _field);
        return _kind switch
        {
            ValueKind.Struct => ExportStruct(value.AsStruct()),
            ValueKind.Array when _items is not null => Value.FromArray(Array.ConvertAll(value.AsArray().ToArray(), _items.Export)),
            ValueKind.Map when _keys is not null && _items is not null => ExportMap(value.AsMap().ToArray()),
            ValueKind.Decimal or ValueKind.Date or ValueKind.Time or ValueKind.Timestamp => ExportLogical(value),
            ValueKind.Integer when _type.Kind == DataKind.UInt64 => Value.FromUInt64(unchecked((ulong)value.AsInt64())),
            ValueKind.Integer when _type.IsCounted => FromCount(_type, value.AsInt64()),
            _ => value,
        };
    }

    /// <summary>Converts a count of days or units to the date or time that an Avro logical type stands for.</summary>
    public static Value FromCount(DataType type, long count) => type.Kind switch
    {
        DataKind.Date => JavaDate.FromNumber(LogicalKind.Date, count),
        DataKind.Time => Value.FromUnits(ValueKind.Time, count, type.Unit),
        _ => Value.FromUnits(type.Kind == DataKind.Timestamp ? ValueKind.Timestamp : ValueKind.LocalTimestamp, count, type.Unit),
    };

    private ValueExporter CreateMember(SchemaField member, int index)
    {
        if (_isUnion)
            return new(member.Schema, _type.Branches.Where(branch => branch.Kind != DataKind.Null).ElementAtOrDefault(index) ?? _type, _options, _field);
        if (_slots[index] < 0)
            return new(member.Schema, ConfluentNames.IsProtobufOneof(member.Schema) ? _type : DataType.Any, _options, member.Name);
        var target = _type.Fields[_slots[index]];
        return new(member.Schema, target.Type, _options, member.Name)
        {
            _warnsOfNull = target is { IsUnsetByNull: true, Default.IsNull: false, Type.Kind: not (DataKind.Array or DataKind.Map) },
        };
    }

    private Value Null()
    {
        if (_warnsOfNull)
            _options.Logger.LogWarning("Consumers will read null in the field {Field} as zero or empty. Set optional.for.nullables=true to keep null.", _field);
        _warnsOfNull = false;
        return Value.Null;
    }

    private Value ExportLogical(Value value) => _type.Kind switch
    {
        DataKind.Struct => ProtobufLogicalTypes.Export(_type, value),
        DataKind.Any or DataKind.Int32 or DataKind.Int64 when _kind != ValueKind.Decimal => JavaDate.ToNumber(value),
        DataKind.Any when _options.HasNumericDecimals => value,
        DataKind.Any or DataKind.Bytes when _kind == ValueKind.Decimal =>
            DecimalBytes.Write(_schema.DataType, ScalarConversion.Convert(_schema.DataType, value).AsDecimal()),
        _ => value,
    };

    private Value ExportMap(KeyValuePair<Value, Value>[] entries)
    {
        var exported = Array.ConvertAll(entries, entry => KeyValuePair.Create(_keys!.Export(entry.Key), _items!.Export(entry.Value)));
        if (_type.Kind == DataKind.Map || (_type.Kind != DataKind.Array && _schema.KeySchema is { Type: SchemaType.String, IsOptional: false }))
            return Value.FromMap(exported);
        return Value.FromArray(Array.ConvertAll(exported, entry => Value.FromMap(new("key", entry.Key), new("value", entry.Value))));
    }

    private Value ExportStruct(StructValue value)
    {
        if (_isUnion)
        {
            var index = Array.FindIndex(value.Slots, member => !member.IsNull);
            if (index < 0)
                return Value.Null;
            var branch = Array.IndexOf(_type.BranchArray, _members[index]._type);
            return _members[index].Export(value[index]).InBranch(branch);
        }
        if (_type.Kind == DataKind.Struct)
        {
            var slots = new Value[_type.FieldArray.Length];
            Fill(slots, value);
            return new StructValue(_type, slots);
        }
        // Protobuf's wrappers are scalars to the codec.
        if (_type.Kind is not (DataKind.Any or DataKind.Map or DataKind.Union) && _members is [var only])
            return only.Export(value[0]);
        if (_type.Kind == DataKind.Duration)
            return ProtobufLogicalTypes.ExportDuration(value);
        return Value.FromMap([.. _members.Select((member, index) => new KeyValuePair<Value, Value>(member._field, member.Export(value[index])))]);
    }

    private void Fill(Value[] slots, StructValue value)
    {
        for (var index = 0; index < _members.Length; index++)
        {
            if (_slots[index] >= 0)
                slots[_slots[index]] = _members[index].Export(value[index]);
            else if (value[index].IsNull)
                continue;
            else if (_members[index]._isOneof)
                _members[index].Fill(slots, value[index].AsStruct());
            else
                throw new DataException($"The registered schema {_type} has no field '{_members[index]._field}'. Add it, or remove it with ReplaceField.");
        }
    }
}
