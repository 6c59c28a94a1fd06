using System.Text.Json.Nodes;

namespace Platform.Connectors.Tests;

/// <summary>Connector configs from public repositories.</summary>
internal static class PublishedConfigs
{
    public static List<Config> Read(string family)
    {
        List<Config> configs = [.. Directory.GetFiles(ConnectContract.PathOf("configs"), $"{family}-*").Order().Select(ReadFile)];
        Assert.NotEmpty(configs);
        return configs;
    }

    /// <summary>Creates the built-in sink that a config names.</summary>
    public static SinkConnector SinkOf(Config config) =>
        (SinkConnector)Activator.CreateInstance(typeof(Connectors.Jdbc.JdbcSinkConnector).Assembly.ExportedTypes
        .Single(type => type.GetCustomAttributes(false).OfType<PluginAttribute>()
            .Any(plugin => plugin.Aliases.Append(plugin.Name).Contains(config.Values["connector.class"]))))!;

    private static Config ReadFile(string path)
    {
        if (path.EndsWith(".properties", StringComparison.Ordinal))
            return new([.. File.ReadLines(path).Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2).Select(pair => (pair[0], pair[1]))]);
        var request = JsonNode.Parse(File.ReadAllText(path))!;
        return new([.. (request["config"] ?? request).AsObject().Select(config => (config.Key, $"{config.Value}"))]);
    }
}
