using Platform.Streams.Records;

namespace Platform.Streams.Topologies;

/// <summary>Deserializes a record and finds its timestamp. Returns false to ignore the record, and throws if the record is invalid.</summary>
internal delegate bool RecordDecoder<TKey, TValue>(in RawRecord raw, out StreamRecord<TKey, TValue> record);

/// <summary>Holds the next record of one partition in deserialized form, because its timestamp decides when it is processed.</summary>
internal interface ISourceReader
{
    /// <summary>Returns the timestamp, or null if the record is ignored.</summary>
    long? Load(in RawRecord raw);

    /// <summary>Processes the record, if the last one was loaded successfully.</summary>
    void Forward();
}

internal sealed class SourceReader<TKey, TValue>(RecordDecoder<TKey, TValue> decode, Outlet<TKey, TValue> output) : ISourceReader
{
    private StreamRecord<TKey, TValue> _record;
    private bool _isLoaded;

    public long? Load(in RawRecord raw)
    {
        _isLoaded = false;
        if (!decode(raw, out _record))
            return null;
        if (_record.Timestamp < 0)
            throw new SerializationException($"The timestamp {_record.Timestamp} is negative.");
        _isLoaded = true;
        return _record.Timestamp;
    }

    public void Forward()
    {
        if (_isLoaded)
            output.Forward(_record);
        // An idle partition must not keep its last record alive.
        _record = default;
    }
}
