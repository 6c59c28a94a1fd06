using System.Text;
using Platform.Cluster.Configuration;
using Platform.Hosting;

namespace Platform.Tests;

/// <summary>docs/reference/configuration.md is made from the keys; run with REWRITE=1 to write it anew.</summary>
public sealed class ConfigurationPageTests
{
    private const string UnsupportedIntroduction = """
        ## Unsupported Kafka configs

        A node refuses to start if ignoring a config would leave it less protected than the config says. That applies to a misspelled
        security config or listener name, to a security config that an empty variable clears, to `-Dcom.sun.net.ssl.checkRevocation=true`
        in `KAFKA_OPTS`, and to the following configs unless they name the implementation that Kafka ships.


        """;

    [Fact]
    public async Task The_page_says_what_the_keys_say()
    {
        var page = Page();

        Manual.AssertPage("configuration.md", page);
    }

    [Fact]
    public void Every_setting_has_a_text_and_a_default_that_it_allows()
    {
        ConfigKey[] all = [.. BrokerConfigs.All, .. TopicConfigs.All, .. GroupConfigs.All, .. ClientMetricsConfigs.All, .. HttpConfigs.Group.Keys];
        Assert.All(all, key =>
        {
            Assert.EndsWith(".", key.Doc);
            Assert.True(key.DefaultText is null or "" || key.Validate(key.DefaultText, out _), $"default of {key}");
        });
    }

    [Fact]
    public void A_setting_inherits_from_one_of_the_same_type()
    {
        Assert.All(TopicConfigs.All.Where(key => key.Synonyms.Count > 0),
            key => Assert.Equal(key.Type, key.Synonyms[0].Key.Type));
    }

    [Fact]
    public void No_setting_is_both_declared_and_listed_as_not_supported()
    {
        Assert.DoesNotContain(KnownKafkaKeys.All, name => BrokerConfigs.Find(name) is not null);
    }

    private static string Page()
    {
        var page = new StringBuilder("""
            # Configuration

            *Generated from the keys in `src/Cluster/Configuration` and `src/Platform/Hosting/HttpConfigs.cs` by `ConfigurationPageTests`. Run it
            with `REWRITE=1` after a change.*

            A node reads its configs from its properties file, from environment variables and from `--override key=value`, in increasing order of
            precedence. `KAFKA_NUM_PARTITIONS` sets `num.partitions`: `_` stands for a dot, `__` for an underscore and `___` for a dash. Bitnami's
            `KAFKA_CFG_*` variables also work. Files are read as UTF-8, whereas Kafka reads ISO 8859-1; `\u00e4` means the same to both.
            A dynamic config overrides all three, and the broker then logs a warning when it starts.
            To keep secrets out of config files, use [config providers](../operations/config-providers.md).

            A topic or group that does not set a config uses the broker config that it inherits. The *Update* column shows whether a config
            requires a restart, or can be changed dynamically for the whole cluster or per broker.


            """.ReplaceLineEndings("\n"));
        Section(page, "Topic configs", TopicConfigs.All);
        Section(page, "Node configs", BrokerConfigs.All);
        Section(page, "HTTP API and dashboard configs", HttpConfigs.Group.Keys,
            "`platform api` and `platform dashboard` read these from a properties file, environment variables (`PLATFORM_REST_PORT` sets `rest.port`)\n"
            + "and options (`--rest-port`), in increasing order of precedence. Both can share one file. `platform dev` reads variables and options.\n\n");
        Section(page, "Group configs", GroupConfigs.All);
        Section(page, "Client metrics configs", ClientMetricsConfigs.All);
        page.Append(UnsupportedIntroduction.ReplaceLineEndings("\n"));
        foreach (var name in KnownKafkaKeys.Rejected)
            page.Append($"- `{name}`\n");
        page.Append("\nThe node starts with a warning if one of the following is set. The same goes for an unknown config, which may belong to a plugin.\n\n");
        foreach (var name in KnownKafkaKeys.All.Except(KnownKafkaKeys.Rejected))
            page.Append($"- `{name}`\n");
        return page.ToString();
    }

    private static void Section(StringBuilder page, string title, IEnumerable<ConfigKey> keys, string introduction = "")
    {
        page.Append($"## {title}\n\n{introduction}| Config | Default | Valid values | Update | Description |\n|--|--|--|--|--|\n");
        foreach (var key in keys.OrderBy(key => key.Name, StringComparer.Ordinal))
        {
            var text = Text(key).Replace("|", "\\|", StringComparison.Ordinal);
            page.Append($"| `{key.Name}` | {Default(key)} | {key.Allowed} | {Changed(key)} | {text} |\n");
        }
        page.Append('\n');
    }

    private static string Default(ConfigKey key) => key.DefaultText switch
    {
        null => "",
        "" => "empty",
        var text => $"`{text}`",
    };

    private static string Changed(ConfigKey key) => key.UpdateMode switch
    {
        ConfigUpdateMode.ClusterWide => key.Scope == ConfigScope.Broker ? "cluster-wide" : "dynamic",
        ConfigUpdateMode.PerBroker => "per broker",
        _ => "restart",
    };

    private static string Text(ConfigKey key)
    {
        var text = key.Doc;
        if (key.Synonyms is [var first, ..])
            text += $" Inherits `{first.Key.Name}`.";
        return key.NoEffect is null ? text : $"{text} No effect here: {key.NoEffect}.";
    }
}
