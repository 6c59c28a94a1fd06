using Platform.Client;
using Platform.Client.Configuration;

namespace Platform.Hosting;

/// <summary>The one place where files with settings of clients are read: for every verb, the HTTP APIs and the dashboard.</summary>
internal static class ClientProperties
{
    private const string ApiTimeout = "default.api.timeout.ms";

    /// <summary>Reads the security configs and the API timeout in one pass, because the file can be a pipe.</summary>
    /// <exception cref="FormatException">A security config is wrong or missing.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static (ClientSecurity? Security, int? ApiTimeoutMs) ReadForCommand(string? path)
    {
        if (path is null)
            return (null, null);
        return PropertyReader.ReadFile(path, parsed =>
        {
            var properties = parsed.ToList();
            return (Warned(path, ClientSecurity.FromParsedFile(properties)), ReadApiTimeoutMs(path, properties));
        });
    }

    /// <summary>Reads the security configs and <c>isolation.level</c>, which applies to the REST proxy's reads.</summary>
    /// <exception cref="FormatException">A security config is wrong or missing.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static (ClientSecurity? Security, string? IsolationLevel) ReadForProxy(string? path)
    {
        if (path is null)
            return (null, null);
        return PropertyReader.ReadFile(path, parsed =>
        {
            var properties = parsed.ToList();
            string[] names = ["consumer.isolation.level", "isolation.level"];
            var reader = new PropertyReader(properties, names.Contains);
            return (Warned(path, ClientSecurity.FromParsedFile(properties)), reader.Text(names[0]) ?? reader.Text(names[1]));
        });
    }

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

    // Released versions accepted any value, so an invalid one is only a warning.
    private static int? ReadApiTimeoutMs(string path, List<KeyValuePair<string, string>> properties)
    {
        try
        {
            return new PropertyReader(properties, static name => name == ApiTimeout).Int32(min: 1, ApiTimeout);
        }
        catch (FormatException error)
        {
            ConsoleLogging.Warn($"{path}: {error.Message}. The command uses its default timeout");
            return null;
        }
    }

    private static ClientSecurity Warned(string where, ClientSecurity security)
    {
        foreach (var warning in security.Warnings)
            ConsoleLogging.Warn($"{where}: {warning}");
        return security;
    }
}
