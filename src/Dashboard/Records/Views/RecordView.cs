using System.IO.Hashing;
using System.Text;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Views;

/// <summary>What became of the transaction that a record belongs to.</summary>
public enum TransactionMark
{
    /// <summary>It belongs to none, or to one that was committed.</summary>
    None,
    /// <summary>It was aborted: consumers that read committed records never see it.</summary>
    Aborted,
    /// <summary>An open transaction holds it back, its own or an earlier one: consumers that read committed records do not see it yet.</summary>
    Undecided,
}

/// <summary>One record after the other, as filters, pages and exports see it. Valid until the next one; for one thread.</summary>
internal sealed class RecordView : IDisposable
{
    private readonly RecordMasks _masks;
    private TopicMask? _mask;
    private Record _record;

    public RecordView(string topic, RecordDecoder decoder, ContentFormats formats, IReadOnlyList<MaskingRule> rules)
    {
        _masks = new RecordMasks(topic, rules);
        Topic = topic;
        Key = new ContentView(topic, RecordPart.Key, decoder, formats.Key);
        Value = new ContentView(topic, RecordPart.Value, decoder, formats.Value);
    }

    public string Topic { get; }

    public ContentView Key { get; }

    public ContentView Value { get; }

    public int Partition { get; private set; }

    public TransactionMark Transaction { get; private set; }

    public long Offset => _record.Offset;

    /// <summary>In ms since 1970, or -1.</summary>
    public long TimestampMs => _record.Timestamp;

    /// <summary>Bytes of the whole record in the log.</summary>
    public int Size => _record.SizeInBytes;

    /// <summary>A schema that must be loaded before this record can be looked at; what was found out until then is void.</summary>
    public SchemaTag? Missing => Key.Missing ?? Value.Missing;

    /// <summary>Whether a masking rule for headers applies to the record.</summary>
    public bool HasHeaderMask => _mask?.Covers(RecordPart.Header) == true;

    public bool IsTombstone => _record.Value is null;

    /// <summary>Identifies the key within its partition without revealing a masked key; null without a key.</summary>
    public UInt128? KeyHash() => _record.Key is { } key ? XxHash128.HashToUInt128(key.Span, seed: Partition) : null;

    public void MoveTo(int partition, in Record record, TransactionMark transaction)
    {
        (Partition, _record, Transaction) = (partition, record, transaction);
        _mask = _masks.For(record);
        Key.MoveTo(record, _mask);
        Value.MoveTo(record, _mask);
    }

    /// <summary>Names and values of the headers in their order, as far as they may be seen; null is the protocol's null.</summary>
    public IEnumerable<KeyValuePair<string, string?>> Headers()
    {
        if (_record.Headers.Count == 0)
            yield break;
        foreach (var header in _record.Headers.ToArray())
        {
            var text = header.Value is { } bytes ? HeaderText(bytes) : null;
            if (text is null || _mask is null)
                yield return new(header.Key, text);
            else if (_mask.Header(header.Key, text) is { } visible)
                yield return new(header.Key, visible);
        }
    }

    /// <summary>Copies of the headers that no masking rule applies to.</summary>
    public IEnumerable<RecordHeader> UnmaskedHeaders() => _record.Headers.ToArray()
        .Where(header => _mask?.CoversHeader(header.Key) != true).Select(static header => new RecordHeader(header.Key, header.Value?.ToArray()));

    /// <summary>The last header of a name, which is the one that counts.</summary>
    public string? Header(string name) => Headers().LastOrDefault(header => header.Key == name).Value;

    /// <summary>The text of a field; empty when there is none. A null header is written as a null JSON field is.</summary>
    public string TextOf(FieldPath field)
    {
        if (field.Header is { } name)
            return Headers().LastOrDefault(header => header.Key == name) is { Key: not null } last ? last.Value ?? "null" : "";
        var content = field.Part == RecordPart.Key ? Key : Value;
        if (field.Steps.Count == 0)
            return content.Text.ToString();
        return content.Json is { } root ? string.Join(", ", field.Find(root).Select(RecordJson.TextOf)) : "";
    }

    public void Dispose()
    {
        Key.Dispose();
        Value.Dispose();
    }

    /// <summary>Detects the type as for keys and values: frameworks put big-endian partitions, offsets and timestamps into headers.</summary>
    public static string HeaderText(ReadOnlyMemory<byte> bytes)
    {
        var content = PlainContent.Guess(bytes);
        return content.Kind == ContentKind.Binary ? "0x" + Convert.ToHexStringLower(bytes.Span) : Encoding.UTF8.GetString(content.Bytes.Span);
    }
}
