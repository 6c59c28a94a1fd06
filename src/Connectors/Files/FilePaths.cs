namespace Platform.Connectors.Files;

internal static class FilePaths
{
    /// <summary>Returns the full path. Tasks call it before each open, because a link can change its target.</summary>
    public static string Resolve(PluginContext context, ConfigKey key, string name)
    {
        var path = context.Files.Resolve(key, name);
        return Directory.Exists(path) ? throw key.Invalid(name, "The path is a directory. Name a file") : path;
    }
}
