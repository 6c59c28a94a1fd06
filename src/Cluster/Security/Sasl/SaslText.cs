using System.Text;

namespace Platform.Cluster.Security.Sasl;

/// <summary>The text of tokens.</summary>
internal static class SaslText
{
    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Reads a token that must be text.</summary>
    public static string Read(ReadOnlySpan<byte> token)
    {
        try
        {
            return Utf8.GetString(token);
        }
        catch (DecoderFallbackException)
        {
            throw new SaslRefusal("the token is not valid UTF-8");
        }
    }

    public static byte[] Write(string text) => Utf8.GetBytes(text);
}
