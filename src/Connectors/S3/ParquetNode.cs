using Parquet.Schema;
using Platform.Connect.Mappings;
using Schema = Platform.Connect.Schema;

namespace Platform.Connectors.S3;

/// <summary>A field of a Parquet schema. It splits nested values into the columns of its leaves.</summary>
internal sealed class ParquetNode
{
    private readonly Schema _schema;
    private readonly ValueKind _kind;
    private readonly bool _isOptional;
    private readonly ParquetNode[] _children;

    public ParquetNode(string name, Schema? schema, bool isMapKey = false)
    {
        _schema = schema ?? throw new DataException("An array or map has no schema for its members, which Parquet requires.");
        _kind = SchemaRules.KindOf(schema);
        _isOptional = schema.IsOptional && !isMapKey;
        if (isMapKey && _kind is ValueKind.Struct or ValueKind.Array or ValueKind.Map)
            throw new DataException("ParquetFormat requires the keys of a map to have a primitive type.");
        if (_kind == ValueKind.Struct && schema.Fields.Count == 0)
            throw new DataException($"Parquet cannot hold the struct '{name}', which has no fields. Remove it with ReplaceField.");
        _children = _kind switch
        {
            ValueKind.Struct => [.. schema.Fields.Select(member => new ParquetNode(member.Name, member.Schema))],
            ValueKind.Array => [new(ListField.ElementName, schema.ValueSchema)],
            ValueKind.Map => [new("key", schema.KeySchema, isMapKey: true), new("value", schema.ValueSchema)],
            _ => [],
        };
        Columns = _children.Length == 0 ? [ParquetColumn.For(name, schema, _isOptional)] : [.. _children.SelectMany(child => child.Columns)];
        Field = _kind switch
        {
            ValueKind.Struct => new StructField(name, [.. _children.Select(child => child.Field)]),
            ValueKind.Array => new ListField(name, _children[0].Field),
            ValueKind.Map => new MapField(name, _children[0].Field, _children[1].Field),
            _ => Columns[0].Field,
        };
    }

    public Parquet.Schema.Field Field { get; }

    public ParquetColumn[] Columns { get; }

    /// <summary>Adds a value. Parquet.Net declares every struct, list and map as optional, so each of them is one definition level.</summary>
    /// <param name="value">The value.</param>
    /// <param name="definition">The number of optional and repeated ancestors.</param>
    /// <param name="repetition">The level of the list in which the value starts a new item; 0 at the start of a row.</param>
    /// <param name="depth">The number of repeated ancestors.</param>
    public void Add(Value value, int definition, int repetition, int depth)
    {
        if (value.IsNull && _isOptional)
        {
            AddNulls(definition, repetition);
        }
        else if (value.Kind != _kind)
        {
            throw SchemaRules.Mismatch(_schema, value, Field.Name);
        }
        else if (_children.Length == 0)
        {
            Columns[0].Add(value, _isOptional ? definition + 1 : definition, repetition);
        }
        else if (_kind == ValueKind.Struct)
        {
            for (var index = 0; index < _children.Length; index++)
                _children[index].Add(value.AsStruct()[index], definition + 1, repetition, depth);
        }
        else
        {
            AddItems(value, definition + 1, repetition, depth + 1);
        }
    }

    private void AddItems(Value value, int definition, int repetition, int depth)
    {
        var count = _kind == ValueKind.Array ? value.AsArray().Length : value.AsMap().Length;
        if (count == 0)
            AddNulls(definition, repetition);
        for (var index = 0; index < count; index++)
        {
            var level = index == 0 ? repetition : depth;
            if (_kind == ValueKind.Array)
            {
                _children[0].Add(value.AsArray().Span[index], definition + 1, level, depth);
                continue;
            }
            var entry = value.AsMap().Span[index];
            _children[0].Add(entry.Key, definition + 1, level, depth);
            _children[1].Add(entry.Value, definition + 1, level, depth);
        }
    }

    private void AddNulls(int definition, int repetition)
    {
        foreach (var column in Columns)
            column.Add(Value.Null, definition, repetition);
    }
}
