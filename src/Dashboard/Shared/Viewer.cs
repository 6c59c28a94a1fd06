using Platform.Dashboard.Accounts;

namespace Platform.Dashboard.Shared;

/// <summary>The person in front of one browser: how times are shown, and what may be seen and changed.</summary>
public sealed class Viewer
{
    private readonly DashboardOptions _options;
    private readonly Visitor? _visitor;

    /// <summary>Somebody who may do all that the console may, since nobody has to sign in.</summary>
    public Viewer(DashboardOptions options)
        : this(options, visitor: null)
    {
    }

    /// <summary>Somebody who has signed in, unless <paramref name="visitor"/> is null.</summary>
    internal Viewer(DashboardOptions options, Visitor? visitor) => (_options, _visitor) = (options, visitor);

    /// <summary>Time zone of all times on the pages.</summary>
    public TimeZoneInfo Zone { get; private set; } = TimeZoneInfo.Utc;

    /// <summary>The zone in one word, to stand behind times.</summary>
    public string ZoneName => Zone == TimeZoneInfo.Utc ? "UTC" : "local";

    /// <summary>Who it is, for the audit. Without a sign-in nobody can tell.</summary>
    public Actor Actor => _visitor?.Session?.Actor ?? Actor.Unknown;

    /// <summary>What this person may do; null when nobody has to sign in, or the session has ended.</summary>
    public Role? Role => _visitor?.Session?.Role;

    /// <summary>True when this person may see what is in messages.</summary>
    public bool MayRead => May(Dashboard.Role.Reader);

    /// <summary>True when this person may change such things. What they may not is not offered.</summary>
    public bool May(Change change) => May(RoleFor(change));

    /// <summary>Why this person may not change <paramref name="name"/>, in words; null when nothing speaks against it.</summary>
    // Every action asks here, the button and the command behind it.
    public string? WhyNot(Change change, string name) =>
        !May(change) ? WhyNot(RoleFor(change), $"change {Words(change, name)}")
        : _options.IsReadOnly ? $"The dashboard is read-only, so you cannot change {Words(change, name)}." : null;

    /// <summary>Why this person may not see what is in messages, in words; null when they may.</summary>
    public string? WhyNotRead() => MayRead ? null : WhyNot(Dashboard.Role.Reader, "read messages");

    /// <summary>Shows times in the browser's zone.</summary>
    /// <param name="name">The zone's name, such as <c>Europe/Berlin</c>; empty for UTC.</param>
    /// <param name="minutesFromUtc">Its distance now, for systems that know no zones.</param>
    public void ShowTimesOf(string name, int minutesFromUtc) =>
        Zone = name is "" or "UTC" ? TimeZoneInfo.Utc
            : TimeZoneInfo.TryFindSystemTimeZoneById(name, out var known) ? known
            : TimeZoneInfo.CreateCustomTimeZone(name, TimeSpan.FromMinutes(Math.Clamp(minutesFromUtc, -840, 840)), name, name);

    private bool May(Role needed) => _visitor is null || Role >= needed;

    private string WhyNot(Role needed, string what) => Role is { } role
        ? $"You need the {needed.Word()} role to {what}. Your role is {role.Word()}." : "Your session has ended. Sign in again.";

    private static Role RoleFor(Change change) =>
        change is Change.Topic or Change.Records or Change.Group or Change.ConnectorState or Change.QueryState
            ? Dashboard.Role.Operator
            : Dashboard.Role.Admin;

    private static string Words(Change change, string name) => change switch
    {
        Change.Cluster => "the cluster",
        _ when name.Length > 0 => name,
        _ => $"a {change.ToString().ToLowerInvariant()}",
    };
}

/// <summary>What an action changes.</summary>
public enum Change
{
    /// <summary>The cluster or its brokers.</summary>
    Cluster,

    /// <summary>A topic, its settings or its partitions.</summary>
    Topic,

    /// <summary>What is written to a topic, or removed from it.</summary>
    Records,

    /// <summary>A consumer group or its offsets.</summary>
    Group,

    /// <summary>A schema.</summary>
    Schema,

    /// <summary>A connector, its configs or its offsets.</summary>
    Connector,

    /// <summary>Whether a connector runs: pause, stop, resume and restart.</summary>
    ConnectorState,

    /// <summary>A stream, table, type or query of the SQL server.</summary>
    Query,

    /// <summary>Whether a persistent query runs: pause and resume.</summary>
    QueryState,
}
