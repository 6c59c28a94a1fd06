using System.Text.Json;
using Platform.Client.Consuming;

namespace Platform.Operations.Services;

/// <summary>
/// Recognizes the records in which Connect, the schema registry and the REST proxy store credentials. Their APIs mask those, so whatever
/// shows records on behalf of others must too. It goes by content, because the topics can have any name.
/// </summary>
internal static class StoredSecrets
{
    /// <summary>The value that is shown instead. It is valid as JSON and as text.</summary>
    public static readonly ReadOnlyMemory<byte> Placeholder = "\"[hidden: this record can contain credentials]\""u8.ToArray();

    /// <summary>The start of every record in the REST proxy's queues topic, which has the secrets of webhooks.</summary>
    public static ReadOnlySpan<byte> QueueCommandPrefix => """{"platform_queue_command":"""u8;

    public static bool AreIn(ReadOnlySpan<byte> value)
    {
        if (value.StartsWith(QueueCommandPrefix))
            return true;
        // This runs for every record, so only a likely one is parsed.
        if (value.StartsWith("""{"properties":{"""u8))
            return value.IndexOf(".class\":"u8) >= 0 && Matches(value, IsConnectConfig);
        if (value.StartsWith("""{"key":"""u8))
            return value.IndexOf("\"creation-timestamp\":"u8) >= 0 && Matches(value, IsConnectSessionKey);
        return value.StartsWith("""{"name":"""u8)
            && (value.IndexOf("\"contextType\":"u8) >= 0 || value.IndexOf("\"kmsProps\":"u8) >= 0)
            && Matches(value, record => IsExporter(record) || IsKeyEncryptionKey(record));
    }

    public static ReadOnlyMemory<byte>? Hide(ReadOnlyMemory<byte>? value) =>
        value is { } bytes && AreIn(bytes.Span) ? Placeholder : value;

    public static IReadOnlyList<ConsumeResult> Hide(IReadOnlyList<ConsumeResult> records) =>
        records.Any(static record => record.Value is { } value && AreIn(value.Span))
            ? [.. records.Select(static record => record with { Value = Hide(record.Value) })]
            : records;

    private static bool Matches(ReadOnlySpan<byte> value, Func<JsonElement, bool> hasLayout)
    {
        try
        {
            return hasLayout(JsonElement.Parse(value));
        }
        // The second is thrown for a member name with half of a surrogate pair.
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private static bool IsConnectConfig(JsonElement record)
    {
        var configs = record.GetProperty("properties");
        return record.GetPropertyCount() == 1 && (Has(configs, "connector.class") || Has(configs, "task.class"));
    }

    private static bool IsConnectSessionKey(JsonElement record) =>
        record.GetPropertyCount() == 3 && Has(record, "algorithm", "creation-timestamp");

    private static bool IsExporter(JsonElement record) => Has(record, "contextType", "subjectRenameFormat", "config", "run", "offset");

    private static bool IsKeyEncryptionKey(JsonElement record) => Has(record, "kmsType", "kmsKeyId", "kmsProps", "shared", "type");

    private static bool Has(JsonElement record, params string[] names) =>
        record.ValueKind == JsonValueKind.Object && names.All(name => record.TryGetProperty(name, out _));
}
