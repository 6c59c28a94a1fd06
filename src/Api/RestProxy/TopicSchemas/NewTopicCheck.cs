using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Records;
using Platform.Protocol.Records;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>Rejects a record before its topic is created, if a topic with the brokers' defaults would reject it.</summary>
internal static class NewTopicCheck
{
    public static async Task RequireFitAsync(
        HttpContext context, string topic, IReadOnlyList<ParsedRecord> records, bool isCompressed)
    {
        var admin = context.RequestServices.GetRequiredService<ClusterGateway>().Admin;
        // Asking this first saves a denied CreateTopics request for callers that may only write.
        if ((await admin.DescribeTopicsAsync([topic], context.RequestAborted))[0].Error != ErrorCode.UnknownTopicOrPartition)
            return;
        var preview = await admin.PreviewTopicAsync(topic, context.RequestAborted);
        // The producer reports such an error. Without DescribeConfigs, the brokers do not tell the defaults.
        if (preview.ErrorCode != ErrorCode.None || preview.NumPartitions <= 0)
            return;
        if (records.Max(record => record.Partition) is { } partition && partition >= preview.NumPartitions)
        {
            throw new ProblemException(40402,
                $"The topic {topic} does not exist, and a new one would have no partition {partition}. "
                + "Create it with a larger partitions_count first.");
        }
        var limit = preview.Configs?.Find(config => config.Name == TopicBodyLimits.MaxMessageBytes)?.Value;
        if (!isCompressed && long.TryParse(limit, CultureInfo.InvariantCulture, out var bytes) && records.Max(LeastBatchBytes) > bytes)
        {
            throw new ProblemException(StatusCodes.Status413PayloadTooLarge,
                $"The topic {topic} does not exist, and a new one would take records of up to {bytes} bytes. "
                + $"Create it with a larger {TopicBodyLimits.MaxMessageBytes} first.");
        }
    }

    private static long LeastBatchBytes(ParsedRecord record) =>
        (long)RecordBatchHeader.Size + (record.Key?.Bytes?.Length ?? 0) + (record.Value?.Bytes?.Length ?? 0);
}
