using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Platform.Client.Security;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;

namespace Platform.Dashboard.SignIn;

/// <summary>Signs people in by a provider of OpenID Connect: by a code and PKCE, so that no token ever comes by way of the browser.</summary>
internal static class OidcSignIn
{
    public const string Scheme = "oidc";

    /// <exception cref="IOException">The file with the secret cannot be read.</exception>
    /// <exception cref="FormatException">The truststore cannot be read.</exception>
    public static void AddOidc(this AuthenticationBuilder authentication, OidcOptions provider)
    {
        var secret = provider.ClientSecretFile is { } file ? ReadSecret(file) : null;
        var http = new IdentityProviderHttp(provider.Ssl, TimeProvider.System);
        authentication.AddOpenIdConnect(Scheme, oidc =>
        {
            oidc.Authority = provider.Issuer.ToString();
            oidc.ClientId = provider.ClientId;
            oidc.ClientSecret = secret;
            var transport = http.CreateHandler(provider.Issuer.IdnHost, onRejected: static _ => { });
            oidc.BackchannelHttpHandler = string.IsNullOrEmpty(secret) ? transport
                : new ClientSecretHandler(oidc, () => ReadSecret(provider.ClientSecretFile!)) { InnerHandler = transport };
            oidc.RequireHttpsMetadata = !provider.Issuer.IsLoopback;
            oidc.SignInScheme = CookieAuthenticationDefaults.AuthenticationScheme;
            oidc.ResponseType = OpenIdConnectResponseType.Code;
            // The way back is then an address that is opened, for which browsers send cookies that forms of other sites do not get.
            oidc.ResponseMode = OpenIdConnectResponseMode.Query;
            oidc.MapInboundClaims = false;
            oidc.Scope.Clear();
            foreach (var scope in provider.Scopes)
                oidc.Scope.Add(scope);
            Protect(oidc.CorrelationCookie);
            Protect(oidc.NonceCookie);
            oidc.Events.OnTokenValidated = context => Enter(context, provider);
            oidc.Events.OnRemoteFailure = RefuseAsync;
        });
    }

    /// <summary>The highest role that a token gives; null when it gives none.</summary>
    public static Role? RoleOf(OidcOptions provider, IEnumerable<string> values) => provider.Roles
        .Where(role => role.Value.Intersect(values, StringComparer.Ordinal).Any()).Select(role => (Role?)role.Key).Max();

    private static string ReadSecret(string file) => File.ReadLines(file).FirstOrDefault()?.Trim() ?? "";

    private static void Protect(CookieBuilder cookie) => (cookie.SameSite, cookie.SecurePolicy) = (SameSiteMode.Lax, CookieSecurePolicy.SameAsRequest);

    private static Task Enter(TokenValidatedContext context, OidcOptions provider)
    {
        var person = context.Principal!;
        var name = ClaimPath.ValuesOf(person, provider.NameClaim).FirstOrDefault() ?? person.FindFirst("sub")?.Value;
        if (name is null || RoleOf(provider, ClaimPath.ValuesOf(person, provider.RolesClaim)) is not { } role)
        {
            context.Fail(new NoRoleException(provider.RolesClaim));
            return Task.CompletedTask;
        }
        var services = context.HttpContext.RequestServices;
        var session = services.GetRequiredService<SessionTable>().Begin(name, role, context.HttpContext.Connection.RemoteIpAddress);
        services.GetRequiredService<AuditTrail>().AddSignIn(session.Actor, isIn: true);
        context.Principal = SessionClaims.Write(session, Scheme);
        return Task.CompletedTask;
    }

    // People read what to do, and the log has the reason.
    private static Task RefuseAsync(RemoteFailureContext context)
    {
        var reason = context.Failure?.Message ?? "no reason was given";
        context.HttpContext.NoteRefusal($"OIDC error: {reason}");
        context.HandleResponse();
        var login = SignInEndpoints.Prefixed(context.HttpContext, SignInEndpoints.Login);
        context.Response.Redirect($"{login}?{SignInEndpoints.Failure}={(HasNoRole(context.Failure) ? "role" : "provider")}");
        return Task.CompletedTask;
    }

    private static bool HasNoRole(Exception? failure) => failure is NoRoleException || failure?.InnerException is NoRoleException;

    private sealed class NoRoleException(string claim) : Exception($"no value of the claim {claim} maps to a role");
}
