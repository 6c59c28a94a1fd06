namespace Platform.Connect.Mappings;

/// <summary>Replaces null with the schema's default, as Kafka does. That changes data, so it logs a warning once for each field.</summary>
/// <param name="isEnabled">Whether null is replaced.</param>
/// <param name="remedy">The config and value that keep null.</param>
/// <param name="logger">The plugin's logger.</param>
internal sealed class NullDefaults(bool isEnabled, string remedy, ILogger logger)
{
    public static readonly ConfigKey<bool> Replace = ConfigKey.Boolean("replace.null.with.default",
        "Whether null is replaced with the default value of its schema. Set it to false to keep null.", true);

    public const string DebeziumEnum = "io.debezium.data.Enum";

    private const int MaxWarnings = 1000;

    private readonly HashSet<string> _reported = [];

    public static NullDefaults Never { get; } = new(false, "", Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance);

    public static NullDefaults From(PluginContext context) => new(context.Config.Get(Replace), $"{Replace.Name}=false", context.Logger);

    /// <summary>Returns the value, or the default in place of null.</summary>
    public Value Apply(Schema? schema, Value value, string? field)
    {
        if (!value.IsNull || !isEnabled || schema is null || schema.Default.IsNull)
            return value;
        field ??= "(whole value)";
        // Debezium's own marker is null in every change, and its default has the same meaning.
        var isSnapshotMarker = field == "snapshot" && schema.Name == DebeziumEnum;
        if (schema.IsOptional && !isSnapshotMarker && _reported.Count < MaxWarnings && _reported.Add(field))
            logger.LogWarning("Replaced null in the field {Field} with the default value of its schema. Set {Config} to keep null.", field, remedy);
        return schema.Default;
    }
}
