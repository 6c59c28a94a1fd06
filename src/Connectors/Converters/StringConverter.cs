using System.Buffers;
using System.Text;
using Platform.Connect.Java;

namespace Platform.Connectors.Converters;

/// <summary>Writes any value as text, and reads text.</summary>
[Plugin("org.apache.kafka.connect.storage.StringConverter")]
public sealed class StringConverter : LocalConverter
{
    private static readonly Encoding Utf8 = new UTF8Encoding(false, throwOnInvalidBytes: true);
    private static readonly Encoding Utf16LittleEndian = new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true);

    // Java's UTF-16 is big-endian with a byte order mark.
    private static readonly Encoding Utf16 = new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true);

    private static readonly ConfigKey<Encoding> Charset =
        ConfigKey.String("converter.encoding", "The character set of the text.", "UTF-8").Select(FindEncoding) with { Aliases = ["encoding"] };

    private readonly ArrayBufferWriter<byte> _buffer = new();
    private Encoding _encoding = Utf8;

    /// <inheritdoc/>
    public override void Configure(PluginContext context, bool isKey) => _encoding = context.Config.Get(Charset);

    /// <inheritdoc/>
    public override ReadOnlyMemory<byte>? Serialize(SchemaAndValue data)
    {
        if (data.Value.IsNull)
            return null;
        var text = JavaText.Of(data.Value);
        _buffer.ResetWrittenCount();
        if (ReferenceEquals(_encoding, Utf16) && text.Length > 0)
            _buffer.Write(Utf16.Preamble);
        try
        {
            _buffer.Advance(_encoding.GetBytes(text, _buffer.GetSpan(_encoding.GetMaxByteCount(text.Length))));
        }
        catch (EncoderFallbackException)
        {
            throw new DataException($"The text has a character that {_encoding.WebName} cannot encode. Check {Charset.Name}.");
        }
        return _buffer.WrittenMemory;
    }

    /// <inheritdoc/>
    public override SchemaAndValue Deserialize(ReadOnlyMemory<byte>? bytes)
    {
        try
        {
            return SchemaAndValue.FromString(bytes is { } present ? Decode(present.Span) : null);
        }
        catch (DecoderFallbackException)
        {
            throw new DataException($"The data is not valid {_encoding.WebName} text. Set {Charset.Name}, or use ByteArrayConverter for binary data.");
        }
    }

    private static Encoding FindEncoding(string name)
    {
        if (name.ToUpperInvariant() is "UTF-8" or "UTF8")
            return Utf8;
        if (name.ToUpperInvariant() is "UTF-16" or "UTF16")
            return Utf16;
        var known = CodePagesEncodingProvider.Instance.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        try
        {
            return known ?? Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new FormatException("Unknown character set. Use a name such as UTF-8, UTF-16 or ISO-8859-1");
        }
    }

    private string Decode(ReadOnlySpan<byte> bytes)
    {
        if (!ReferenceEquals(_encoding, Utf16))
            return _encoding.GetString(bytes);
        var encoding = bytes.StartsWith(Utf16LittleEndian.Preamble) ? Utf16LittleEndian : Utf16;
        return encoding.GetString(bytes.StartsWith(encoding.Preamble) ? bytes[encoding.Preamble.Length..] : bytes);
    }
}
