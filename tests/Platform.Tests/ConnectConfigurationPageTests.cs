using System.Text;
using Platform.Connect;
using Platform.Connect.Configuration;
using Platform.Connect.Plugins;
using Platform.Connect.Server;
using Platform.Hosting;

namespace Platform.Tests;

/// <summary>docs/reference/connect-configuration.md is generated from the keys. Run this test with REWRITE=1 to update it.</summary>
public sealed class ConnectConfigurationPageTests
{
    [Fact]
    public async Task The_page_lists_the_configs_of_workers_and_of_all_built_in_plugins()
    {
        var page = new StringBuilder($"""
            # Connect configs

            *Generated from the keys by `ConnectConfigurationPageTests`. Run it with `REWRITE=1` after a change.*

            [Kafka Connect](../guides/connect.md) explains how to use these configs. A worker also takes Kafka's client configs, and these of the
            [other HTTP APIs](configuration.md#http-api-and-dashboard-configs):
            {string.Join(", ", ConnectSettings.SharedKeys.Select(key => $"`{key.Name}`"))}.

            """.ReplaceLineEndings("\n"));
        AddSection(page, "Every worker", ConfigKey.DeclaredIn(typeof(WorkerKeys)).Concat(ConfigKey.DeclaredIn(typeof(RestKeys))));
        AddSection(page, "Distributed workers", ConfigKey.DeclaredIn(typeof(DistributedKeys)));
        AddSection(page, "Every connector", ConfigKey.DeclaredIn(typeof(ConnectorKeys)));
        AddSection(page, "Source connectors", ConfigKey.DeclaredIn(typeof(SourceKeys)));
        AddSection(page, "Sink connectors", ConfigKey.DeclaredIn(typeof(SinkKeys)));
        // The $Key and $Value forms of a transformation have the same configs.
        var plugins = ConnectSettings.BuiltInPlugins().SelectMany(PluginInfo.In)
            .OrderBy(plugin => plugin.Kind).ThenBy(plugin => plugin.Name, StringComparer.Ordinal).DistinctBy(plugin => plugin.Name.Split('$')[0]);
        foreach (var plugin in plugins)
            AddSection(page, plugin.Name.Split('$')[0], plugin.Create().ConfigKeys);

        Manual.AssertPage("connect-configuration.md", page.ToString());
    }

    private static void AddSection(StringBuilder page, string title, IEnumerable<ConfigKey> keys)
    {
        var rows = keys.Select(key => $"| `{key.Name}` | {DefaultOf(key)} | {DescriptionOf(key)} |\n").ToList();
        if (rows.Count > 0)
            page.Append($"\n## {title}\n\n| Config | Default | Description |\n|--|--|--|\n").AppendJoin("", rows);
    }

    private static string DefaultOf(ConfigKey key)
    {
        if (key.IsRequired)
            return "required";
        return string.IsNullOrEmpty(key.Default) ? "" : $"`{key.Default.Replace("|", "\\|", StringComparison.Ordinal).ReplaceLineEndings("\\n")}`";
    }

    private static string DescriptionOf(ConfigKey key)
    {
        var text = key.Documentation.Replace("<", "&lt;", StringComparison.Ordinal);
        if (key.Choices.Count > 0)
            text += $" One of {string.Join(", ", key.Choices.Where(choice => choice.Length > 0).Select(choice => $"`{choice}`"))}.";
        if (key.Aliases.Count > 0)
            text += $" Also named {string.Join(", ", key.Aliases.Select(alias => $"`{alias}`"))}.";
        return text.Replace("|", "\\|", StringComparison.Ordinal);
    }
}
