using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;
using Platform.Serialization.Languages;

namespace Platform.Connectors.Converters;

/// <summary>A reusable buffer for JSON text. It escapes strings and prints numbers as Jackson does, because equal keys must have equal bytes.</summary>
internal sealed class JsonOutput
{
    private const int MaxNumberLength = 32;

    private static readonly SearchValues<char> Unescaped = SearchValues.Create([.. Enumerable.Range(' ', 96).Select(code => (char)code).Except("\"\\")]);

    private byte[] _bytes = new byte[256];
    private int _length;

    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    public void Clear() => _length = 0;

    public void Raw(char ascii)
    {
        Reserve(1)[0] = (byte)ascii;
        _length++;
    }

    public void Raw(ReadOnlySpan<byte> json)
    {
        json.CopyTo(Reserve(json.Length));
        _length += json.Length;
    }

    public void Raw(ReadOnlySpan<char> json) => _length += Encoding.UTF8.GetBytes(json, Reserve(json.Length * 3));

    /// <summary>Ends an array or object whose members are each followed by a comma.</summary>
    public void Close(char bracket)
    {
        if (_bytes[_length - 1] == ',')
            _length--;
        Raw(bracket);
    }

    public void Boolean(bool value) => Raw(value ? "true"u8 : "false"u8);

    public void Number(long value)
    {
        Utf8Formatter.TryFormat(value, Reserve(MaxNumberLength), out var written);
        _length += written;
    }

    public void Number<T>(T value) where T : System.Numerics.IBinaryFloatingPointIeee754<T>, IUtf8SpanFormattable
    {
        if (T.IsFinite(value))
            _length += JavaNumber.Write(value, Reserve(JavaNumber.MaxLength));
        else
            String(JavaNumber.Print(value));
    }

    public void Bytes(ReadOnlySpan<byte> value)
    {
        Raw('"');
        Base64.EncodeToUtf8(value, Reserve(Base64.GetMaxEncodedToUtf8Length(value.Length)), out _, out var written);
        _length += written;
        Raw('"');
    }

    public void String(ReadOnlySpan<char> text)
    {
        Raw('"');
        while (text.IndexOfAnyExcept(Unescaped) is var end and >= 0)
        {
            while (end < text.Length && !NeedsEscape(text[end]))
                end++;
            if (end == text.Length)
                break;
            Raw(text[..end]);
            Escape(text[end]);
            text = text[(end + 1)..];
        }
        Raw(text);
        Raw('"');
    }

    private static bool NeedsEscape(char character) => character is < ' ' or '"' or '\\' || char.IsSurrogate(character);

    private void Escape(char character)
    {
        Raw('\\');
        if ("\"\\\b\t\n\f\r".IndexOf(character, StringComparison.Ordinal) is var index and >= 0)
        {
            Raw("\"\\btnfr"[index]);
            return;
        }
        Raw('u');
        ((int)character).TryFormat(Reserve(4), out var written, "X4", CultureInfo.InvariantCulture);
        _length += written;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Reserve(int size)
    {
        if (_bytes.Length - _length < size)
            Grow(size);
        return _bytes.AsSpan(_length);
    }

    private void Grow(int size) =>
        Array.Resize(ref _bytes, Math.Max(checked(_length + size), (int)Math.Min(2L * _bytes.Length, Array.MaxLength)));
}
