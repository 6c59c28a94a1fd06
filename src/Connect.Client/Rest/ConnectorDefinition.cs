using System.Text.Json;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;

namespace Platform.Connect.Rest;

/// <summary>A connector as a user describes it, in a request or in a file.</summary>
/// <param name="Name">The name; empty if there is none.</param>
/// <param name="Config">The configs.</param>
/// <param name="InitialState">The state of a new connector, or null for the default.</param>
/// <remarks>Each method throws <see cref="FormatException"/> for input of another shape.</remarks>
internal sealed record ConnectorDefinition(string Name, Properties Config, TargetState? InitialState)
{
    private const string ConfigField = "config";

    /// <summary>Reads <c>{"name", "config", "initial_state"}</c>.</summary>
    public static ConnectorDefinition FromRequest(JsonElement json)
    {
        RequireObject(json);
        var definition = new ConnectorDefinition("", new Dictionary<string, string>(), null);
        foreach (var field in json.EnumerateObject().Where(field => field.Value.ValueKind != JsonValueKind.Null))
        {
            definition = field.Name switch
            {
                "name" => definition with { Name = TextOf(field)!.Trim() },
                ConfigField => definition with { Config = ReadConfig(field.Value) },
                "initial_state" => definition with { InitialState = ParseState(TextOf(field)!) },
                _ => throw new FormatException($"Unrecognized field \"{field.Name}\". The fields are name, config and initial_state; "
                    + "the connector's configs belong in config."),
            };
        }
        return definition;
    }

    /// <summary>Reads a properties file, or a JSON file with a request or with only the configs.</summary>
    public static ConnectorDefinition FromFile(byte[] content)
    {
        var text = PropertiesFile.Decode(content);
        if (!IsMeantAsJson(text))
            return FromConfig(new Config(PropertiesFile.Parse(text)).Values);
        try
        {
            var json = JsonElement.Parse(text, new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
            RequireObject(json);
            var isRequest = json.TryGetProperty(ConfigField, out var config) && config.ValueKind == JsonValueKind.Object;
            var definition = isRequest ? FromRequest(json) : FromConfig(ReadConfig(json));
            return definition.Name.Length > 0 ? definition : FromConfig(definition.Config) with { InitialState = definition.InitialState };
        }
        catch (JsonException error)
        {
            var hint = text.TrimStart().StartsWith('#') ? " A comment in JSON starts with //, not with #." : "";
            throw new FormatException($"Malformed JSON at line {error.LineNumber + 1}, byte {error.BytePositionInLine + 1}.{hint}", error);
        }
    }

    // Any text is a valid properties file, so JSON below a comment would be misread without an error.
    private static bool IsMeantAsJson(string text) => text
        .Split(['\n', '\r'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .FirstOrDefault(line => line is not (['#' or '!', ..] or ['/', '/', ..])) is ['{' or '[', ..] or ['/', '*', ..];

    /// <summary>Reads a flat object. Numbers and booleans become text, and the last value of a repeated name wins, as in Apache Kafka.</summary>
    public static Properties ReadConfig(JsonElement json) => ReadPatch(json).ToDictionary(
        config => config.Key,
        config => config.Value ?? throw new FormatException($"The value of {config.Key} is null. Remove the config, or use PATCH to unset it."));

    /// <summary>As <see cref="ReadConfig"/>, but a value may be null.</summary>
    public static IReadOnlyDictionary<string, string?> ReadPatch(JsonElement json)
    {
        RequireObject(json);
        var configs = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var field in json.EnumerateObject())
            configs[field.Name] = TextOf(field);
        return configs;
    }

    public CreateConnectorRequest ToRequest() =>
        new(Name, Config, InitialState is null or TargetState.Started ? null : InitialState.Value.ToString().ToUpperInvariant());

    private static ConnectorDefinition FromConfig(Properties config) => new(config.GetValueOrDefault(ConnectorKeys.Name.Name, "").Trim(), config, null);

    private static void RequireObject(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw new FormatException($"Expected a JSON object, not a value of the type {json.ValueKind}.");
    }

    private static string? TextOf(JsonProperty field) => field.Value.ValueKind switch
    {
        JsonValueKind.String or JsonValueKind.Null => field.Value.GetString(),
        JsonValueKind.Object when field.Name == ConfigField =>
            throw new FormatException("This request takes the configs as one flat object. Remove the enclosing \"config\"."),
        JsonValueKind.Object or JsonValueKind.Array =>
            throw new FormatException($"The value of {field.Name} must be a string, a number or a boolean. Write a list as \"a,b\"."),
        _ => field.Value.GetRawText(),
    };

    private static TargetState ParseState(string text) => text.ToUpperInvariant() switch
    {
        "RUNNING" => TargetState.Started,
        "PAUSED" => TargetState.Paused,
        "STOPPED" => TargetState.Stopped,
        _ => throw new FormatException($"initial_state must be RUNNING, PAUSED or STOPPED, not '{text}'."),
    };
}
