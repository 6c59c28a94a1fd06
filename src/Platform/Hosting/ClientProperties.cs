using Platform.Client;

namespace Platform.Hosting;

/// <summary>The one place where files with settings of clients are read: for every verb, the HTTP APIs and the dashboard.</summary>
internal static class ClientProperties
{
    /// <summary>How to reach a secured cluster; null when no file is named. What has no effect is told on standard error.</summary>
    /// <exception cref="FormatException">A setting is wrong or missing.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static ClientSecurity? Read(string? path) => path is null ? null : Warned(path, ClientSecurity.FromProperties(path));

    /// <summary>The same for settings that stand among those of a cluster; null when there are none.</summary>
    /// <exception cref="FormatException">A setting is wrong or missing.</exception>
    public static ClientSecurity? Read(string cluster, IReadOnlyList<KeyValuePair<string, string>> settings)
    {
        try
        {
            return settings.Count == 0 ? null : Warned(cluster, ClientSecurity.FromSettings(settings));
        }
        catch (FormatException error)
        {
            throw new FormatException($"{cluster}: {error.Message}", error);
        }
    }

    /// <summary>The properties of a file as they are written. The last value of a repeated name wins.</summary>
    /// <exception cref="FormatException">The file is not a properties file.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static SortedDictionary<string, string> Load(string path)
    {
        var properties = new SortedDictionary<string, string>(StringComparer.Ordinal);
        try
        {
            foreach (var (name, value) in PropertiesFile.Parse(PropertiesFile.Decode(File.ReadAllBytes(path))))
                properties[name] = value;
            return properties;
        }
        catch (FormatException error)
        {
            throw new FormatException($"{path}: {error.Message}", error);
        }
    }

    private static ClientSecurity Warned(string where, ClientSecurity security)
    {
        foreach (var warning in security.Warnings)
            ConsoleLogging.Warn($"{where}: {warning}");
        return security;
    }
}
