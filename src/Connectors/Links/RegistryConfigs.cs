using System.Text.Json.Nodes;
using Platform.Operations.Admin;

namespace Platform.Connectors.Links;

/// <summary>Copies the configs of a registry and of its subjects, which can also have encryption rules.</summary>
internal static class RegistryConfigs
{
    private const string CompatibilityField = "compatibilityLevel";

    private const string DefaultLevel = "BACKWARD";

    /// <summary>The switches that are on unless a config turns them off.</summary>
    private static readonly string[] OnByDefault = ["validateNewSchemas", "validateRules"];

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
        return (string?)config?["alias"] is { Length: > 0 } alias ? alias : null;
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

    /// <summary>Returns the difference that remains, or null.</summary>
    /// <param name="source">The source's registry.</param>
    /// <param name="target">The target's registry.</param>
    /// <param name="hasOwnSubjects">Whether the config would also apply to subjects that the source lacks.</param>
    /// <param name="isDryRun">Whether nothing is changed.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public static async Task<string?> CopyGlobalAsync(LinkedRegistry source, LinkedRegistry target,
        bool hasOwnSubjects, bool isDryRun, CancellationToken cancellation)
    {
        if (await source.SendAsync(HttpMethod.Get, "config", null, cancellation) is not JsonObject wanted
            || await target.SendAsync(HttpMethod.Get, "config", null, cancellation) is not JsonObject current)
            return null;
        var different = FieldsOf(wanted, current)
            .Where(field => !JsonNode.DeepEquals(GlobalValueOf(wanted, field), GlobalValueOf(current, field))).ToList();
        if (different.Count == 0)
            return null;
        var isUnchanged = (string?)current[CompatibilityField] == DefaultLevel
            && different.TrueForAll(field => field == CompatibilityField || GlobalValueOf(current, field) is null);
        if (hasOwnSubjects || !isUnchanged)
        {
            return $"The target's registry keeps its global config, which differs in {string.Join(", ", different)}. "
                + $"Change it there, or remove {LinkCreation.RegistryService} from the link's config services.";
        }
        if (!isDryRun)
            await target.SendAsync(HttpMethod.Put, "config", RequestOf(wanted), cancellation);
        return null;
    }

    /// <summary>Whether two configs of a subject are equal. Null is the absence of a config.</summary>
    public static bool AreEqual(JsonNode? left, JsonNode? right) =>
        FieldsOf(left, right).All(field => JsonNode.DeepEquals(left?[field], right?[field]));

    private static IEnumerable<string> FieldsOf(params JsonNode?[] configs) =>
        configs.OfType<JsonObject>().SelectMany(config => config.Select(field => field.Key)).Distinct();

    // Registries differ in whether they return a switch that has its default.
    private static JsonNode? GlobalValueOf(JsonObject config, string field) =>
        JsonNode.DeepEquals(config[field], OnByDefault.Contains(field)) ? null : config[field];
}
