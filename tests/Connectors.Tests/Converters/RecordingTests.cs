using System.Text.Json.Nodes;

namespace Platform.Connectors.Tests.Converters;

/// <summary>Compares converters and transformations with recordings of Apache Kafka and Debezium.</summary>
public sealed class RecordingTests
{
    [Fact, Requires(Need.ConnectRecordings)]
    public void Converters_equal_those_of_Apache_except_that_they_reject_json_that_Apache_changes()
    {
        var differences = RecordedPipeline.Differences(ConnectContract.PathOf("oracle/examples/converters")).ToList();

        string[] rejected =
        [
            "read plain 12345678901234567890",
            "read plain 1e400",
            """read plain {"a":1} more""",
            """read {"schema": {"type": "int8"}, "payload": 300}""",
            """read {"schema": {"type": "int32"}, "payload": "12"}""",
            """read {"schema": {"type": "string"}, "payload": 12}""",
        ];
        Assert.Equal(rejected, differences.Select(difference => difference.Case));
        Assert.All(differences, difference => Assert.Equal("VALUE_CONVERTER", difference.Actual));
    }

    [Fact, Requires(Need.ConnectRecordings)]
    public void Transformations_equal_those_of_Apache_except_that_ReplaceField_honors_blacklist_and_whitelist() => Assert.Equal(
        ["23 ReplaceField$Value struct", "23 ReplaceField$Value map", "24 ReplaceField$Value struct", "24 ReplaceField$Value map"],
        RecordedPipeline.Differences(ConnectContract.PathOf("oracle/examples/transforms")).Select(difference => difference.Case));

    [Fact, Requires(Need.ConnectRecordings)]
    public void Transformations_equal_those_of_Debezium() => Assert.Empty(RecordedPipeline.Differences(ConnectContract.PathOf("debezium/transforms")));

    [Fact, Requires(Need.ConnectRecordings)]
    public void The_converters_and_transformations_of_published_configs_accept_their_configs()
    {
        var configured = 0;
        foreach (var path in Directory.EnumerateFiles(ConnectContract.PathOf("configs"), "*.json"))
        {
            var json = JsonNode.Parse(File.ReadAllText(path))!;
            var config = RecordedPipeline.ConfigOf(json["config"] ?? json);
            foreach (var (key, name) in config.Values.Where(entry => RecordedPipeline.IsInstalled(entry.Value)))
            {
                var context = new PluginContext(config.WithPrefix(key.EndsWith(".type", StringComparison.Ordinal) ? key[..^"type".Length] : key + "."));
                var plugin = RecordedPipeline.Create<Plugin>(name);
                (plugin as Converter)?.Configure(context, key == "key.converter");
                (plugin as Transformation)?.Configure(context);
                (plugin as RecordPredicate)?.Configure(context);
                configured++;
            }
        }
        Assert.True(configured > 100, $"Only {configured} plugins were found.");
    }
}
