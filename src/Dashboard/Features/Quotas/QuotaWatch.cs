using Platform.Client.Observability;
using Platform.Cluster.Quotas;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Quotas;

/// <summary>A client that had to wait in the last half minute.</summary>
/// <param name="User">Its user.</param>
/// <param name="ClientId">Its name for itself.</param>
/// <param name="Quota">The quota that it had used up.</param>
/// <param name="WaitMs">How long it was made to wait last, in ms.</param>
public sealed record ThrottledClient(string User, string ClientId, string Quota, long WaitMs);

/// <summary>Limits, and who runs into them.</summary>
internal sealed class QuotaWatch
{
    private static readonly Dictionary<string, string> Quotas = new(StringComparer.Ordinal)
    {
        ["kafka_server_fetch_throttle_time"] = ClientQuotaKeys.ConsumerByteRate,
        ["kafka_server_produce_throttle_time"] = ClientQuotaKeys.ProducerByteRate,
        ["kafka_server_request_throttle_time"] = ClientQuotaKeys.RequestPercentage,
    };

    private readonly BrokerMetricsReader _metrics;

    public QuotaWatch(DashboardOptions options, AdminClient admin)
    {
        _metrics = new BrokerMetricsReader(admin, Quotas.Keys);
        Limits = new(options.TimeProvider, TimeSpan.FromSeconds(5), "describe the quotas", ReadAsync);
        Throttled = new(options.TimeProvider, TimeSpan.FromSeconds(3), "find throttled clients", FindThrottledAsync);
    }

    /// <summary>All limits.</summary>
    public SharedAnswer<IReadOnlyList<ClientLimit>> Limits { get; }

    /// <summary>Who had to wait just now, the longest first. Only brokers of this platform tell.</summary>
    public SharedAnswer<IReadOnlyList<ThrottledClient>> Throttled { get; }

    private static async Task<IReadOnlyList<ClientLimit>> ReadAsync(AdminClient admin, CancellationToken cancellation) =>
        [.. from entry in await admin.DescribeClientQuotasAsync(cancellation: cancellation)
            from value in entry.Values
            select new ClientLimit(LimitedClients.Of(entry.Entity), value.Key, value.Value)];

    private async Task<IReadOnlyList<ThrottledClient>> FindThrottledAsync(AdminClient admin, CancellationToken cancellation)
    {
        var waits = await _metrics.ReadAsync((await admin.DescribeClusterAsync(cancellation)).Brokers, cancellation);
        return [.. waits.Select(static wait => new ThrottledClient(wait.Labels["user"], wait.Labels["client_id"], Quotas[wait.Name], (long)wait.Value))
            .GroupBy(static client => (client.User, client.ClientId, client.Quota)).Select(static client => client.MaxBy(static one => one.WaitMs)!)
            .OrderByDescending(static client => client.WaitMs)];
    }
}

/// <summary>What can be done with limits.</summary>
internal static class QuotaCommands
{
    /// <summary>Sets a limit, or takes it away when there is no value.</summary>
    public static Task<string?> SetLimitAsync(this ClusterCommands commands, LimitedClients clients, string quota, double? value) =>
        commands.ChangeAsync(Change.Cluster, Told(clients, quota, value), value is null ? "remove the quota" : "set the quota", (admin, cancellation) =>
            admin.AlterClientQuotasAsync(clients.ToEntity(), new Dictionary<string, double?> { [quota] = value }, cancellation));

    private static string Told(LimitedClients clients, string quota, double? value) =>
        value is { } limit ? new ClientLimit(clients, quota, limit).InWords : $"{clients.InWords}: {quota}";
}
