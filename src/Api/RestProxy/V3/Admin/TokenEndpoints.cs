using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>A delegation token. It can be renewed until its maximum time.</summary>
internal sealed record KafkaDelegationToken(
    string TokenId, string Owner, IReadOnlyList<string> Renewers, long ExpiryTimeMs, long MaxTimeMs);

/// <summary>A new token, and the password for SCRAM with its id. No other response contains the password.</summary>
internal sealed record CreateDelegationTokenResponse(KafkaDelegationToken Token, string Password);

/// <summary>A new delegation token.</summary>
/// <param name="Owner">The default is the caller.</param>
/// <param name="Renewers">The users that may renew it.</param>
/// <param name="Hours">The lifetime. The default is the maximum that the cluster allows.</param>
internal sealed record CreateDelegationTokenRequest(
    string? Owner = null, IReadOnlyList<string>? Renewers = null, double? Hours = null);

/// <summary>The new lifetime of a token. The default is the cluster's renewal period.</summary>
internal sealed record RenewDelegationTokenRequest(double? Hours = null);

internal static class TokenEndpoints
{
    public static void MapTokens(this RouteGroupBuilder admin)
    {
        var tokens = admin.MapGroup("/{clusterId}/delegation-tokens").WithTags("User (v3)");
        tokens.MapGet("", ListAsync).WithName("listKafkaDelegationTokens")
            .WithSummary("List the delegation tokens that the caller may describe");
        tokens.MapPost("", CreateAsync).WithName("createKafkaDelegationToken").Takes<CreateDelegationTokenRequest>()
            .WithSummary("Create a delegation token");
        tokens.MapPost("/{tokenId}:renew", RenewAsync).WithName("renewKafkaDelegationToken")
            .Takes<RenewDelegationTokenRequest>().WithSummary("Renew a delegation token");
        tokens.MapDelete("/{tokenId}", DeleteAsync).WithName("deleteKafkaDelegationToken")
            .WithSummary("Expire a delegation token immediately");
    }

    private static async Task<V3Answer<ResourceList<KafkaDelegationToken>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var tokens = await gateway.Admin.DescribeDelegationTokensAsync(context.RequestAborted);
        return new(links.List(
            "KafkaDelegationTokenList", links.Url("delegation-tokens"), tokens.Select(Describe), one => new(one.TokenId)));
    }

    private static async Task<V3Answer<CreateDelegationTokenResponse>> CreateAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<CreateDelegationTokenRequest>(context);
        var token = await DelegationTokens.CreateAsync(
            gateway.Admin, request.Owner, request.Renewers, request.Hours, context.RequestAborted);
        return new(new CreateDelegationTokenResponse(Describe(token), Convert.ToBase64String(token.Hmac.Span)));
    }

    private static async Task<V3Answer<KafkaDelegationToken>> RenewAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string tokenId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<RenewDelegationTokenRequest>(context);
        return new(Describe(await DelegationTokens.RenewAsync(gateway.Admin, tokenId, request.Hours, context.RequestAborted)));
    }

    private static async Task<NoContentAnswer> DeleteAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string tokenId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await DelegationTokens.DeleteAsync(gateway.Admin, tokenId, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static KafkaDelegationToken Describe(DelegationToken token) => new(token.Id, token.Owner, token.Renewers,
        token.ExpiresAt.ToUnixTimeMilliseconds(), token.EndsAt.ToUnixTimeMilliseconds());
}
