using Platform.Api.Http;
using Platform.Client.Security;

namespace Platform.Api.Security;

/// <summary>
/// Finds out who sends a request, and hands it the clients of that caller: everything that endpoints do at the cluster is done as who asked. Where
/// nobody has to log in (authentication.method), they get those of the process.
/// </summary>
internal sealed class AuthenticationMiddleware(
    RequestDelegate next, ApiOptions options, IServiceProvider services, CallerClients callers, BrokerLogins logins)
{
    // A check asks the brokers only when its previous result has expired.
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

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
            context.Features.Set(new LoggedInAs(accepted.Name, accepted.Header)
            {
                NameByClaims = accepted.NameByClaims,
                Principal = accepted.Principal,
            });
            return RunWhileValidAsync(context, credentials);
        }, context.RequestAborted);
    }

    // A stream or an upload would otherwise outlive its password or token.
    private async Task RunWhileValidAsync(HttpContext context, CallerCredentials credentials)
    {
        using var lifetime = context.Features.Get<CredentialLifetime>() ?? new(Timeout.InfiniteTimeSpan, options.Time);
        context.Features.Set(lifetime);
        var running = next(context);
        while (!await EndsWithinAsync(running, RecheckInterval) && !lifetime.IsCancellationRequested)
        {
            var check = CheckAsync(credentials);
            await Task.WhenAny(check, running);
            // An outage of the brokers says nothing about the credentials.
            if (check.Exception?.InnerException is ProblemException { Status: StatusCodes.Status401Unauthorized })
                await lifetime.CancelAsync();
        }
        // Not every stream watches the lifetime.
        if (!await EndsWithinAsync(running, EndTimeout) && context.Response.HasStarted)
            context.Abort();
        await running;
    }

    private async ValueTask<bool> EndsWithinAsync(Task running, TimeSpan timeout)
    {
        await running.WaitAsync(timeout, options.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return running.IsCompleted;
    }

    private async Task CheckAsync(CallerCredentials credentials) => await logins.CheckAsync(credentials, CancellationToken.None);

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
