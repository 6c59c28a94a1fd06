using System.Buffers.Text;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Platform.Dashboard.Accounts;

namespace Platform.Dashboard.SignIn;

/// <summary>Lets programs such as Prometheus send a user and password with each request. The password is checked once a session, not each time.</summary>
internal sealed class BasicCredentials(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder, AccountBook accounts)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
{
    public new const string Scheme = "Basic";
    public const string Challenge = "Basic realm=\"console\", charset=\"UTF-8\"";

    public static bool Are(HttpRequest request) => request.Headers.Authorization.ToString().StartsWith($"{Scheme} ", StringComparison.OrdinalIgnoreCase);

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        var sent = Request.Headers.Authorization.ToString()[(Scheme.Length + 1)..].Trim();
        var session = accounts.Programs.Find(sent);
        if (session is null || !accounts.Sessions.IsLive(session))
        {
            session = await SignInAsync(sent);
            if (session is null)
                return AuthenticateResult.Fail("Invalid user name or password.");
            accounts.Programs.Add(sent, session);
        }
        accounts.Sessions.Use(session);
        return AuthenticateResult.Success(new AuthenticationTicket(SessionClaims.Write(session, Scheme), Scheme));
    }

    protected override Task HandleChallengeAsync(AuthenticationProperties properties) => SignInRefusal.AnswerAsync(Context);

    private async Task<Session?> SignInAsync(string sent)
    {
        if (!Base64.IsValid(sent) || Encoding.UTF8.GetString(Convert.FromBase64String(sent)).Split(':', 2) is not [var name, var password])
            return null;
        return (await Context.TrySignInAsync(name, password)).Session;
    }
}
