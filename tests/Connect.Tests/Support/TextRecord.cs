using Platform.Client.Consuming;

namespace Platform.Connect.Tests.Support;

/// <summary>A record with its key, value and headers as text.</summary>
public sealed record TextRecord(string? Key, string? Value, IReadOnlyDictionary<string, string?> Headers)
{
    /// <summary>The lane and the number in a record of the counter source.</summary>
    public (string Lane, long Number) Count
    {
        get
        {
            var payload = JsonNode.Parse(Value!)!["payload"]!;
            return ((string)payload["lane"]!, (long)payload["n"]!);
        }
    }

    /// <summary>Reads the committed records that a topic has now. A missing topic has none.</summary>
    public static async Task<List<TextRecord>> ReadAllAsync(ClientOptions client, string topic)
    {
        await using var admin = new AdminClient(client);
        var described = (await admin.DescribeTopicsAsync([topic]))[0];
        if (described.Error != ErrorCode.None)
            return [];
        TopicPartition[] partitions = [.. described.Partitions.Select((_, index) => new TopicPartition(topic, index))];
        await using var consumer = new KafkaConsumer(
            ConsumerOptions.From(client) with { IsolationLevel = IsolationLevel.ReadCommitted, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign(partitions);
        var records = new List<TextRecord>();
        foreach (var (partition, end) in await admin.ListOffsetsAsync(partitions.ToDictionary(one => one, _ => OffsetSpec.Latest), readCommitted: true))
        {
            while ((consumer.Position(partition) ?? 0) < end.Offset)
                records.AddRange((await consumer.PollAsync(TimeSpan.FromMilliseconds(20))).Select(From));
        }
        return records;
    }

    private static TextRecord From(ConsumeResult record) =>
        new(TextOf(record.Key), TextOf(record.Value), record.Headers.ToArray().ToDictionary(header => header.Key, header => TextOf(header.Value)));

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) => bytes is { } present ? Encoding.UTF8.GetString(present.Span) : null;
}
