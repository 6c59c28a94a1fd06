using Platform.Api.Kafka;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Operations.Services;

namespace Platform.Api.SchemaRegistry.Keys;

/// <summary>The topic of keys.</summary>
internal sealed class KeyLog(
    ApiOptions options, ClusterGateway gateway, KeyStore keys, RegistryLeadership leadership,
    RegistryElection election, ILogger<KeyLog> logger)
    : OnDemandLog(TopicKinds.Keys, options.KeysTopic, KeyRecords.Codec.Write(KeyId.OfKek(FenceName)),
        options, gateway, leadership, election, logger)
{
    /// <summary>No key can have this name.</summary>
    private const string FenceName = ".leader";

    protected override void Clear() => keys.Clear();

    protected override void Replay(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue, long offset, long timestampMs)
    {
        try
        {
            keys.Apply(key, value, hasValue, timestampMs);
        }
        catch (Exception error)
        {
            logger.KeyPassedOver(error, offset);
        }
    }
}

internal static partial class KeyLogMessages
{
    [LoggerMessage(LogLevel.Warning, "Skipped the unreadable record at offset {Offset} of the keys topic")]
    public static partial void KeyPassedOver(this ILogger logger, Exception error, long offset);
}
