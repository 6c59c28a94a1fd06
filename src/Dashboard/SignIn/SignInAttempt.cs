using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;

namespace Platform.Dashboard.SignIn;

/// <summary>The one way by which a password becomes a session. Nobody learns from it whether the user or the password was wrong.</summary>
internal static class SignInAttempt
{
    public const string Wrong = "Invalid user name or password.";
    private const int MaxReason = 400;
    private const string Busy = "There are too many concurrent sign-in attempts from your IP address. Try again in a moment.";

    /// <summary>The new session, or why there is none.</summary>
    public static async Task<(Session? Session, string? Error)> TrySignInAsync(this HttpContext context, string name, string password)
    {
        var accounts = context.RequestServices.GetRequiredService<AccountBook>();
        var audit = context.RequestServices.GetRequiredService<AuditTrail>();
        var address = context.Connection.RemoteIpAddress;
        if (accounts.Passwords is not { } passwords)
            return (null, Wrong);
        var (user, isBusy) = await passwords.FindAsync(name, password, address, context.RequestAborted);
        if (user is null)
        {
            context.NoteRefusal(isBusy ? "too many concurrent attempts" : "invalid user name or password");
            return (null, isBusy ? Busy : Wrong);
        }
        var session = accounts.Sessions.Begin(user.Name, user.Role, address, SessionClaims.FingerprintOf(user));
        audit.AddSignIn(session.Actor, isIn: true);
        return (session, null);
    }

    /// <summary>Counts somebody who was not let in.</summary>
    /// <param name="context">The request.</param>
    /// <param name="reason">Why, for the log. What others have written in it stays on one line.</param>
    public static void NoteRefusal(this HttpContext context, string reason)
    {
        var accounts = context.RequestServices.GetRequiredService<AccountBook>();
        var line = string.Concat(reason.Take(MaxReason).Select(letter => char.IsControl(letter) ? ' ' : letter));
        accounts.Refused.Add(context.Connection.RemoteIpAddress, line);
        TellRefusals(accounts, context.RequestServices.GetRequiredService<AuditTrail>());
    }

    /// <summary>Writes down refusals, when that is due. The name is left out: people type their password there, too.</summary>
    public static void TellRefusals(AccountBook accounts, AuditTrail audit)
    {
        if (accounts.Refused.Take() is not ( > 0 and var count, var (address, reason)))
            return;
        accounts.Logger.SignInsRefused(count, $"{address}", reason);
        audit.AddSignIn(new Actor("unknown", address), isIn: true, $"rejected: {reason}", count);
    }
}
