using System.Buffers;
using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Operations.Services;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Views;

/// <summary>
/// The key or the value of one record after the other, as it may be seen. Each form is made when it is asked for, and its memory is
/// used again: a search reads hundreds of thousands of records a second.
/// </summary>
internal sealed class ContentView(string topic, RecordPart part, RecordDecoder decoder, ContentFormat format)
    : IDisposable
{
    private readonly ArrayBufferWriter<byte> _decodedBytes = new();
    private readonly ArrayBufferWriter<byte> _maskedBytes = new();
    private readonly ArrayBufferWriter<byte> _plainJson = new();
    private char[] _letters = [];
    private TopicMask? _mask;
    private Record _record;
    private Decoded? _content;
    private JsonDocument? _json;
    private int _length = -1;
    private bool _isParsed;
    private bool _hasSecrets;

    /// <summary>A schema that must be loaded before this record can be looked at.</summary>
    public SchemaTag? Missing { get; private set; }

    /// <summary>The bytes as they are in the log; null for none, and for those that nobody may see.</summary>
    public ReadOnlyMemory<byte>? RawBytes => !IsMasked ? (part == RecordPart.Key ? _record.Key : _record.Value) : null;

    /// <summary>True when a masking rule is about it, or it holds the credentials of a connector or the registry.</summary>
    public bool IsMasked => _mask is not null || _hasSecrets;

    /// <summary>What the bytes are.</summary>
    public Decoded Content => _content ??= Decode();

    /// <summary>The content as JSON, or null when it is none.</summary>
    public JsonElement? Json
    {
        get
        {
            if (!_isParsed)
                (_json, _isParsed) = (Content.Kind == ContentKind.Json ? RecordJson.TryParse(Content.Bytes) : null, true);
            return _json?.RootElement;
        }
    }

    /// <summary>The content as text: that of JSON without escapes that a person would not write.</summary>
    public ReadOnlySpan<char> Text
    {
        get
        {
            if (_length < 0)
                _length = ReadText();
            return _letters.AsSpan(0, _length);
        }
    }

    /// <summary>Goes to the next record.</summary>
    public void MoveTo(in Record record, TopicMask? mask)
    {
        Dispose();
        (_record, _content, _length, _isParsed, Missing) = (record, null, -1, false, null);
        _mask = mask?.Covers(part) == true ? mask : null;
        _hasSecrets = part != RecordPart.Key && record.Value is { } value && StoredSecrets.AreIn(value.Span);
    }

    public void Dispose()
    {
        _json?.Dispose();
        _json = null;
    }

    private Decoded Decode()
    {
        if (_hasSecrets)
            return new Decoded(ContentKind.Text, StoredSecrets.Placeholder, "masked");
        _decodedBytes.ResetWrittenCount();
        // Another type could show bytes of what is masked.
        var read = decoder.Decode(topic, part, _record, _mask is null ? format : ContentFormat.Auto, _decodedBytes, out var missing);
        Missing = missing;
        if (_mask is null || missing is not null)
            return read;
        _maskedBytes.ResetWrittenCount();
        return _mask.Apply(part, read, _maskedBytes);
    }

    private int ReadText()
    {
        var bytes = Content.Bytes.Span;
        if (Content.Kind == ContentKind.Json && bytes.Contains((byte)'\\'))
            bytes = WithoutEscapes(bytes);
        if (_letters.Length < bytes.Length)
            _letters = new char[Math.Max(bytes.Length, 2 * _letters.Length)];
        return Encoding.UTF8.GetChars(bytes, _letters);
    }

    private ReadOnlySpan<byte> WithoutEscapes(ReadOnlySpan<byte> json)
    {
        _plainJson.ResetWrittenCount();
        try
        {
            JsonLayout.Compact(json, _plainJson);
            return _plainJson.WrittenSpan;
        }
        catch (JsonException)
        {
            return json;
        }
    }
}
