using System.Text.Json;
using System.Text.Json.Nodes;

namespace Platform.Connectors.Links;

/// <summary>A key encryption key or a data encryption key, in the layout of Confluent's topic.</summary>
internal sealed class SourceKey(JsonObject json)
{
    private const string KeksPath = "dek-registry/v1/keks";

    private static readonly string[] KekFields =
        ["name", "kmsType", "kmsKeyId", "kmsProps", "doc", "shared", "deleted"];

    private static readonly string[] DekFields = ["subject", "version", "algorithm", "encryptedKeyMaterial", "deleted"];

    public static string ListPath => $"{KeksPath}?deleted=true";

    public JsonObject Json => json;

    public bool IsKek => !Json.ContainsKey("kekName");

    public string KekName => $"{Json[IsKek ? "name" : "kekName"]}";

    /// <summary>Null for a key encryption key.</summary>
    public string? Subject => IsKek ? null : $"{Json["subject"]}";

    public bool IsDeleted => IsSoftDeleted(Json);

    public string Description => IsKek
        ? $"key encryption key {KekName}"
        : $"data encryption key of the subject {Json["subject"]} (version {Version}, under {KekName})";

    public string ReadPath => $"{Path}?deleted=true{(IsKek ? "" : $"&{Algorithm}")}";

    public string UndeletePath => IsKek ? $"{Path}/undelete" : $"{Path}/undelete?{Algorithm}";

    public string CreatePath => IsKek ? KeksPath : $"{KekPath}/deks";

    public JsonObject CreateRequest => new((IsKek ? KekFields : DekFields).Where(Json.ContainsKey)
        .Select(name => KeyValuePair.Create(name, Json[name]?.DeepClone())));

    private string KekPath => $"{KeksPath}/{Uri.EscapeDataString(KekName)}";

    private string Path => IsKek ? KekPath : $"{KekPath}/deks/{Escaped("subject")}/versions/{Version}";

    private string Algorithm => $"algorithm={Escaped("algorithm")}";

    // Records from before key rotation have no version.
    private string Version => Json.ContainsKey("version") ? Escaped("version") : "1";

    public static bool IsSoftDeleted(JsonNode key) => key["deleted"]?.GetValueKind() == JsonValueKind.True;

    /// <summary>Whether a registry's key decrypts the same data. Each site may have its own KMS credentials.</summary>
    public bool IsSameAs(JsonNode other)
    {
        string[] fields = IsKek ? ["kmsType", "kmsKeyId"] : ["encryptedKeyMaterial"];
        return Array.TrueForAll(fields, name => JsonNode.DeepEquals(Json[name], other[name]));
    }

    private string Escaped(string name) => Uri.EscapeDataString($"{Json[name]}");
}
