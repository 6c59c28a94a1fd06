using System.Reflection;
using Platform.Client.Binding;

namespace Platform.Connect.Plugins;

/// <summary>The built-in plugins and those in <c>plugin.path</c>. Nothing is loaded before the first use, and a plugin that is added to
/// the path later is found without a restart.</summary>
/// <param name="builtIn">Loads the assemblies that belong to the binary.</param>
/// <param name="pluginPath">Directories that are plugins or contain plugins.</param>
/// <param name="logger">Gets a warning for each plugin that cannot be loaded.</param>
internal sealed class PluginCatalog(Func<IEnumerable<Assembly>> builtIn, IReadOnlyList<string> pluginPath, ILogger logger)
{
    private const string DependencyFile = ".deps.json";

    private readonly Lock _lock = new();
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private IReadOnlyList<PluginInfo>? _plugins;

    /// <summary>All plugins, after a new search of the plugin path.</summary>
    public IReadOnlyList<PluginInfo> Scan()
    {
        lock (_lock)
        {
            var found = (_plugins ?? builtIn().SelectMany(PluginInfo.In)).Concat(pluginPath.SelectMany(LoadNewIn));
            return _plugins = [.. found.OrderBy(plugin => plugin.Kind).ThenBy(plugin => plugin.Name, StringComparer.Ordinal).ThenByDescending(Rank)];
        }
    }

    /// <summary>Finds the plugin that the config <paramref name="key"/> names.</summary>
    /// <exception cref="ConfigException">No plugin of these kinds has the name, several have it, or the version is not installed.</exception>
    public PluginInfo Find(ConfigKey key, string name, string? version, params PluginKind[] kinds)
    {
        var matches = Named(_plugins ?? [], name, kinds);
        if (matches.Count == 0 || version is not null)
            matches = Named(Scan(), name, kinds);
        if (matches.Count == 0)
            throw key.Invalid(name, $"Class {name} could not be found. {Advice(name, kinds)}");
        if (matches.Select(plugin => plugin.Name).Distinct().ToList() is { Count: > 1 } names)
            throw key.Invalid(name, $"More than one plugin has this name. Use the full name: {string.Join(", ", names)}");

        // A config from a Java cluster names the version of the Java plugin, which says nothing about a sole installed one.
        if (matches.Count == 1 || version is null or "latest")
            return matches[0];
        return matches.Find(plugin => plugin.Version == version.Trim('[', ']'))
            ?? throw key.Invalid(name, $"Version {version} is not installed. Use one of {string.Join(", ", matches.Select(plugin => plugin.Version))}");
    }

    private static List<PluginInfo> Named(IReadOnlyList<PluginInfo> plugins, string name, PluginKind[] kinds)
    {
        var candidates = plugins.Where(plugin => kinds.Contains(plugin.Kind)).ToList();
        var exact = candidates.FindAll(plugin => plugin.FullNames.Contains(name));
        return exact.Count > 0 ? exact : candidates.FindAll(plugin => plugin.ShortNames.Contains(name));
    }

    private static Version Rank(PluginInfo plugin) => Version.TryParse(plugin.Version.Split('-')[0] + ".0", out var version) ? version : new Version();

    private string Advice(string name, PluginKind[] kinds)
    {
        var simpleName = name[(name.LastIndexOf('.') + 1)..];
        var nearest = Scan().Where(plugin => kinds.Contains(plugin.Kind))
            .Select(plugin => (plugin.Name, Typos: plugin.ShortNames.Min(other => EditDistance.Between(simpleName, other))))
            .Where(plugin => plugin.Typos <= 2)
            .OrderBy(plugin => plugin.Typos).Select(plugin => plugin.Name).FirstOrDefault();
        return nearest is null
            ? "GET /connector-plugins?connectorsOnly=false lists the installed plugins. Java plugins cannot be loaded"
            : $"Did you mean {nearest}?";
    }

    private List<PluginInfo> LoadNewIn(string directory)
    {
        var plugins = new List<PluginInfo>();
        try
        {
            foreach (var candidate in Directory.GetDirectories(directory).Prepend(directory))
            {
                foreach (var dependencies in Directory.GetFiles(candidate, $"*{DependencyFile}").Where(_seen.Add))
                    plugins.AddRange(Load(Path.GetFullPath(dependencies[..^DependencyFile.Length] + ".dll")));
                if (Directory.EnumerateFiles(candidate, "*.jar").Any() && _seen.Add(candidate))
                    logger.LogWarning("plugin.path: {Directory} contains Java plugins, which this worker cannot load", candidate);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (_seen.Add(directory))
                logger.LogWarning("plugin.path: {Directory} is not a readable directory: {Reason}", directory, error.Message);
        }
        return plugins;
    }

    private List<PluginInfo> Load(string entryAssembly)
    {
        try
        {
            List<PluginInfo> plugins = [.. PluginInfo.In(new PluginLoadContext(entryAssembly).LoadFromAssemblyPath(entryAssembly))];
            if (plugins.Count == 0)
                logger.LogWarning("plugin.path: {Assembly} has no public class with a [Plugin] attribute", entryAssembly);
            return plugins;
        }
        catch (Exception error) when (error is IOException or BadImageFormatException or TypeLoadException or InvalidOperationException)
        {
            logger.LogWarning("plugin.path: {Assembly} cannot be loaded. Correct it and restart the worker: {Reason}", entryAssembly, error.Message);
            return [];
        }
    }
}
