using Microsoft.Extensions.Logging.Abstractions;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Features;

internal static class Viewers
{
    /// <summary>The user alice, signed in with this role.</summary>
    public static Viewer With(Role role, DashboardOptions options)
    {
        var sessions = new SessionTable(new SignInOptions(), users: null, TimeProvider.System, NullLogger.Instance);
        var visitor = new Visitor(sessions);
        visitor.Enter(SessionClaims.Write(sessions.Begin("alice", role, address: null), "test"));
        return new Viewer(options, visitor);
    }
}
