namespace Platform.Connectors.S3;

/// <summary>The objects for a range of offsets of one partition. They are uploaded together.</summary>
internal sealed class ObjectBatch(SinkPlan plan, SinkRecord first, long wallclockMs)
{
    private readonly Dictionary<(string Prefix, string Suffix), ObjectGroup> _objects = [];
    private readonly Dictionary<Schema, Func<Value, Value>?> _projections = [];
    private readonly Schema? _keySchema = first.Key.Schema;

    // These come from the first record that has them. A successor repeats an upload without knowing earlier batches.
    private SchemaAndValue? _firstValue;
    private long? _firstRecordMs;

    /// <summary>The object of the previous record, which spares most records the hashing of their name.</summary>
    private ((string Prefix, string Suffix) Name, ObjectGroup? Target) _last;

    public long Start { get; } = first.Offset;

    /// <summary>The offset after the last record.</summary>
    public long End { get; private set; }

    /// <summary>The clock time that the names of all records use.</summary>
    public long WallclockMs => wallclockMs;

    /// <summary>The keys of the objects up to their offsets.</summary>
    public IEnumerable<string> KeyPrefixes => _objects.Keys.Select(name => name.Prefix);

    public int Count { get; private set; }

    public long Size { get; private set; }

    /// <summary>Whether a record can be in the same batch as the first one.</summary>
    public bool Accepts(SinkRecord record)
    {
        if (record.Offset < End)
            return false;
        if (plan.Keys is not null && !record.Key.Value.IsNull && record.Key.Schema != _keySchema)
            return false;
        if (HasOtherSchema(record) && ProjectionOf(record.Value.Schema) is null)
            return false;
        return plan.RecordRotation is not var (timeOf, spanMs) || (timeOf(record) - _firstRecordMs ?? 0) < spanMs;
    }

    /// <exception cref="DataException">The record cannot be written. The batch is unchanged.</exception>
    public void Add(SinkRecord record)
    {
        var name = plan.NameOf(record, wallclockMs);
        var firstRecordMs = _firstRecordMs ?? plan.RecordRotation?.TimeOf(record);
        if (HasOtherSchema(record))
        {
            var projected = ProjectionOf(record.Value.Schema)!(record.Value.Value);
            record = record with { Value = new(_firstValue?.Schema, projected) };
        }
        var known = name == _last.Name ? _last.Target : _objects.GetValueOrDefault(name);
        var target = known ?? new ObjectGroup(plan, name, record);
        var sizeBefore = target.Size;
        target.Add(record);
        if (known is null)
            _objects.Add(name, target);
        if (plan.WritesValueOf(record))
            _firstValue ??= record.Value;
        _firstRecordMs = firstRecordMs;
        _last = (name, target);
        Size += target.Size - sizeBefore;
        Count++;
        End = record.Offset + 1;
    }

    /// <summary>Uploads the objects. After a failure, the next call continues with the object that failed.</summary>
    public async Task UploadAsync(Bucket bucket, ObjectOwner owner, CancellationToken cancellation)
    {
        foreach (var group in _objects.Values)
            await group.UploadAsync(bucket, owner, cancellation);
    }

    private bool HasOtherSchema(SinkRecord record) => plan.Compatibility is not null && _firstValue is { } value
        && record.Value.Schema != value.Schema && plan.WritesValueOf(record);

    private Func<Value, Value>? ProjectionOf(Schema? source)
    {
        if (source is null || _firstValue?.Schema is not { } target || plan.Compatibility is not { } mode)
            return null;
        if (!_projections.TryGetValue(source, out var projection))
            _projections[source] = projection = SchemaProjection.Find(mode, source, target);
        return projection;
    }
}
