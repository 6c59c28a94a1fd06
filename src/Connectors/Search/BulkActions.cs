using System.Text;
using Platform.Connect.Java;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Search;

/// <summary>Translates records to the actions of a bulk request.</summary>
internal sealed class BulkActions
{
    private const string TimestampField = "@timestamp";
    private const int MaxIdBytes = 512;
    private const int MaxCachedTopics = 10_000;

    private readonly JsonOutput _output = new();
    private readonly Dictionary<string, Destination> _destinations = new(StringComparer.Ordinal);
    private readonly DocumentWriter _documents;
    private readonly Config _config;
    private readonly IReadOnlyList<string> _timestampFields;
    private readonly bool _isUpsert;

    public BulkActions(Config config)
    {
        _config = config;
        _documents = new DocumentWriter(_output, config.Get(SearchKeys.CompactsMaps));
        _timestampFields = config.Get(SearchKeys.StreamTimestamps);
        _isUpsert = config.Get(SearchKeys.WriteMethod) == "upsert";
        IsStream = SearchKeys.WritesStream(config);
    }

    public bool IsStream { get; }

    public Destination DestinationOf(string topic)
    {
        if (_destinations.TryGetValue(topic, out var known))
            return known;
        // Routing by time creates topic names without end.
        if (_destinations.Count == MaxCachedTopics)
            _destinations.Clear();
        var ignoresKey = _config.Get(SearchKeys.IgnoresKey) || _config.Get(SearchKeys.TopicsIgnoringKey).Contains(topic);
        var ignoresSchema = _config.Get(SearchKeys.IgnoresSchema) || _config.Get(SearchKeys.TopicsIgnoringSchema).Contains(topic);
        return _destinations[topic] = new Destination(IndexOf(topic), ignoresKey, ignoresSchema);
    }

    /// <summary>The result is valid until the next call.</summary>
    public ReadOnlyMemory<byte> MappingOf(Schema schema)
    {
        _output.Clear();
        _documents.WriteMapping(schema);
        return _output.Written;
    }

    /// <summary>Returns the lines of a record's action. They are valid until the next call.</summary>
    /// <exception cref="DataException">The record cannot become a document.</exception>
    public ReadOnlyMemory<byte> ActionOf(SinkRecord record, Destination destination)
    {
        var isDelete = record.Value.Value.IsNull;
        var isUpdate = _isUpsert && !isDelete;
        _output.Clear();
        _output.Raw("{\""u8);
        _output.Raw(OperationOf(isDelete));
        _output.Raw("\":{"u8);
        _documents.WriteMember("_index", destination.Index, null);
        _documents.WriteMember("_id", IdOf(record, destination), null);
        if (!_isUpsert && !IsStream && !destination.IgnoresKey)
        {
            // A record that is delivered again must not replace the document of a later record.
            _documents.WriteMember("version", record.Offset, null);
            _documents.WriteMember("version_type", "external_gte", null);
        }
        _output.Close('}');
        _output.Raw("}\n"u8);
        if (isDelete)
            return _output.Written;

        _output.Raw(isUpdate ? "{\"doc_as_upsert\":true,\"doc\":{"u8 : "{"u8);
        _documents.WriteMembers(record.Value.Value, destination.IgnoresSchema ? null : record.Value.Schema);
        if (IsStream && MemberOf(record.Value.Value, TimestampField).Kind == ValueKind.Absent)
            _documents.WriteMember(TimestampField, TimestampOf(record), Schema.Timestamp);
        _output.Close('}');
        _output.Raw(isUpdate ? "}\n"u8 : "\n"u8);
        return _output.Written;
    }

    private static string IdOf(SinkRecord record, Destination destination)
    {
        // The id has the original topic, because two topics that are routed to one index have the same offsets.
        if (destination.IgnoresKey)
            return $"{record.Origin.Topic}+{record.Origin.Partition}+{record.Offset}";
        var key = record.Key.Value;
        if (key.IsNull || (key.Kind == ValueKind.String && key.AsString().Length == 0))
            throw new DataException("The key is the document's id, but it is null or empty. Set key.ignore=true, or set the key with ValueToKey.");
        if (key.Kind is not (ValueKind.String or ValueKind.Integer))
            throw new DataException("The key is the document's id, so it must be a string or an integer. Select a field with ExtractField$Key.");
        var id = JavaText.Of(key);
        return Encoding.UTF8.GetByteCount(id) <= MaxIdBytes ? id : throw new DataException($"The key is longer than an id's limit of {MaxIdBytes} bytes.");
    }

    private static Value MemberOf(Value document, string name)
    {
        if (document.Kind == ValueKind.Struct)
            return document.AsStruct().Type.IndexOf(name) is var index and >= 0 ? document.AsStruct()[index] : Value.Absent;
        foreach (var (key, value) in document.AsMap().Span)
        {
            if (key == name)
                return value;
        }
        return Value.Absent;
    }

    private ReadOnlySpan<byte> OperationOf(bool isDelete)
    {
        if (isDelete)
            return "delete"u8;
        if (IsStream)
            return "create"u8;
        return _isUpsert ? "update"u8 : "index"u8;
    }

    private Value TimestampOf(SinkRecord record)
    {
        if (_timestampFields.Count == 0)
            return record.Timestamp ?? throw new DataException($"The record has no timestamp. Set {SearchKeys.StreamTimestamps.Name}.");
        var time = _timestampFields.Select(name => MemberOf(record.Value.Value, name)).FirstOrDefault(value => !value.IsNull);
        return time.IsNull ? throw new DataException($"The record has none of the fields in {SearchKeys.StreamTimestamps.Name}.") : time;
    }

    private string IndexOf(string topic)
    {
        if (IsStream)
        {
            var space = _config.Get(SearchKeys.StreamNamespace).Replace("${topic}", topic, StringComparison.Ordinal);
            return $"{_config.Get(SearchKeys.StreamType)}-{_config.Get(SearchKeys.StreamDataset)}-{space}".ToLowerInvariant();
        }
        if (_config.Get(SearchKeys.Indexes).TryGetValue(topic, out var index))
            return index;
        // An index name cannot start with these characters.
        return (topic is ['_' or '-', _, ..] ? topic[1..] : topic).ToLowerInvariant();
    }

    /// <summary>Where the records of a topic go.</summary>
    public sealed record Destination(string Index, bool IgnoresKey, bool IgnoresSchema)
    {
        /// <summary>Whether the task has seen or created the index.</summary>
        public bool Exists { get; set; }
    }
}
