using System.Text.Json.Nodes;
using Platform.Connectors.Converters;
using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture;

/// <summary>What Debezium produced for the SQL scripts of the contract.</summary>
internal sealed class Recording
{
    // These differ from run to run. A null must still be null.
    private static readonly string[] Volatile = ["ts_ms", "ts_us", "ts_ns", "txId", "lsn", "sequence", "gtid", "pos", "file", "__debezium.context.runId"];

    private readonly JsonObject _config;

    public Recording(string name)
    {
        var lines = File.ReadLines(ConnectContract.PathOf($"debezium/{name}.jsonl")).Select(line => JsonNode.Parse(line)!.AsObject()).ToList();
        _config = lines[0]["config"]!.AsObject();
        var schemas = new JsonObject();
        foreach (var line in lines[1..^1])
        {
            if (line.ContainsKey("valueSchema"))
            {
                schemas = line;
                continue;
            }
            line["keySchema"] = line["key"] is null ? null : schemas["keySchema"]?.DeepClone();
            line["valueSchema"] = line["value"] is null ? null : schemas["valueSchema"]?.DeepClone();
            Records.Add(line);
        }
    }

    public List<JsonObject> Records { get; } = [];

    public int SnapshotSize => Records.Count(record => record["value"]?["source"]?["snapshot"] is not null);

    public string this[string config] => (string)_config[config]!;

    public static string Script(string name) => File.ReadAllText(ConnectContract.PathOf($"debezium/{name}.sql"));

    public static async Task<JsonObject> ToJsonAsync(SourceRecord record)
    {
        var converter = new JsonConverter();
        converter.Configure(new PluginContext(new Config(("replace.null.with.default", "false"))), isKey: false);
        var json = new JsonObject { ["topic"] = record.Topic };
        foreach (var (name, data) in new[] { ("key", record.Key), ("value", record.Value) })
        {
            var envelope = await converter.FromConnectDataAsync(record.Topic, data, CancellationToken.None) is { } bytes ? JsonNode.Parse(bytes.Span) : null;
            json[name] = envelope?["payload"]?.DeepClone();
            json[$"{name}Schema"] = envelope?["schema"]?.DeepClone();
        }
        var headers = new SimpleHeaderConverter();
        json["headers"] = new JsonObject(record.Headers.Select(header =>
            KeyValuePair.Create(header.Name, (JsonNode?)Encoding.UTF8.GetString(headers.FromConnectHeader(record.Topic, header)!))));
        return json;
    }

    /// <summary>The recorded configs, with the address and the user of a test's database.</summary>
    public Config ConfigFor(TestDatabase database) => database.CaptureConfig(
        [.. _config.Where(config => config.Key is not ("database.port" or "database.user")).Select(config => (config.Key, (string)config.Value!))]);

    public async Task AssertEqualAsync(IEnumerable<SourceRecord> records)
    {
        var actual = await Task.WhenAll(records.OrderBy(record => record.Topic, StringComparer.Ordinal).Select(ToJsonAsync));
        Assert.Equal(Records.Select(record => (string?)record["topic"]), actual.Select(record => (string?)record["topic"]));
        var differences = Records.Zip(actual).SelectMany((pair, index) => Differences($"{index} {pair.First["topic"]}", pair.First, pair.Second)).ToList();
        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }

    /// <summary>Removes what the manual lists as a difference: the connector parses no DDL.</summary>
    public void ClearTableChanges()
    {
        foreach (var record in Records)
            (record["value"]?["tableChanges"] as JsonArray)?.Clear();
    }

    private static IEnumerable<string> Differences(string path, JsonNode? expected, JsonNode? actual)
    {
        if (expected is JsonObject left && actual is JsonObject right)
            return left.Concat(right).Select(member => member.Key).Distinct().SelectMany(name => Differences($"{path}/{name}", left[name], right[name]));
        if (expected is JsonArray first && actual is JsonArray second && first.Count == second.Count)
            return first.SelectMany((item, index) => Differences($"{path}/{index}", item, second[index]));
        var isTransactionId = path.EndsWith("/id", StringComparison.Ordinal) && path.Contains("transaction", StringComparison.Ordinal);
        // Debezium prints a Java object's identity as the collection of a logical decoding message.
        var isVolatile = isTransactionId || Volatile.Contains(path[(path.LastIndexOf('/') + 1)..])
            || $"{expected}".Contains("MessageId@", StringComparison.Ordinal);
        var isEqual = isVolatile ? expected?.GetValueKind() == actual?.GetValueKind() : JsonNode.DeepEquals(expected, actual);
        return isEqual ? [] : [$"{path}: {expected?.ToJsonString()} != {actual?.ToJsonString()}"];
    }
}
