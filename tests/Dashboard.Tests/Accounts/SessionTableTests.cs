using Microsoft.Extensions.Logging.Abstractions;
using Platform.Dashboard.Accounts;

namespace Platform.Dashboard.Tests.Accounts;

public sealed class SessionTableTests
{
    private readonly FakeClock _clock = new();
    private readonly SessionTable _sessions;
    private readonly Session _session;

    public SessionTableTests()
    {
        _sessions = new SessionTable(new SignInOptions(), users: null, _clock, NullLogger.Instance);
        _session = _sessions.Begin("alice", Role.Admin, address: null);
    }

    [Fact]
    public void It_ends_half_an_hour_after_the_last_click()
    {
        _clock.Advance(TimeSpan.FromMinutes(29));
        _sessions.Use(_session);
        _clock.Advance(TimeSpan.FromMinutes(29));
        Assert.True(_sessions.IsLive(_session));

        _clock.Advance(TimeSpan.FromMinutes(1));
        _sessions.Sweep();

        Assert.True(_session.Ended.IsCancellationRequested);
    }

    [Fact]
    public void It_ends_after_eight_hours_of_work()
    {
        for (var quarter = 1; quarter < 8 * 4; quarter++)
        {
            _clock.Advance(TimeSpan.FromMinutes(15));
            _sessions.Use(_session);
            Assert.True(_sessions.IsLive(_session));
        }

        _clock.Advance(TimeSpan.FromMinutes(15));

        Assert.False(_sessions.IsLive(_session));
    }

    [Fact]
    public void A_cookie_of_a_session_that_has_ended_begins_no_new_one()
    {
        var cookie = SessionClaims.Write(_session, "test");
        Assert.Same(_session, _sessions.Find(cookie));

        _sessions.End(_session);

        Assert.Null(_sessions.Find(cookie));
    }
}
