using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>The quotas of a user, a client id, both together, or an IP address.</summary>
/// <param name="User">The user, or &lt;default&gt; for all users without their own quota.</param>
/// <param name="ClientId">The client id, or &lt;default&gt;.</param>
/// <param name="Ip">The IP address, or &lt;default&gt;.</param>
/// <param name="Quotas">The values by name, such as producer_byte_rate.</param>
internal sealed record KafkaClientQuota(
    string? User, string? ClientId, string? Ip, IReadOnlyDictionary<string, double> Quotas);

/// <summary>Changes of the quotas of one entity. Its other quotas remain.</summary>
/// <param name="User">The user, or &lt;default&gt; for all users without their own quota.</param>
/// <param name="ClientId">The client id, or &lt;default&gt;.</param>
/// <param name="Ip">The IP address, or &lt;default&gt;. It cannot be combined with a user or client id.</param>
/// <param name="Set">The new values by name, such as producer_byte_rate.</param>
/// <param name="Remove">The names of the quotas to remove.</param>
/// <param name="ValidateOnly">Validate the request without applying it.</param>
internal sealed record AlterClientQuotaRequest(
    string? User = null, string? ClientId = null, string? Ip = null, IReadOnlyDictionary<string, double>? Set = null,
    IReadOnlyList<string>? Remove = null, bool ValidateOnly = false);

internal static class QuotaEndpoints
{
    public static void MapQuotas(this RouteGroupBuilder admin)
    {
        var quotas = admin.MapGroup("/{clusterId}").WithTags("Client Quota (v3)");
        quotas.MapGet("/client-quotas", ListAsync).WithName("listKafkaClientQuotas").WithSummary("List all quotas");
        quotas.MapPost("/client-quotas:alter", AlterAsync).WithName("alterKafkaClientQuotas")
            .Takes<AlterClientQuotaRequest>().WithSummary("Set and remove the quotas of a user, a client id or an IP");
    }

    private static async Task<V3Answer<ResourceList<KafkaClientQuota>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var quotas = await gateway.Admin.DescribeClientQuotasAsync(cancellation: context.RequestAborted);
        return new(links.List("KafkaClientQuotaList", links.Url("client-quotas"), quotas.Select(Describe),
            one => new($"{one.User}\n{one.ClientId}\n{one.Ip}")));
    }

    private static async Task<NoContentAnswer> AlterAsync(HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<AlterClientQuotaRequest>(context);
        var change = new QuotaAlteration(request.User, request.ClientId, request.Ip,
            request.Set ?? new Dictionary<string, double>(), request.Remove ?? []);
        await change.RunAsync(gateway.Admin, request.ValidateOnly, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static KafkaClientQuota Describe(ClientQuotaDescription quota)
    {
        return new(
            NameOf(QuotaAlteration.UserType), NameOf(QuotaAlteration.ClientIdType), NameOf(QuotaAlteration.IpType),
            quota.Values);

        string? NameOf(string type) =>
            quota.Entity.TryGetValue(type, out var name) ? name ?? QuotaAlteration.DefaultName : null;
    }
}
