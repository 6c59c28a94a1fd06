using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Platform.Backup.Format;

/// <summary>The JSON of a manifest, inside an envelope with the format version and a checksum.</summary>
internal static class ManifestCodec
{
    public const int FormatVersion = 1;

    public static string Checksum(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(XxHash3.Hash(bytes));

    public static byte[] Encode(Manifest manifest)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(manifest, ManifestJson.Default.Manifest);
        var head = Encoding.UTF8.GetBytes($$"""{"format":{{FormatVersion}},"checksum":"{{Checksum(body)}}","backup":""");
        return [.. head, .. body, .. "}\n"u8];
    }

    /// <exception cref="BackupException">The file is truncated, corrupt or newer. The message starts with <paramref name="path"/>.</exception>
    public static Manifest Decode(Stream content, string path)
    {
        try
        {
            using var document = JsonDocument.Parse(content);
            var format = document.RootElement.GetProperty("format").GetInt32();
            if (format != FormatVersion)
                throw new BackupException($"{path} has format version {format}, but this release reads only version {FormatVersion}. Use a newer release");
            var body = JsonMarshal.GetRawUtf8Value(document.RootElement.GetProperty("backup"));
            if (document.RootElement.GetProperty("checksum").GetString() != Checksum(body))
                throw Corrupt(path, "it does not match its checksum");
            var manifest = JsonSerializer.Deserialize(body, ManifestJson.Default.Manifest) ?? throw Corrupt(path, "it is empty");
            if (manifest.Files().FirstOrDefault(file => BackupLayout.BackupOfRecordFile(file.Name) is null) is { } foreign)
                throw Corrupt(path, $"'{foreign.Name}' is not the name of a record file");
            return manifest;
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw Corrupt(path, "it is truncated, or is not a manifest");
        }
    }

    private static BackupException Corrupt(string path, string reason) =>
        new($"{path} is corrupt: {reason}. Use an earlier backup (--backup NUMBER), or create a new one with --full");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Manifest))]
internal sealed partial class ManifestJson : JsonSerializerContext;
