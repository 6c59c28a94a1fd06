namespace Platform.Client.Network;

/// <summary>The versions that one broker speaks, learnt from its answer to ApiVersions.</summary>
public sealed class BrokerVersions
{
    private readonly Dictionary<short, (short Min, short Max)> _ranges;

    internal BrokerVersions(ApiVersionsResponse response)
    {
        _ranges = new(response.ApiKeys.Count);
        foreach (var api in response.ApiKeys)
            _ranges[api.ApiKey] = (api.MinVersion, api.MaxVersion);
        FinalizedFeatures = response.FinalizedFeatures.ToDictionary(feature => feature.Name,
            feature => feature.MaxVersionLevel);
        ChecksExpectedRecords = response.ChecksExpectedRecords;
        SupportsRestore = response.SupportsRestore;
    }

    /// <summary>Features that the cluster has switched on, by name, with their level (KIP-584).</summary>
    public IReadOnlyDictionary<string, short> FinalizedFeatures { get; }

    /// <summary>True when the broker commits a transaction only if it holds the records that EndTxn names, so that they need
    /// not be acknowledged before.</summary>
    internal bool ChecksExpectedRecords { get; }

    /// <summary>True when the broker can append batches of a backup at their original offsets (ADR 33).</summary>
    internal bool SupportsRestore { get; }

    /// <summary>True when the broker speaks a version of <paramref name="key"/> that this client knows.</summary>
    public bool Supports(ApiKey key) => SupportsFrom(key, 0);

    /// <summary>As <see cref="Supports"/>, where versions before <paramref name="oldest"/> are of no use.</summary>
    internal bool SupportsFrom(ApiKey key, short oldest) => Common(ApiKeys.Get(key), oldest: 0, short.MaxValue) >= oldest;

    /// <summary>The newest version that both sides know, at most <paramref name="limit"/>.</summary>
    /// <exception cref="KafkaException">There is none.</exception>
    public short Pick(ApiKeyInfo api, short limit = short.MaxValue) => Pick(api, oldest: 0, limit);

    /// <summary>The newest version that both sides know and the request allows.</summary>
    /// <exception cref="KafkaException">There is none.</exception>
    internal short Pick(ApiKeyInfo api, RequestSettings settings) =>
        Pick(api, settings.MinVersion, settings.MaxVersion ?? short.MaxValue);

    private short Pick(ApiKeyInfo api, short oldest, short limit)
    {
        var version = Common(api, oldest, limit);
        if (version >= 0)
            return version;
        // Every broker supports Metadata, and a controller does not.
        if (api.Key == ApiKey.Metadata && !_ranges.ContainsKey((short)api.Key))
            throw new KafkaException(ErrorCode.UnsupportedVersion, "the address is a controller's listener; use the address of a broker's listener instead");
        var offered = _ranges.TryGetValue((short)api.Key, out var range) ? $"versions {range.Min}-{range.Max}"
            : "nothing";
        throw new KafkaException(ErrorCode.UnsupportedVersion,
            $"{api.Key}: the broker supports {offered}, but this client needs {Math.Max(api.LowestVersion, oldest)}-{Math.Min(limit, NewestOwn(api, oldest))}");
    }

    private static short NewestOwn(ApiKeyInfo api, short oldest) =>
        oldest > api.HighestStableVersion ? api.HighestVersion : api.HighestStableVersion;

    private short Common(ApiKeyInfo api, short oldest, short limit)
    {
        if (!_ranges.TryGetValue((short)api.Key, out var range))
            return -1;
        var newest = Math.Min(Math.Min(range.Max, limit), NewestOwn(api, oldest));
        return newest >= Math.Max(Math.Max(range.Min, api.LowestVersion), oldest) ? newest : (short)-1;
    }
}
