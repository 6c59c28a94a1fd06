namespace Platform.Operations.Services;

/// <summary>A topic that a connector has used, which is a key in Connect's status topic (KIP-558).</summary>
internal readonly record struct UsedTopic(string Connector, string Topic)
{
    public const string KeyPrefix = "status-topic-";

    // Topic names cannot contain a colon.
    private const string Separator = ":connector-";

    public string Key => KeyPrefix + Topic + Separator + Connector;

    /// <summary>Returns null for any other key of the status topic.</summary>
    public static UsedTopic? Parse(string key)
    {
        if (!key.StartsWith(KeyPrefix, StringComparison.Ordinal))
            return null;
        return key[KeyPrefix.Length..].Split(Separator, 2) is [var topic, var connector] ? new(connector, topic) : null;
    }
}
