using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Moves or copies headers to fields of the value.</summary>
[Plugin(ChangeEvents.Package + "HeaderToValue")]
public sealed class HeaderToValue : Transformation
{
    private const string Purpose = "header to value";

    private static readonly ConfigKey<IReadOnlyList<string>> HeaderNames = ConfigKey.List("headers", "The headers to move or copy.", null);

    private static readonly ConfigKey<IReadOnlyList<string>> FieldNames =
        ConfigKey.List("fields", "The field for each header, in the same order. Dots select a nested struct.", null);

    private static readonly ConfigKey<string> Operation = ConfigKey.Choice("operation", "Whether the headers are moved or copied.", null, "move", "copy");

    private readonly Dictionary<(Schema Parent, string Name, Schema Member), Schema> _schemas = [];
    private Dictionary<string, string[]> _paths = [];
    private bool _moves;

    /// <inheritdoc/>
    public override void Configure(PluginContext context)
    {
        var headers = context.Config.Get(HeaderNames);
        var fields = context.Config.Get(FieldNames);
        if (fields.Count != headers.Distinct().Count() || fields.Count != headers.Count)
            throw FieldNames.Invalid(string.Join(',', fields), $"It must have one element for each distinct name in '{HeaderNames.Name}'");
        _paths = headers.Zip(fields).ToDictionary(pair => pair.First, pair => pair.Second.Split('.'));
        _moves = context.Config.Get(Operation) == "move";
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        var value = record.Value;
        if (value.Value.IsNull)
            return record;
        foreach (var (name, path) in _paths)
        {
            if (record.Headers.LastOrDefault(header => header.Name == name) is { Name: not null } found)
                value = Insert(value, path, found.Data);
        }
        return record with { Value = value, Headers = _moves ? [.. record.Headers.Where(header => !_paths.ContainsKey(header.Name))] : record.Headers };
    }

    private SchemaAndValue Insert(SchemaAndValue parent, ReadOnlySpan<string> path, SchemaAndValue data)
    {
        var name = path[0];
        if (parent.Schema is not { } schema)
        {
            var map = Members.RequireMap(parent.Value, Purpose);
            var entry = path.Length == 1 ? data : Insert(new(null, Members.Get(map, name)), path[1..], data);
            return new(null, Value.FromMap(Members.With(map, name, entry.Value)));
        }
        // A null struct, such as 'before' of an insert, gets the field only in its schema.
        var fields = parent.Value.IsNull ? null : Members.RequireStruct(parent.Value, Purpose);
        var member = path.Length == 1 ? data : Insert(parent.Field(name), path[1..], data);
        var updated = WithField(schema, name, member.Schema ?? SchemaAndValue.FromString(null).Schema!);
        if (fields is null)
            return new(updated, Value.Null);
        var values = NullDefaults.Never.Copy(schema, fields, updated.Fields.Count - schema.Fields.Count);
        values[updated.IndexOf(name)] = member.Value;
        return new(updated, updated.NewStruct(values));
    }

    private Schema WithField(Schema parent, string name, Schema member)
    {
        if (_schemas.TryGetValue((parent, name, member), out var known))
            return known;
        if (_schemas.Count >= SchemaCache<Schema>.DefaultCapacity)
            _schemas.Clear();
        var added = new SchemaField(name, member);
        var fields = parent.IndexOf(name) < 0 ? parent.Fields.Append(added) : parent.Fields.Select(field => field.Name == name ? added : field);
        return _schemas[(parent, name, member)] = parent.WithFields(fields) with { IsOptional = parent.IsOptional };
    }
}
