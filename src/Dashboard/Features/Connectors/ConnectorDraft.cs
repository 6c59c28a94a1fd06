using System.Collections.Immutable;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Rest;

namespace Platform.Dashboard.Features.Connectors;

/// <summary>The configs in the editor. Stored secrets are masked in them.</summary>
internal sealed record ConnectorDraft
{
    private static readonly ImmutableSortedDictionary<string, string> Empty = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
    private static readonly string NameKey = ConnectorKeys.Name.Name;

    private static readonly ConnectJson Indented =
        new(new JsonSerializerOptions(ConnectJson.Default.Options) { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });

    public ImmutableSortedDictionary<string, string> Config { get; private init; } = Empty;

    public TargetState? InitialState { get; private init; }

    public string Name => Config.GetValueOrDefault(NameKey, "");

    public string? Class => ConnectClient.ClassOf(Config);

    public bool IsNew => Original is null;

    /// <summary>The masked configs of an existing connector when the editor was opened.</summary>
    private ImmutableSortedDictionary<string, string>? Original { get; init; }

    public static ConnectorDraft ForNew(string? plugin) =>
        new() { Config = string.IsNullOrEmpty(plugin) ? Empty : Empty.Add(ConnectorKeys.Class.Name, plugin) };

    public static ConnectorDraft ForExisting(string name, IReadOnlyDictionary<string, string> masked)
    {
        var config = Empty.SetItems(masked).SetItem(NameKey, name);
        return new ConnectorDraft { Config = config, Original = config };
    }

    public bool IsBasedOn(IReadOnlyDictionary<string, string> masked) => Original?.SequenceEqual(ForExisting(Name, masked).Config) == true;

    public string ToJson() => Config.IsEmpty
        ? "" : JsonSerializer.Serialize(new ConnectorDefinition(Name, Config.Remove(NameKey), InitialState).ToRequest(), Indented.CreateConnectorRequest);

    /// <summary>Replaces all configs with those in JSON or in properties format.</summary>
    /// <exception cref="FormatException">The text is malformed, or renames an existing connector.</exception>
    public ConnectorDraft WithText(string text)
    {
        var parsed = Parse(text);
        return WithConfig(Empty.SetItems(parsed.Config), parsed.Name) with { InitialState = parsed.InitialState };
    }

    /// <summary>Applies the fields of the form, and then the additional configs. An emptied field removes its config.</summary>
    /// <exception cref="FormatException">The additional configs are malformed, or rename an existing connector.</exception>
    public ConnectorDraft WithFields(IEnumerable<KeyValuePair<string, string>> fields, string additional)
    {
        var config = Config;
        foreach (var (name, value) in fields)
        {
            // Browsers normalize line breaks. A field that the user has not changed keeps its exact value, also an empty one.
            if (config.TryGetValue(name, out var shown) && shown.ReplaceLineEndings() == value.ReplaceLineEndings())
                continue;
            config = value.Length == 0 ? config.Remove(name) : config.SetItem(name, value);
        }
        config = config.SetItems(Parse(additional).Config);
        return WithConfig(config, config.GetValueOrDefault(NameKey, "").Trim());
    }

    private static ConnectorDefinition Parse(string text) => ConnectorDefinition.FromFile(Encoding.UTF8.GetBytes(text));

    private ConnectorDraft WithConfig(ImmutableSortedDictionary<string, string> config, string name)
    {
        if (IsNew)
            return this with { Config = name.Length == 0 ? config.Remove(NameKey) : config.SetItem(NameKey, name) };
        if (name.Length > 0 && name != Name.Trim())
            throw new FormatException($"A connector cannot be renamed. Set {NameKey} to {Name}, or create another connector.");
        return this with { Config = config.SetItem(NameKey, Name) };
    }
}
