using System.Text.Json;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Client.Observability;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>A leader change, ISR change, election, fencing or reassignment, with its cause.</summary>
internal sealed record KafkaEvent(string EventId, long TimeMs, string Type, string Subject, string Text);

/// <summary>The events, with the latest last, and the reasons why some may be missing.</summary>
internal sealed record KafkaEvents(IReadOnlyList<KafkaEvent> Data, IReadOnlyList<string> Gaps);

/// <summary>A recent client of a topic. Its role is PRODUCER, CONSUMER or SHARE_CONSUMER.</summary>
internal sealed record KafkaTopicClient(string Role, string ClientId, string Principal, string Software,
    double? RecordsPerSecond, double BytesPerSecond, long ErrorsCount, string? LastError, long IdleMs);

/// <summary>The clients of the last period, and the reasons why some may be missing.</summary>
internal sealed record KafkaTopicClients(IReadOnlyList<KafkaTopicClient> Data, long PeriodMs, IReadOnlyList<string> Gaps);

/// <summary>The recent events and clients that the brokers remember.</summary>
internal static class ActivityEndpoints
{
    private const int DefaultEvents = 50;

    public static void MapActivity(this RouteGroupBuilder admin)
    {
        admin.MapGet("/{clusterId}/events", ListEventsAsync).WithTags("Cluster (v3)").WithName("listKafkaEvents")
            .WithSummary($"List the last cluster events (default {DefaultEvents}), optionally about one subject");
        admin.MapGet("/{clusterId}/topics/{topicName}/clients", ListClientsAsync).WithTags("Topic (v3)")
            .WithName("listKafkaTopicClients").WithSummary("List the recent producers and consumers of a topic");
    }

    private static async Task<V3Answer<KafkaEvents>> ListEventsAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string? about, int? last)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        // The brokers' HTTP ports are read from their configs.
        await AdminAccess.RequireAsync(context, AclOperation.DescribeConfigs);
        if (last < 1)
            throw ProblemException.Invalid("last must be at least 1.");
        var reader = new ClusterEventReader(gateway.Admin) { BrokerTimeout = TimeSpan.FromSeconds(10) };
        var read = await reader.ReadAsync(context.RequestAborted);
        var events = read.Events.Where(one => about is null || one.Subject == about).TakeLast(last ?? DefaultEvents)
            .Select(static one => new KafkaEvent(one.Key, one.TimeMs, Constant(one.Kind), one.Subject, one.Text));
        return new(new KafkaEvents([.. events], read.Missing));
    }

    private static async Task<V3Answer<KafkaTopicClients>> ListClientsAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var list = await TopicClientText.ListAsync(gateway.Admin, PathSegment.Decode(topicName), context.RequestAborted);
        return new(new KafkaTopicClients(
            [.. list.Clients.Select(Describe)], (long)list.Period.TotalMilliseconds, [.. TopicClientText.Gaps(list)]));
    }

    private static KafkaTopicClient Describe(TopicClient client) => new(
        Constant($"{client.Role}"), client.ClientId, client.Principal, client.Software(), client.RecordsPerSecond,
        client.BytesPerSecond, client.Errors, client.Errors == 0 ? null : Constant($"{client.LastError}"),
        (long)client.Idle.TotalMilliseconds);

    private static string Constant(string name) => JsonNamingPolicy.SnakeCaseUpper.ConvertName(name);
}
