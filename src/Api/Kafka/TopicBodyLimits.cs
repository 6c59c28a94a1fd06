using Platform.Api.Http;
using Platform.Client.Admin;

namespace Platform.Api.Kafka;

/// <summary>Bodies with records follow max.message.bytes of their topic, unless max.body.bytes is set: who lets a topic take large records should not have
/// to say so twice.</summary>
internal sealed class TopicBodyLimits(ClusterGateway gateway, ApiOptions options) : IBodyLimits
{
    /// <summary>Bytes of the largest record that needs no word of max.body.bytes; producers keep room for it.</summary>
    public const int MaxRecordBytes = 64 * 1024 * 1024;

    public const string MaxMessageBytes = "max.message.bytes";

    // Names, commas and headers around the record.
    private const int RoomAround = 64 * 1024;

    /// <inheritdoc/>
    public async ValueTask<int> MaxBytesAsync(HttpContext context)
    {
        var route = context.Request.RouteValues;
        if (!options.BodiesFollowTopics || (route["topic"] ?? route["topicName"]) is not string topic)
            return options.MaxBodyBytes;
        // Who may not read the settings has the limit of everybody.
        return await MaxMessageBytesAsync(gateway, PathSegment.Decode(topic), context.RequestAborted) is { } bytes
            ? Math.Max(options.MaxBodyBytes, InJson(bytes))
            : options.MaxBodyBytes;
    }

    /// <summary>Null if the caller may not describe the topic's configs.</summary>
    public static async Task<int?> MaxMessageBytesAsync(ClusterGateway gateway, string topic, CancellationToken cancellation)
    {
        var described = await gateway.Admin.DescribeConfigsAsync([ConfigResource.Topic(topic)], cancellation: cancellation);
        var setting = described[0].Entries.FirstOrDefault(entry => entry.Name == MaxMessageBytes)?.Value;
        return int.TryParse(setting, CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
    }

    // Base64 makes four letters of three bytes.
    private static int InJson(int bytes) => (Math.Min(bytes, MaxRecordBytes) / 3 * 4) + RoomAround;
}
