using System.Text;

namespace Platform.Connectors.S3;

/// <summary>The objects for a range of offsets of one partition. They are uploaded together.</summary>
internal sealed class ObjectBatch(SinkPlan plan, SinkRecord first, long wallclockMs)
{
    private const int MaxKeyBytes = 1024;

    /// <summary>An estimate of the memory of an empty writer. It limits the number of open objects.</summary>
    private const int WriterBytes = 4096;

    private readonly Dictionary<(string Prefix, string Suffix), (string Key, IObjectWriter Writer)> _objects = [];
    private readonly Schema? _schema = first.Value.Schema;
    private readonly long _firstRecordMs = plan.RecordRotation?.TimeOf(first) ?? 0;

    /// <summary>The object of the previous record, which spares most records the hashing of their name.</summary>
    private ((string Prefix, string Suffix) Name, (string Key, IObjectWriter Writer) Target) _last;

    public long Start { get; } = first.Offset;

    /// <summary>The offset after the last record.</summary>
    public long End { get; private set; }

    /// <summary>The clock time that the names of all records use.</summary>
    public long WallclockMs => wallclockMs;

    public int Count { get; private set; }

    public long Size { get; private set; }

    /// <summary>Whether a record can be in the same batch as the first one.</summary>
    public bool Accepts(SinkRecord record)
    {
        if (record.Offset < End || (plan.RotatesOnSchemaChange && record.Value.Schema != _schema))
            return false;
        return plan.RecordRotation is not var (timeOf, spanMs) || timeOf(record) - _firstRecordMs < spanMs;
    }

    /// <exception cref="DataException">The record cannot be written. The batch is unchanged.</exception>
    public void Add(SinkRecord record)
    {
        var name = plan.NameOf(record, wallclockMs);
        var target = _last.Target;
        var isNew = name != _last.Name && !_objects.TryGetValue(name, out target);
        if (isNew)
        {
            var key = name.Prefix + record.Offset.ToString(plan.OffsetFormat, CultureInfo.InvariantCulture) + name.Suffix;
            if (Encoding.UTF8.GetByteCount(key) > MaxKeyBytes)
                throw new DataException($"The key of the record's object is longer than the {MaxKeyBytes} bytes that S3 allows. Partition by shorter fields.");
            target = (key, plan.CreateWriter(record.Value.Schema));
        }
        var sizeBefore = isNew ? -WriterBytes : target.Writer.Size;
        target.Writer.Add(record);
        if (isNew)
            _objects.Add(name, target);
        _last = (name, target);
        Size += target.Writer.Size - sizeBefore;
        Count++;
        End = record.Offset + 1;
    }

    /// <summary>Uploads the objects. After a failure, the next call continues with the object that failed.</summary>
    public async Task UploadAsync(Bucket bucket, CancellationToken cancellation)
    {
        foreach (var (name, (key, writer)) in _objects.ToArray())
        {
            await bucket.PutAsync(key, await writer.FinishAsync(cancellation), cancellation);
            _objects.Remove(name);
            // After a failure, the request may still be reading the content, so only a success returns it to the pool.
            (writer as IDisposable)?.Dispose();
        }
    }
}
