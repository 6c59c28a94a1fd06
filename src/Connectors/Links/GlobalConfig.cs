using System.Text.Json.Nodes;
using Platform.Operations.Admin;

namespace Platform.Connectors.Links;

/// <summary>Follows the source's global registry config, unless the target has its own. Not thread-safe.</summary>
internal sealed class GlobalConfig(LinkedRegistry source, LinkedRegistry target)
{
    private const string Path = "config";

    /// <summary>The switches that are on unless a config turns them off.</summary>
    private static readonly string[] OnByDefault = ["validateNewSchemas", "validateRules"];

    /// <summary>The config that both registries last had. Until then, it is that of a new registry.</summary>
    private JsonObject _common = new() { [RegistryConfigs.CompatibilityField] = "BACKWARD" };

    /// <summary>Returns the difference that remains, or null.</summary>
    /// <param name="hasOwnSubjects">Whether the config would also apply to subjects that the source lacks.</param>
    /// <param name="isDryRun">Whether nothing is changed.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task<string?> CopyAsync(bool hasOwnSubjects, bool isDryRun, CancellationToken cancellation)
    {
        if (await source.SendAsync(HttpMethod.Get, Path, null, cancellation) is not JsonObject wanted
            || await target.SendAsync(HttpMethod.Get, Path, null, cancellation) is not JsonObject current)
            return null;
        var different = DifferentFields(wanted, current);
        var isChangedInTarget = different.Intersect(DifferentFields(_common, current)).Any();
        if (different.Count > 0 && (hasOwnSubjects || isChangedInTarget))
        {
            return $"The target's registry keeps its global config, which differs in {string.Join(", ", different)}. "
                + $"Change it there, or remove {LinkCreation.RegistryService} from the link's config services.";
        }
        if (different.Count > 0 && !isDryRun)
            await target.SendAsync(HttpMethod.Put, Path, RegistryConfigs.RequestOf(wanted, current), cancellation);
        _common = wanted;
        return null;
    }

    private static List<string> DifferentFields(JsonObject left, JsonObject right) =>
    [
        .. RegistryConfigs.FieldsOf(left, right)
            .Where(field => !JsonNode.DeepEquals(ValueOf(left, field), ValueOf(right, field))),
    ];

    // Registries differ in whether they return a switch that has its default.
    private static JsonNode? ValueOf(JsonObject config, string field) =>
        JsonNode.DeepEquals(config[field], OnByDefault.Contains(field)) ? null : config[field];
}
