using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Export;

/// <summary>
/// Ties the text of an exported key, value or header to its Base64 field, so that an import detects an edit of either.
/// The import cannot derive the text from the bytes, because that may need a schema of another cluster.
/// </summary>
internal static class ExportChecksum
{
    public static string Of(string text, ReadOnlySpan<byte> bytes) =>
        Crc32C.Compute([.. Encoding.UTF8.GetBytes(text), .. bytes]).ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>A string's content, or else the JSON without spaces, so that reformatting is not an edit.</summary>
    public static string TextOf(JsonElement content) =>
        content.ValueKind == JsonValueKind.String ? RecordJson.TextOf(content) : RecordJson.Compact(content);
}
