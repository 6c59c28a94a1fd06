using Platform.Connect.Mappings;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Removes and renames fields.</summary>
public abstract class ReplaceField : PartTransformation
{
    private const string Purpose = "field replacement";

    private static readonly ConfigKey<IReadOnlyList<string>> Exclude =
        ConfigKey.List("exclude", "The fields to remove. It takes precedence over include.") with { Aliases = ["blacklist"] };

    private static readonly ConfigKey<IReadOnlyList<string>> Include =
        ConfigKey.List("include", "The fields to keep. The default is all fields.") with { Aliases = ["whitelist"] };

    private static readonly ConfigKey<Dictionary<string, string>> Renames = ConfigKey.List("renames", "Pairs of old:new field names.").Select(ParseRenames);

    private readonly SchemaCache<Projection> _projections;
    private readonly List<KeyValuePair<Value, Value>> _entries = [];
    private HashSet<string> _exclude = [];
    private HashSet<string> _include = [];
    private Dictionary<string, string> _renames = [];

    private protected ReplaceField(bool isKey)
        : base(isKey) => _projections = new(schema => Projection.Where(schema, Keeps, Rename));

    private protected override void ReadConfig(PluginContext context)
    {
        _exclude = [.. context.Config.Get(Exclude)];
        _include = [.. context.Config.Get(Include)];
        _renames = context.Config.Get(Renames);
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Value.IsNull)
            return data;
        if (data.Schema is { } schema)
            return _projections[schema].Apply(schema, Members.RequireStruct(data.Value, Purpose), Defaults);
        _entries.Clear();
        foreach (var (key, value) in Members.RequireMap(data.Value, Purpose))
        {
            if (key.ToString() is var name && Keeps(name))
                _entries.Add(new(Rename(name), value));
        }
        return new(null, MapBuilder.Build(_entries));
    }

    private static Dictionary<string, string> ParseRenames(IReadOnlyList<string> pairs)
    {
        var renames = new Dictionary<string, string>();
        foreach (var pair in pairs)
        {
            if (pair.Split(':') is not [var oldName, { Length: > 0 } newName])
                throw new FormatException($"Invalid rename mapping: {pair}. Write old:new");
            renames[oldName] = newName;
        }
        return renames;
    }

    private bool Keeps(string name) => !_exclude.Contains(name) && (_include.Count == 0 || _include.Contains(name));

    private string Rename(string name) => _renames.GetValueOrDefault(name, name);
}

/// <summary>Applies <see cref="ReplaceField"/> to the key.</summary>
[Plugin(Package + "ReplaceField$Key")]
public sealed class ReplaceFieldKey() : ReplaceField(isKey: true);

/// <summary>Applies <see cref="ReplaceField"/> to the value.</summary>
[Plugin(Package + "ReplaceField$Value")]
public sealed class ReplaceFieldValue() : ReplaceField(isKey: false);
