using System.Text;
using System.Text.Json.Nodes;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Chaos.Pipeline;

/// <summary>Compares the results of the queries with their input topics, without the database.</summary>
internal sealed class RestoredTopics(ClientOptions client)
{
    private const string Entries = "bank.public.entries";
    private const string Accounts = "bank.public.accounts";

    private static readonly JsonNodeOptions AnyCase = new() { PropertyNameCaseInsensitive = true };

    /// <summary>The ids in the ledger's topic, in ascending order.</summary>
    public async Task<List<long>> EntryIdsAsync() =>
        [.. (await ReadAsync(Entries)).Select(entry => (long)entry.Value["id"]!).Order()];

    /// <summary>The totals that the input topics or the result topics have, but not both.</summary>
    public async Task<string[]> DifferencesAsync()
    {
        var entries = (await ReadAsync(Entries)).Select(entry => entry.Value);
        var accounts = (await ReadTableAsync(Accounts)).Values;
        string[] expected = [.. Sum(entries, "account", "amount"), .. Sum(accounts, "branch", "balance")];
        string[] actual = [.. await TotalsAsync("account"), .. await TotalsAsync("branch")];
        return
        [
            .. expected.Except(actual).Select(row => $"the input has {row}"),
            .. actual.Except(expected).Select(row => $"the result has {row}"),
        ];
    }

    private static IEnumerable<string> Sum(IEnumerable<JsonNode> rows, string group, string column) => rows
        .GroupBy(row => (long)row[group]!)
        .Select(same => $"{group} {same.Key}: {same.Sum(row => (long)row[column]!)} in {same.Count()} rows");

    private async Task<IEnumerable<string>> TotalsAsync(string group) => (await ReadTableAsync($"{group}_totals"))
        .Select(row => $"{group} {row.Key}: {row.Value["total"]} in {row.Value["n"]} rows");

    private async Task<Dictionary<string, JsonNode>> ReadTableAsync(string topic)
    {
        var table = new Dictionary<string, JsonNode>();
        foreach (var (key, value) in await ReadAsync(topic))
            table[key] = value;
        return table;
    }

    private async Task<List<(string Key, JsonNode Value)>> ReadAsync(string topic)
    {
        await using var admin = new AdminClient(client);
        var specs = (await admin.DescribeTopicAsync(topic)).Partitions
            .ToDictionary(partition => new TopicPartition(topic, partition.Index), _ => OffsetSpec.Latest);
        var ends = await admin.ListOffsetsAsync(specs, readCommitted: true);
        foreach (var (partition, end) in ends)
            KafkaException.ThrowIfError(end.Error, $"the end offset of {partition}");
        await using var consumer = new KafkaConsumer(ConsumerOptions.From(client) with
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
            IsolationLevel = IsolationLevel.ReadCommitted,
            FetchMaxWaitMs = 20,
        });
        consumer.Assign(specs.Keys);
        using var timeout = new CancellationTokenSource(Eventually.Timeout);
        var records = new List<(string, JsonNode)>();
        while (ends.Any(end => (consumer.Position(end.Key) ?? 0) < end.Value.Offset))
        {
            foreach (var record in await consumer.PollAsync(TimeSpan.FromMilliseconds(50), timeout.Token))
            {
                var value = JsonNode.Parse(record.Value!.Value.Span, AnyCase)!;
                records.Add((Encoding.UTF8.GetString(record.Key!.Value.Span), value));
            }
        }
        return records;
    }
}
