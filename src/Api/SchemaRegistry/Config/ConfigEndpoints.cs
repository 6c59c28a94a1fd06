using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;

namespace Platform.Api.SchemaRegistry.Config;

/// <summary>Settings, globally, of contexts and of subjects.</summary>
internal static class ConfigEndpoints
{
    public static RouteGroupBuilder MapConfig(this RouteGroupBuilder registry)
    {
        var config = registry.MapGroup("/config").WithTags("Config (v1)");
        config.MapGet("", GetGlobal).WithName("getTopLevelConfig").WithSummary("Get the global config");
        config.MapPut("", SetGlobalAsync).WithName("updateTopLevelConfig").RunsAtLeader().Takes<ConfigRequest>()
            .WithSummary("Update the global config");
        config.MapDelete("", ResetGlobalAsync).WithName("deleteTopLevelConfig").RunsAtLeader()
            .WithSummary("Reset the global config to its defaults");
        config.MapGet("/{subject}", Get).WithName("getSubjectLevelConfig").WithSummary("Get the config of a subject");
        config.MapPut("/{subject}", SetAsync).WithName("updateSubjectLevelConfig").RunsAtLeader().Takes<ConfigRequest>()
            .WithSummary("Update the config of a subject");
        config.MapDelete("/{subject}", ResetAsync).WithName("deleteSubjectConfig").RunsAtLeader()
            .WithSummary("Delete the config of a subject, so that the global config applies");
        return registry;
    }

    private static RegistryAnswer<RegistryConfig> GetGlobal(RegistryReader registry) =>
        new(registry.EffectiveConfig(SchemaStore.Global));

    private static Task<RegistryAnswer<ConfigRequest>> SetGlobalAsync(
        HttpContext context, RegistryReader registry, RegistryWriter writer, CancellationToken cancellation) =>
        ChangeAsync(context, registry, writer, SchemaStore.Global, cancellation);

    private static async Task<RegistryAnswer<RegistryConfig>> ResetGlobalAsync(
        RegistryReader registry, RegistryWriter writer, CancellationToken cancellation)
    {
        var old = registry.EffectiveConfig(SchemaStore.Global);
        await writer.SetConfigAsync(SchemaStore.Global, _ => null, cancellation);
        return new(old);
    }

    private static RegistryAnswer<RegistryConfig> Get(string subject, RegistryReader registry, bool? defaultToGlobal)
    {
        var key = SettingKeys.From(subject);
        if (defaultToGlobal == true || key.Length == 0)
            return new(registry.EffectiveConfig(key));
        return new(registry.Store.ConfigOf(key) ?? throw RegistryProblems.LevelNotConfigured(key));
    }

    private static Task<RegistryAnswer<ConfigRequest>> SetAsync(
        HttpContext context, string subject, RegistryReader registry, RegistryWriter writer, CancellationToken cancellation) =>
        ChangeAsync(context, registry, writer, SettingKeys.From(subject), cancellation);

    private static async Task<RegistryAnswer<RegistryConfig>> ResetAsync(
        string subject, RegistryReader registry, RegistryWriter writer, CancellationToken cancellation)
    {
        var key = SettingKeys.From(subject);
        var old = registry.Store.ConfigOf(key) ?? throw RegistryProblems.SubjectNotFound(key);
        await writer.SetConfigAsync(key, _ => null, cancellation);
        return new(old);
    }

    private static async Task<RegistryAnswer<ConfigRequest>> ChangeAsync(
        HttpContext context, RegistryReader registry, RegistryWriter writer, string key, CancellationToken cancellation)
    {
        var change = await ConfigChange.ReadAsync(context);
        var changed = new RegistryConfig();
        await writer.SetConfigAsync(key, old =>
        {
            changed = change.Apply(old);
            change.CheckTogether(registry.EffectiveConfig(key, changed).Rules);
            return changed;
        }, cancellation);
        return new(ConfigRequest.From(changed));
    }
}
