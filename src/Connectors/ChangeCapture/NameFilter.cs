using System.Text.RegularExpressions;

namespace Platform.Connectors.ChangeCapture;

/// <summary>An include list or an exclude list.</summary>
internal sealed class NameFilter
{
    private readonly IReadOnlyList<Regex> _include;
    private readonly IReadOnlyList<Regex> _exclude = [];

    public NameFilter(Config config, ConfigKey<IReadOnlyList<Regex>> include, ConfigKey<IReadOnlyList<Regex>>? exclude = null)
    {
        _include = config.Get(include);
        if (exclude is null)
            return;
        _exclude = config.Get(exclude);
        if (_include.Count > 0 && _exclude.Count > 0)
            throw new ConfigException(exclude.Name, $"{exclude.Name} cannot be combined with {include.Name}. Remove one of them.");
    }

    public static bool Matches(IReadOnlyList<Regex> patterns, string name) => patterns.Any(pattern => pattern.IsMatch(name));

    public bool Allows(string name) => (_include.Count == 0 || Matches(_include, name)) && !Matches(_exclude, name);
}
