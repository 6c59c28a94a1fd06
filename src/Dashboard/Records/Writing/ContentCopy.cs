using System.Buffers;
using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Views;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Writing;

/// <summary>The key or value of an existing record, as text for the produce form. Text that is not edited is produced with its original bytes.</summary>
internal sealed class ContentCopy
{
    private static readonly WriteAs[] TextFormats = [WriteAs.Text, WriteAs.Int32, WriteAs.Int64, WriteAs.Double, WriteAs.Uuid];

    private readonly string _part;
    private readonly RecordSchema? _schema;

    /// <summary>The bytes in the log. Null for null and for masked content, whose bytes must not reach a topic without the same rule.</summary>
    private readonly byte[]? _original;

    public ContentCopy(RecordPart part, ContentView content)
    {
        var decoded = content.Content;
        _part = part == RecordPart.Key ? "key" : "value";
        _schema = decoded.Schema;
        if (decoded.Kind == ContentKind.Null)
            return;
        _original = content.RawBytes?.ToArray();
        IsMasked = content.IsMasked;

        var text = Encoding.UTF8.GetString(decoded.Bytes.Span);
        Format = FormatOf(decoded, text);
        if (Format == WriteAs.Hex)
            text = Convert.ToHexStringLower(_original ?? []);
        else if (Format == WriteAs.OriginalSchema && part == RecordPart.Value)
            text = Indent(decoded.Bytes.Span);
        // Browsers drop line breaks from a one-line field, and turn CRLF into LF in a text area.
        Text = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        if (part == RecordPart.Key)
            Text = Text.Replace("\n", "", StringComparison.Ordinal);
        Notice = NoticeFor(decoded);
    }

    /// <summary>The text for the form; null for a null key or value.</summary>
    public string? Text { get; }

    public WriteAs Format { get; }

    public bool IsMasked { get; }

    /// <summary>A caveat that the user should read before editing; null if there is none.</summary>
    public string? Notice { get; }

    /// <summary>The schema of the original, such as "Avro, schema 7"; null if it has none.</summary>
    public string? SchemaName => _schema is { } schema ? $"{schema.Registered.FormatName}, schema {schema.Tag}" : null;

    public int? SchemaId => _schema?.Registered.Id;

    /// <summary>Returns the content to produce for what the form contains now.</summary>
    /// <exception cref="DraftException">The text still contains a mask, or does not match the original schema.</exception>
    public TypedContent Resolve(TypedContent typed)
    {
        if (_original is not null && typed.As == Format && typed.Text == Text)
            return TypedContent.Of(_original);
        if (typed.Text is not { } text)
            return typed;
        if (IsMasked)
            RejectMask(_part, text);
        return typed.As == WriteAs.OriginalSchema ? TypedContent.Of(Encode(text, typed.As)) : typed;
    }

    /// <summary>Whether a result of <see cref="Resolve"/> has the original bytes.</summary>
    public bool HasSameBytes(TypedContent resolved) => _original is not null
        && resolved is { Text: { } text, As: not WriteAs.Schema } && Reproduces(text, resolved.As);

    /// <exception cref="DraftException">The text contains the placeholder of a masked field.</exception>
    public static void RejectMask(string part, string text)
    {
        if (text.Contains(MaskingRule.Hidden, StringComparison.Ordinal))
            throw new DraftException($"{part}: {MaskingRule.Hidden} stands for masked data; replace it with a real value");
    }

    private WriteAs FormatOf(Decoded decoded, string text)
    {
        if (_schema is not null)
            return WriteAs.OriginalSchema;
        if (IsMasked)
            return decoded.Kind == ContentKind.Json ? WriteAs.Json : WriteAs.Text;
        if (decoded.Kind == ContentKind.Binary)
            return WriteAs.Hex;
        if (decoded.Kind == ContentKind.Json && Reproduces(text, WriteAs.Json))
            return WriteAs.Json;
        return TextFormats.FirstOrDefault(format => Reproduces(text, format), WriteAs.Hex);
    }

    private string? NoticeFor(Decoded decoded)
    {
        if (IsMasked)
            return $"A masking rule applies to the {_part}. Replace each {MaskingRule.Hidden} with a real value, and add any field that the rule removes.";
        if (Format == WriteAs.Hex && decoded.Problem is { } problem)
            return $"The {_part} is shown in hexadecimal because it could not be decoded: {problem}.";
        if (Reproduces(Text!, Format))
            return null;
        var loss = _schema is null ? "its original line breaks are lost" : "it is serialized again, and data that the schema does not define may be lost";
        return $"If you edit the {_part}, {loss}. Otherwise it keeps its original bytes.";
    }

    private bool Reproduces(string text, WriteAs format)
    {
        try
        {
            return Encode(text, format).AsSpan().SequenceEqual(_original);
        }
        catch (DraftException)
        {
            return false;
        }
    }

    private byte[] Encode(string text, WriteAs format)
    {
        if (format != WriteAs.OriginalSchema)
            return PlainEncoder.Encode(_part, text, format);
        var schema = _schema!.Value;
        var codec = schema.Registered.Codec;
        try
        {
            using var json = JsonDocument.Parse(PlainEncoder.Encode(_part, text, WriteAs.Json));
            var data = schema.Message is null
                ? codec.FromJson(json.RootElement, RecordStyles.Of(codec))
                : codec.Write(JsonMapping.Read(schema.Type, json.RootElement, RecordStyles.Of(codec)));
            return [.. schema.Prefix(), .. data];
        }
        catch (DataMismatchException error)
        {
            throw new DraftException($"{_part}: {error.Message}", error);
        }
    }

    private static string Indent(ReadOnlySpan<byte> json)
    {
        var indented = new ArrayBufferWriter<byte>();
        JsonLayout.Indent(json, indented);
        return Encoding.UTF8.GetString(indented.WrittenSpan);
    }
}
