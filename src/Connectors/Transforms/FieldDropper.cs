using Platform.Connect.Mappings;

namespace Platform.Connectors.Transforms;

/// <summary>Removes the fields that a header of the record lists.</summary>
internal sealed class FieldDropper(string headerName, bool dropsFromKey, bool keepsRequired)
{
    private const int MaxProjections = 1000;

    private readonly Dictionary<(Schema Schema, Value Names), Projection> _projections = [];

    public ConnectRecord Apply(ConnectRecord record)
    {
        var names = record.Headers.LastOrDefault(header => header.Name == headerName).Data.Value;
        if (names.Kind != ValueKind.Array)
            return record;
        return record with { Key = dropsFromKey ? Drop(record.Key, names) : record.Key, Value = Drop(record.Value, names) };
    }

    private SchemaAndValue Drop(SchemaAndValue data, Value names)
    {
        if (data.Schema is not { } schema || data.Value.Kind != ValueKind.Struct)
            return data;
        if (!_projections.TryGetValue((schema, names), out var projection))
        {
            if (_projections.Count >= MaxProjections)
                _projections.Clear();
            projection = _projections[(schema, names)] = Projection.Where(schema,
                name => !names.AsArray().Span.Contains((Value)name) || (keepsRequired && !data.Field(name).Schema!.IsOptional));
        }
        return projection.Apply(schema, data.Value.AsStruct(), NullDefaults.Never);
    }
}
