namespace Platform.Connect.Tests;

/// <summary>Replays requests that were sent to Apache Kafka's worker. The adjustments are the differences that docs/guides/connect.md lists.</summary>
public sealed class RecordedApiTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact, Requires(Need.ConnectRecordings)]
    public async Task Responses_and_internal_topics_equal_those_of_Apache_Kafka()
    {
        // The recording was made with exactly-once support. Its sink offsets would then depend on how two transactions interleave.
        var cluster = kafka.NewCluster();
        await using var worker = await TestWorker.StartAsync(cluster);

        foreach (var line in File.ReadLines(ConnectContract.PathOf("oracle/worker/rest.jsonl")))
        {
            var recorded = JsonNode.Parse(line.Replace("127.0.0.1:8083", worker.Id, StringComparison.Ordinal))!;
            if ((string?)recorded["method"] == "GET")
                await Eventually.AssertAsync(() => ReplayAsync(worker, recorded));
            else
                await ReplayAsync(worker, recorded);
        }

        var recordedTopics = File.ReadLines(ConnectContract.PathOf("oracle/worker/topics.jsonl")).Select(line => JsonNode.Parse(line)!)
            .ToLookup(record => (string)record["topic"]!, record => ((string?)record["key"], (string?)record["value"]));
        var offsets = await kafka.ReadAllAsync(cluster.Values["offset.storage.topic"]);
        Assert.Equal(recordedTopics["connect-offsets"].ToHashSet(), offsets.Select(record => (record.Key, record.Value)).ToHashSet());
        var configs = await kafka.ReadAllAsync(cluster.Values["config.storage.topic"]);
        var missing = recordedTopics["connect-configs"].Where(expected =>
            !configs.Exists(record => record.Key == expected.Item1 && JsonNode.DeepEquals(Parse(record.Value), Parse(expected.Item2))));
        // Workers do not call each other, so they need no session key. The connector d may be deleted before it has tasks.
        Assert.Equal(["session-key", "tasks-fencing-a"], missing.Select(record => record.Item1).Except(["task-d-0", "commit-d"]));
    }

    private static JsonNode? Parse(string? json) => json is null ? null : JsonNode.Parse(json);

    private static async Task ReplayAsync(TestWorker worker, JsonNode recorded)
    {
        var path = (string)recorded["path"]!;
        var body = (string?)recorded["text"] ?? recorded["body"]?.ToJsonString();
        var (status, actual) = await worker.SendAsync((string)recorded["method"]!, path, body, (string?)recorded["contentType"] ?? "application/json");
        var expected = recorded["answer"] is JsonValue ? null : recorded["answer"];

        // Apache Kafka answers 500 with its JSON parser's text to a malformed request.
        if ((int)recorded["status"]! == 500)
        {
            Assert.Equal(400, status);
            return;
        }
        Assert.True((int)recorded["status"]! == status, $"{recorded.ToJsonString()}\n{status} {actual?.ToJsonString()}");
        if (path.StartsWith("/connector-plugins", StringComparison.Ordinal) && expected is JsonArray plugins)
            Assert.Subset(PluginsIn(actual!.AsArray()), PluginsIn(plugins));
        else
            Assert.True(JsonNode.DeepEquals(Comparable(path, expected), Comparable(path, actual)),
                $"{recorded["method"]} {path}\n{Comparable(path, expected)?.ToJsonString()}\n{Comparable(path, actual)?.ToJsonString()}");
    }

    private static HashSet<string> PluginsIn(JsonArray plugins) => [.. plugins.Select(plugin => $"{plugin!["type"]} {plugin["class"]}")];

    private static JsonNode? Comparable(string path, JsonNode? body)
    {
        if (body is not JsonObject fields)
            return body;
        if (path == "/")
            return string.Join(' ', fields.Select(field => field.Key));
        if (path.EndsWith("/validate", StringComparison.Ordinal))
        {
            var errors = fields["configs"]!.AsArray().Select(config => config!["value"]!).Where(value => value["errors"]!.AsArray().Count > 0);
            return $"{fields["name"]} {fields["groups"]!.ToJsonString()} {string.Join(' ', errors.Select(value => $"{value["name"]}: {value["errors"]![0]}"))}";
        }
        var copy = body.DeepClone();
        // Apache Kafka reports an invalid value a second time, as null.
        if ((string?)copy["message"] is { } message && message.Contains("error(s)", StringComparison.Ordinal))
            copy["message"] = message.Split('\n')[1];
        foreach (var task in (copy["tasks"] as JsonArray ?? []).Where(task => task!["trace"] is not null))
            task!["trace"] = ((string)task["trace"]!).Split('\n')[0].Split(": ")[1];
        return copy;
    }
}
