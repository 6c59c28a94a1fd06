using System.Text.Json.Nodes;

namespace Platform.Connectors.Links;

/// <summary>Copies the configs of a registry and of its subjects, which can also have encryption rules.</summary>
internal static class RegistryConfigs
{
    public const string CompatibilityField = "compatibilityLevel";

    /// <summary>The body that gives another registry a config.</summary>
    /// <param name="config">The wanted config.</param>
    /// <param name="replaced">The registry's config. A PUT keeps the fields that it omits, so it clears these.</param>
    public static JsonObject RequestOf(JsonObject config, JsonNode? replaced = null) =>
        new(FieldsOf(config, replaced).Select(field => KeyValuePair.Create(
            field == CompatibilityField ? "compatibility" : field, config[field]?.DeepClone())));

    /// <summary>Returns the subject that another one is an alias of, or null.</summary>
    public static async Task<string?> AliasOfAsync(
        LinkedRegistry registry, string subject, CancellationToken cancellation)
    {
        var config = await registry.SendAsync(HttpMethod.Get, PathOf(subject), null, cancellation);
        return TextOf(config, "alias");
    }

    /// <summary>Returns the subject whose data encryption keys another one uses instead of its own, or null.</summary>
    public static async Task<string?> KeyAliasOfAsync(
        LinkedRegistry registry, string subject, CancellationToken cancellation)
    {
        var config = await registry.SendAsync(HttpMethod.Get, PathOf(subject), null, cancellation);
        return TextOf(config, "aliasForDeks") ?? TextOf(config, "alias");
    }

    /// <summary>The path of the config of a subject or of a context.</summary>
    public static string PathOf(string subject) => $"config/{Uri.EscapeDataString(subject)}";

    /// <summary>Gives a subject the compatibility level that it has in the source, if it has one there.</summary>
    public static async Task CopyCompatibilityAsync(
        LinkedRegistry source, LinkedRegistry target, string subject, CancellationToken cancellation)
    {
        var config = await source.SendAsync(HttpMethod.Get, PathOf(subject), null, cancellation);
        if (config?[CompatibilityField] is not { } level)
            return;
        var request = RequestOf(new() { [CompatibilityField] = level.DeepClone() });
        await target.SendAsync(HttpMethod.Put, PathOf(subject), request, cancellation);
    }

    /// <summary>Returns the source's global compatibility level if the target has another one.</summary>
    public static async Task<string?> FindOtherCompatibilityAsync(
        LinkedRegistry source, LinkedRegistry target, CancellationToken cancellation)
    {
        var wanted = await source.SendAsync(HttpMethod.Get, "config", null, cancellation) as JsonObject;
        var current = await target.SendAsync(HttpMethod.Get, "config", null, cancellation) as JsonObject;
        var level = (string?)wanted?[CompatibilityField];
        return level == (string?)current?[CompatibilityField] ? null : level;
    }

    /// <summary>Whether two configs of a subject are equal. Null is the absence of a config.</summary>
    public static bool AreEqual(JsonNode? left, JsonNode? right) =>
        FieldsOf(left, right).All(field => JsonNode.DeepEquals(left?[field], right?[field]));

    public static IEnumerable<string> FieldsOf(params JsonNode?[] configs) =>
        configs.OfType<JsonObject>().SelectMany(config => config.Select(field => field.Key)).Distinct();

    private static string? TextOf(JsonNode? config, string field) =>
        (string?)config?[field] is { Length: > 0 } text ? text : null;
}
