using Platform.Client.Security;

namespace Platform.Connectors.Links;

/// <summary>Applies the worker's file policy to the configs of Kafka clients, which open files themselves.</summary>
internal static class ClientFiles
{
    /// <summary>Returns the configs with full paths.</summary>
    /// <exception cref="ConfigException">The worker does not allow a path.</exception>
    public static Config Resolve(Config config, FileAccessPolicy files)
    {
        var resolved = new Dictionary<string, string>();
        foreach (var (name, text) in config.Values.Where(one => !string.IsNullOrWhiteSpace(one.Value)))
        {
            var key = ConfigKey.String(name, "");
            var value = text.Trim();
            if (NamesFile(name))
                resolved[name] = files.Resolve(key, value);
            else if (name.EndsWith(".token.endpoint.url", StringComparison.Ordinal)
                && ProviderUrl.Parse(value) is { IsFile: true } url)
                RequireAllowed(key, url.LocalPath, files);
            else if (name.EndsWith(".sasl.jaas.config", StringComparison.Ordinal))
                RequireAllowedOptions(key, value, files);
        }
        return config.With(resolved);
    }

    private static bool NamesFile(string name) => name is "keyTab" or "ticketCache"
        || name.EndsWith(".location", StringComparison.Ordinal) || name.EndsWith(".keytab", StringComparison.Ordinal);

    private static void RequireAllowedOptions(ConfigKey key, string jaas, FileAccessPolicy files)
    {
        JaasEntry entry;
        try
        {
            entry = JaasEntry.Parse(jaas);
        }
        catch (FormatException)
        {
            // No client can use this entry, and the client that tries reports why.
            return;
        }
        foreach (var (_, path) in entry.Options.Where(option => NamesFile(option.Key)))
            RequireAllowed(key, path, files);
    }

    // A path inside another value is not replaced, so the client must open the same file that was checked.
    private static void RequireAllowed(ConfigKey key, string path, FileAccessPolicy files)
    {
        if (!Path.IsPathRooted(path))
            throw new ConfigException(key.Name, $"The path '{path}' must be absolute.");
        files.Resolve(key, path);
    }
}
