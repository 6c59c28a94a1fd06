using Platform.Api.Http;
using Platform.Client.Security;

namespace Platform.Api.Security;

/// <summary>
/// Finds out who sends a request, and hands it the clients of that caller: everything that endpoints do at the cluster is done as who asked. Where
/// nobody has to log in (authentication.method), they get those of the process.
/// </summary>
internal sealed class AuthenticationMiddleware(RequestDelegate next, ApiOptions options, IServiceProvider services, CallerClients callers)
{
    private readonly string[] _challenges = [.. Challenges(options)];

    public Task InvokeAsync(HttpContext context)
    {
        if (options.Authentication != AuthenticationMethods.None && !IsOpen(context.Request))
            return LogInAsync(context);
        context.RequestServices = services;
        return next(context);
    }

    // Probes have no password, and browsers ask without one whether they may send it. No endpoint answers OPTIONS.
    private static bool IsOpen(HttpRequest request) => request.Path.StartsWithSegments("/health", StringComparison.Ordinal)
        || HttpMethods.IsOptions(request.Method);

    private Task LogInAsync(HttpContext context)
    {
        // Also where a broker refuses a caller later, whose password has changed meanwhile.
        context.Response.OnStarting(() =>
        {
            if (context.Response.StatusCode == StatusCodes.Status401Unauthorized)
                context.Response.Headers.WWWAuthenticate = _challenges;
            return Task.CompletedTask;
        });
        string? header = context.Request.Headers.Authorization;
        var credentials = CallerCredentials.Read(header, options.Authentication) ?? (header is null ? OfCertificate(context) : null)
            ?? throw new ProblemException(40101,
                $"{(header is null ? "Authentication is required" : "The Authorization header is not supported")}. "
                + $"Authenticate with {options.Authentication}.");
        return callers.RunAsync(credentials, own =>
        {
            context.RequestServices = own;
            var accepted = own.GetRequiredService<Caller>().Login!.Newest.Credentials;
            context.Features.Set(new LoggedInAs(accepted.Name, accepted.Header) { NameByClaims = accepted.NameByClaims });
            return next(context);
        }, context.RequestAborted);
    }

    // The port has found out that an authority of ours signed it.
    private CallerCredentials? OfCertificate(HttpContext context)
    {
        if (!options.Authentication.HasFlag(AuthenticationMethods.Certificate) || context.Connection.ClientCertificate is not { } certificate)
            return null;
        var name = DistinguishedName.OfSubject(certificate);
        return CallerCredentials.OfCertificate(options.UserOfCertificate(name)
            ?? throw new ProblemException(40101, $"No rule of ssl.principal.mapping.rules maps your certificate ({name}) to a user."));
    }

    private static IEnumerable<string> Challenges(ApiOptions options)
    {
        if (options.Authentication.HasFlag(AuthenticationMethods.Basic))
            yield return $"Basic realm=\"{options.AuthenticationRealm}\", charset=\"UTF-8\"";
        if (options.Authentication.HasFlag(AuthenticationMethods.Bearer))
            yield return $"Bearer realm=\"{options.AuthenticationRealm}\"";
        if (options.Authentication.HasFlag(AuthenticationMethods.Certificate))
            yield return $"{CallerCredentials.DelegationScheme} realm=\"{options.AuthenticationRealm}\"";
    }
}
