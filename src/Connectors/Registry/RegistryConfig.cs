using Platform.Client.Configuration;
using Platform.Serialization.Registry;
using Platform.Serialization.Serializers;

namespace Platform.Connectors.Registry;

/// <summary>The configs that the three schema registry converters share.</summary>
internal static class RegistryConfig
{
    public static readonly ConfigKey<string> Url = ConfigKey.String("schema.registry.url", "The URLs of the schema registry, separated by commas.");

    public static readonly ConfigKey<string?> UserInfo = ConfigKey.Password("basic.auth.user.info", "The registry's credentials, as user:password.")
        .WithAliases("schema.registry.basic.auth.user.info");

    public static readonly ConfigKey<string?> BearerToken = ConfigKey.Password("bearer.auth.token", "A bearer token for the registry.")
        .WithAliases("schema.registry.bearer.auth.token");

    public static readonly ConfigKey<bool> AutoRegister = ConfigKey.Boolean("auto.register.schemas", "Whether new schemas are registered.", true);

    public static readonly ConfigKey<bool> UseLatest = ConfigKey.Boolean("use.latest.version",
        "Whether records are written with the latest version of the subject. It requires auto.register.schemas=false.", false);

    public static readonly ConfigKey<int> UseSchemaId = ConfigKey.Int32("use.schema.id",
        "The id of the schema that records are written with; -1 for none. It requires auto.register.schemas=false.", -1, min: -1);

    public static readonly ConfigKey<bool> Normalize = ConfigKey.Boolean("normalize.schemas", "Whether the registry normalizes schemas.", false);
    public static readonly ConfigKey<SubjectNameStrategy> KeyStrategy = Strategy("key");
    public static readonly ConfigKey<SubjectNameStrategy> ValueStrategy = Strategy("value");

    public static readonly ConfigKey<bool> KeepNulls = ConfigKey.Boolean("ignore.default.for.nullables",
        "Whether null stays null in an optional field that has a default value.", false);

    public static readonly ConfigKey<int> CacheSize =
        ConfigKey.Int32("schemas.cache.config", "The maximum number of schemas that the converter caches.", 1000, min: 1)
        .WithAliases("schemas.cache.size");

    public static readonly string[] Prefixes = ["schema.registry.", "basic.auth.", "bearer.auth.", "latest.cache."];

    /// <summary>Confluent's configs that change the data and are not implemented, with the one value that is accepted.</summary>
    private static readonly Dictionary<string, string> Unsupported = new()
    {
        ["allow.optional.map.keys"] = "false",
        ["discard.type.doc.default"] = "false",
        ["flatten.singleton.unions"] = "false",
        ["flatten.unions"] = "false",
        ["generalized.sum.type.support"] = "false",
        ["generate.index.for.unions"] = "true",
        ["generate.struct.for.nulls"] = "false",
        ["int.for.enums"] = "false",
        ["wrapper.for.raw.primitives"] = "true",
        ["use.latest.with.metadata"] = "",
        ["use.schema.guid"] = "",
        ["rule.executors"] = "",
        ["context.name.strategy"] = "io.confluent.kafka.serializers.context.NullContextNameStrategy",
        ["key.schema.id.serializer"] = "io.confluent.kafka.serializers.schema.id.PrefixSchemaIdSerializer",
        ["value.schema.id.serializer"] = "io.confluent.kafka.serializers.schema.id.PrefixSchemaIdSerializer",
    };

    public static SchemaRegistryOptions ClientOptions(PluginContext context)
    {
        context.Config.Get(Url);
        RejectUnsupported(context.Config);
        // Passing all configs would let a connector declare config providers of its own.
        var properties = context.Config.Values.Where(property => PropertyGroups.Of(property.Key) == PropertyGroup.Registry)
            .Select(property => KeyValuePair.Create(property.Key, IsPath(property)
                ? context.Files.Resolve(ConfigKey.String(property.Key, ""), property.Value.Trim())
                : property.Value)).ToList();
        try
        {
            var options = SchemaRegistryOptions.FromProperties(properties);
            foreach (var warning in options.Warnings)
                context.Logger.LogWarning("{Warning}", warning);
            return options with { TimeProvider = context.Time };
        }
        catch (FormatException error)
        {
            throw new ConfigException(Url.Name, $"Invalid schema registry configuration: {error.Message}");
        }
    }

    // As in Confluent's serializers, automatic registration takes precedence.
    public static RegistrySerdeOptions SerdeOptions(Config config) => new()
    {
        AutoRegisterSchemas = config.Get(AutoRegister),
        UseLatestVersion = config.Get(UseLatest) && !config.Get(AutoRegister),
        UseSchemaId = config.Get(UseSchemaId) is var id and >= 0 && !config.Get(AutoRegister) ? id : null,
        NormalizeSchemas = config.Get(Normalize),
    };

    private static bool IsPath(KeyValuePair<string, string> property) =>
        !string.IsNullOrWhiteSpace(property.Value) && property.Key.EndsWith(".location", StringComparison.Ordinal);

    private static void RejectUnsupported(Config config)
    {
        foreach (var (name, value) in config.Values)
        {
            var accepted = name.StartsWith("rule.executors", StringComparison.Ordinal) ? "" : Unsupported.GetValueOrDefault(name);
            if (accepted is not null && !string.IsNullOrWhiteSpace(value) && !value.Trim().Equals(accepted, StringComparison.OrdinalIgnoreCase))
                throw new ConfigException(name, $"This converter does not support {name} with that value. Remove the config.");
        }
    }

    private static ConfigKey<SubjectNameStrategy> Strategy(string part)
    {
        var strategies = Enum.GetValues<SubjectNameStrategy>().ToDictionary(strategy => $"io.confluent.kafka.serializers.subject.{strategy}NameStrategy");
        return ConfigKey.Choice($"{part}.subject.name.strategy", $"How the subject of a {part} is named.", strategies.Keys.First(), [.. strategies.Keys])
            .Select(name => strategies[name]);
    }
}
