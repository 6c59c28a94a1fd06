namespace Platform.Connect;

/// <summary>The configs of one plugin, with the variables of config providers resolved.</summary>
public sealed class Config
{
    /// <summary>The text that stands for a secret.</summary>
    public const string Mask = "[hidden]";

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <summary>Copies the configs. The last value of a repeated name wins.</summary>
    public Config(IEnumerable<KeyValuePair<string, string>> values)
    {
        foreach (var (name, value) in values)
            _values[name] = value;
    }

    /// <summary>Creates configs from pairs of name and value.</summary>
    public Config(params (string Name, string Value)[] values)
        : this(values.Select(pair => KeyValuePair.Create(pair.Name, pair.Value)))
    {
    }

    /// <summary>All configs, as they were written.</summary>
    public IReadOnlyDictionary<string, string> Values => _values;

    /// <summary>Parses a config. Read it once when the plugin starts, not for each record.</summary>
    /// <exception cref="ConfigException">The value is missing or invalid.</exception>
    public T Get<T>(ConfigKey<T> key) => key.Read(this);

    /// <summary>Whether the config is set under its name or an alias, and is not empty.</summary>
    public bool IsSet(ConfigKey key) => !string.IsNullOrEmpty(TextOf(key));

    /// <summary>Returns the configs whose names start with a prefix, without that prefix.</summary>
    public Config WithPrefix(string prefix) => new(_values
        .Where(config => config.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Select(config => KeyValuePair.Create(config.Key[prefix.Length..], config.Value)));

    /// <summary>Returns a copy in which <paramref name="overrides"/> are added or replace existing values.</summary>
    public Config With(IEnumerable<KeyValuePair<string, string>> overrides) => new(_values.Concat(overrides));

    /// <summary>The trimmed text under the key's name or its first alias that is set; null if there is none.</summary>
    internal string? TextOf(ConfigKey key)
    {
        if (_values.TryGetValue(key.Name, out var text))
            return text.Trim();
        return key.Aliases.Select(alias => _values.GetValueOrDefault(alias)).FirstOrDefault(value => value is not null)?.Trim();
    }
}
