using Platform.Dashboard.Records;
using Platform.Dashboard.Records.Views;
using Platform.Dashboard.Records.Writing;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Features.Messages;

/// <summary>An existing message as the starting point of the produce form.</summary>
public sealed class MessageCopy
{
    /// <summary>The largest message that the form loads.</summary>
    public const int MaxBytes = 1024 * 1024;

    private readonly List<RecordHeader> _unmaskedHeaders;
    private readonly bool _hasHeaderMask;
    private readonly TopicPartition _origin;

    private MessageCopy(RecordView record)
    {
        Key = new ContentCopy(RecordPart.Key, record.Key);
        Value = new ContentCopy(RecordPart.Value, record.Value);
        Headers = string.Join('\n', record.Headers().Select(header => HeaderLines.Line(header.Key, header.Value)));
        _unmaskedHeaders = [.. record.UnmaskedHeaders()];
        _hasHeaderMask = record.HasHeaderMask;
        _origin = new TopicPartition(record.Topic, record.Partition);
    }

    internal ContentCopy Key { get; }

    internal ContentCopy Value { get; }

    /// <summary>The headers, one per line.</summary>
    public string Headers { get; }

    public IEnumerable<string> Notices => new[] { Key.Notice, Value.Notice, HeaderNotice }.OfType<string>();

    private string? HeaderNotice
    {
        get
        {
            if (_hasHeaderMask)
                return "A masking rule applies to the headers. Enter a real value for each masked header, and add any header that the rule removes.";
            return _unmaskedHeaders.TrueForAll(HeaderLines.IsPlainText) ? null
                : "Some headers are not plain text. An unchanged line keeps its original bytes, and an edited line is produced as UTF-8 text.";
        }
    }

    /// <summary>Returns null if the message is larger than <see cref="MaxBytes"/>.</summary>
    internal static MessageCopy? Of(RecordView record) => record.Size > MaxBytes ? null : new MessageCopy(record);

    /// <summary>
    /// The partition of the original if the copy has the same topic and key; otherwise null. The original's producer
    /// may use another partitioner, and compaction replaces a value only within its partition.
    /// </summary>
    /// <exception cref="DraftException">The key is masked, so it is unknown whether it has changed.</exception>
    internal int? PartitionFor(string topic, TypedContent key)
    {
        if (topic != _origin.Topic || key.Text is null)
            return null;
        if (Key.IsMasked)
            throw new DraftException($"The key is masked, so select a partition. The original is in {_origin}.");
        return Key.HasSameBytes(key) ? _origin.Partition : null;
    }

    /// <summary>Builds the record to produce. Parts that were not edited keep their original bytes.</summary>
    /// <exception cref="DraftException">A field is invalid or still contains a mask.</exception>
    public RecordDraft Resolve(TypedContent key, TypedContent value, string headerLines)
    {
        // The form cannot tell an empty key from a null key.
        if (key.Text is null && Key.Text is "")
            key = key with { Text = "" };
        if (_hasHeaderMask)
            ContentCopy.RejectMask("headers", headerLines);
        var headers = HeaderLines.Parse(headerLines, _unmaskedHeaders);
        // Deserializers prefer a schema id in a header, so it must not outlive the format that it describes.
        headers.RemoveAll(header => (header.Key == SchemaTag.KeyHeader && key.As != Key.Format)
            || (header.Key == SchemaTag.ValueHeader && value.As != Value.Format));
        return new RecordDraft(Key.Resolve(key), Value.Resolve(value)) { Headers = headers };
    }
}
