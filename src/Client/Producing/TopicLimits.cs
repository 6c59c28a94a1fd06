namespace Platform.Client.Producing;

/// <summary>The configs by which a broker rejects a record. Checking them before sending keeps one record from failing a batch or a transaction.</summary>
internal sealed record TopicLimits(string Topic, int MaxBatchBytes, bool RequiresKey, long MaxMsBefore, long MaxMsAfter)
{
    public static TopicLimits Of(string topic, IReadOnlyDictionary<string, string?> configs)
    {
        long Number(string name) => long.TryParse(configs.GetValueOrDefault(name), out var number) ? number : long.MaxValue;

        var checksTime = configs.GetValueOrDefault("message.timestamp.type") != "LogAppendTime";
        // Before Kafka 3.6, one config limits both directions.
        var difference = Number("message.timestamp.difference.max.ms");
        return new(
            topic,
            (int)Math.Min(Number("max.message.bytes"), int.MaxValue),
            configs.GetValueOrDefault("cleanup.policy")?.Contains("compact", StringComparison.Ordinal) == true,
            checksTime ? Math.Min(difference, Number("message.timestamp.before.max.ms")) : long.MaxValue,
            checksTime ? Math.Min(difference, Number("message.timestamp.after.max.ms")) : long.MaxValue);
    }

    /// <summary>Returns why the topic rejects a timestamp, or null.</summary>
    public string? CheckTimestamp(long timestamp, long now)
    {
        if (timestamp - now > MaxMsAfter)
            return $"The timestamp {timestamp} is more than {MaxMsAfter} ms in the future, the limit of message.timestamp.after.max.ms of the topic {Topic}.";
        if (now - timestamp > MaxMsBefore)
            return $"The timestamp {timestamp} is more than {MaxMsBefore} ms in the past, the limit of message.timestamp.before.max.ms of the topic {Topic}.";
        return null;
    }
}
