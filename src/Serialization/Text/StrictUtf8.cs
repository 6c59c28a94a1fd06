using System.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Text;

/// <summary>Converts between strings and UTF-8. Invalid text is an error, where .NET would substitute a replacement character.</summary>
internal static class StrictUtf8
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="DataMismatchException">The bytes are not UTF-8.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Utf8.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new DataMismatchException("a string is not valid UTF-8");
        }
    }

    /// <summary>Counts the bytes of a string.</summary>
    /// <exception cref="DataMismatchException">The string is not valid Unicode.</exception>
    public static int ByteCount(string text)
    {
        try
        {
            return Utf8.GetByteCount(text);
        }
        catch (EncoderFallbackException)
        {
            throw UnpairedSurrogate();
        }
    }

    public static DataMismatchException UnpairedSurrogate() => new("a string is not valid Unicode: it contains half of a surrogate pair");
}
