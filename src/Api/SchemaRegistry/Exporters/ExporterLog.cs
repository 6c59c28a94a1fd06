using Platform.Api.Kafka;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Operations.Services;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>The topic of exporters. It is one of its own, so that registries of others that read the schemas topic find nothing there
/// that they do not know.</summary>
internal sealed class ExporterLog(
    ApiOptions options, ClusterGateway gateway, ExporterStore exporters, RegistryLeadership leadership,
    RegistryElection election, ILogger<ExporterLog> logger)
    : OnDemandLog(TopicKinds.Exporters, options.ExportersTopic, ExporterRecords.Codec.Write(new ExporterKey(FenceName)),
        options, gateway, leadership, election, logger)
{
    /// <summary>No exporter can have this name.</summary>
    private const string FenceName = ":leader";

    /// <summary>Reads the topic if there is one; false when no exporter was ever made.</summary>
    /// <exception cref="Client.KafkaException">The cluster cannot be asked.</exception>
    public async Task<bool> ReadIfThereAsync(CancellationToken cancellation)
    {
        if ((await Gateway.Admin.DescribeTopicsAsync([Partition.Topic], cancellation))[0].Partitions.Count == 0)
            return false;
        await WhenReadAsync().WaitAsync(cancellation);
        return true;
    }

    protected override void Clear() => exporters.Clear();

    protected override void Replay(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasValue, long offset, long timestampMs)
    {
        try
        {
            exporters.Apply(key, value, hasValue);
        }
        catch (Exception error)
        {
            logger.ExporterPassedOver(error, offset);
        }
    }
}

internal static partial class ExporterLogMessages
{
    [LoggerMessage(LogLevel.Warning, "Skipped the unreadable record at offset {Offset} of the exporters topic")]
    public static partial void ExporterPassedOver(this ILogger logger, Exception error, long offset);
}
