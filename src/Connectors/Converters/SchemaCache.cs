namespace Platform.Connectors.Converters;

/// <summary>Keeps what a plugin derives from a schema. Consecutive records usually share one schema instance, which costs no lookup.</summary>
internal sealed class SchemaCache<T>(Func<Schema, T> create, int capacity = SchemaCache<T>.DefaultCapacity)
{
    public const int DefaultCapacity = 1000;

    private readonly Dictionary<Schema, T> _entries = [];
    private Schema? _lastSchema;
    private T? _last;

    public T this[Schema schema]
    {
        get
        {
            if (ReferenceEquals(schema, _lastSchema))
                return _last!;
            if (!_entries.TryGetValue(schema, out var entry))
            {
                if (_entries.Count >= capacity)
                    _entries.Clear();
                entry = _entries[schema] = create(schema);
            }
            _lastSchema = schema;
            return _last = entry;
        }
    }
}
