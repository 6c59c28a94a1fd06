using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Network;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Features.Topics;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.SignIn;

/// <summary>What each role may do, where it is done.</summary>
public sealed class RoleTests
{
    private readonly SessionTable _sessions = new(new SignInOptions(), users: null, TimeProvider.System, NullLogger.Instance);

    [Theory]
    [InlineData(Role.Viewer, false)]
    [InlineData(Role.Reader, true)]
    [InlineData(Role.Operator, true)]
    [InlineData(Role.Admin, true)]
    public void Messages_are_read_by(Role role, bool expected) => Assert.Equal(expected, As(role).WhyNotRead() is null);

    [Theory, Against(Attempt.EverythingAsEachRole)]
    [InlineData(Change.Topic, Role.Operator)]
    [InlineData(Change.Records, Role.Operator)]
    [InlineData(Change.Group, Role.Operator)]
    [InlineData(Change.ConnectorState, Role.Operator)]
    [InlineData(Change.QueryState, Role.Operator)]
    [InlineData(Change.Query, Role.Admin)]
    [InlineData(Change.Connector, Role.Admin)]
    [InlineData(Change.Schema, Role.Admin)]
    [InlineData(Change.Cluster, Role.Admin)]
    public async Task What_is_changed_takes_at_least(Change change, Role least)
    {
        foreach (var role in Enum.GetValues<Role>())
        {
            var (done, error) = await ChangeAsync(As(role), change);

            Assert.Equal((role >= least, role >= least), (done, error is null));
            Assert.Equal(role >= least, As(role).May(change));
        }
    }

    [Fact]
    public async Task A_reader_cannot_undelete_purge_or_permanently_delete_a_topic()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = "127.0.0.1:1" });
        var commands = new ClusterCommands(admin, As(Role.Reader), new AuditTrail(new(), new AuditLog(new())), new());
        var topic = new DeletedTopicListing("orders", Uuid.Random(), default, default, "User:alice", 1, 1, 0, 0);

        string?[] errors =
        [
            (await commands.UndeleteTopicAsync(topic, "restored", new(), [])).Error,
            await commands.PurgeDeletedTopicAsync(topic),
            await commands.DeleteTopicPermanentlyAsync("orders"),
        ];

        Assert.All(errors, error => Assert.Equal("You need the operator role to change orders. Your role is reader.", error));
    }

    [Fact]
    public async Task After_the_session_nothing_may_be_done_on_a_page_that_is_still_open()
    {
        var viewer = As(Role.Admin, out var session);

        _sessions.End(session);

        Assert.Equal((false, "Your session has ended. Sign in again."), await ChangeAsync(viewer, Change.Topic));
        Assert.Equal("Your session has ended. Sign in again.", viewer.WhyNotRead());
    }

    [Fact, Against(Attempt.ClickAfterALostRole)]
    public async Task Who_loses_a_role_is_refused_at_the_next_click_on_a_page_that_is_still_open()
    {
        var file = Path.GetTempFileName();
        var user = SecuredConsole.UserOf("somebody", Role.Operator);
        void Write(params ConsoleUser[] users) => File.WriteAllText(file, UserFile.Write(users));
        Write(user);
        var sessions = new SessionTable(new SignInOptions(), new UserDirectory(file, NullLogger.Instance), TimeProvider.System, NullLogger.Instance);
        var session = sessions.Begin(user.Name, user.Role, address: null, SessionClaims.FingerprintOf(user));
        var viewer = Of(session, sessions);
        Assert.Equal((true, null), await ChangeAsync(viewer, Change.Topic));

        Write(user with { Role = Role.Viewer });
        var (isDone, error) = await ChangeAsync(viewer, Change.Topic);
        Assert.False(isDone);
        Assert.Contains("Your role is viewer", error, StringComparison.Ordinal);

        // And who has none is put out of all pages by the sweep, which comes every ten seconds.
        Write();
        sessions.Sweep();
        Assert.True(session.Ended.IsCancellationRequested);
        File.Delete(file);
    }

    [Fact]
    public void A_page_of_which_nobody_knows_whose_it_is_shows_no_messages()
    {
        var viewer = new Viewer(new DashboardOptions(), new Visitor(_sessions));

        Assert.NotNull(viewer.WhyNotRead());
        Assert.False(viewer.May(Change.Topic));
    }

    private static async Task<(bool IsDone, string? Error)> ChangeAsync(Viewer viewer, Change change)
    {
        var isDone = false;
        await using var cluster = new KafkaCluster(new ClientOptions { BootstrapServers = "127.0.0.1:1" });
        var commands = new ClusterCommands(new AdminClient(cluster), viewer, new AuditTrail(new(), new AuditLog(new())), new());
        var error = await commands.ChangeAsync(change, "orders", "change it", (_, _) =>
        {
            isDone = true;
            return Task.CompletedTask;
        });
        return (isDone, error);
    }

    private Viewer As(Role role) => As(role, out _);

    private Viewer As(Role role, out Session session)
    {
        session = _sessions.Begin("somebody", role, address: null);
        return Of(session, _sessions);
    }

    private static Viewer Of(Session session, SessionTable sessions)
    {
        var visitor = new Visitor(sessions);
        visitor.Enter(SessionClaims.Write(session, "test"));
        return new Viewer(new DashboardOptions(), visitor);
    }
}
