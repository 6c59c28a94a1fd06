using System.Collections.Immutable;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Live;
using Platform.Operations.Health;

namespace Platform.Dashboard.Auditing;

/// <summary>Who did what by way of consoles, who signed in, and what was refused. The topic that keeps it has it in OCSF's form.</summary>
public sealed class AuditTrail
{
    // Consoles of before delete what they do not understand among their own records, so these have a name of their own.
    private const string Kind = "ocsf";
    private const int Capacity = 10_000;

    private readonly DashboardOptions _options;
    private readonly AuditLog _before;
    private readonly ConsoleTopic? _topic;
    private long _count;
    private ImmutableSortedDictionary<string, AuditEntry> _entries = ImmutableSortedDictionary.Create<string, AuditEntry>(StringComparer.Ordinal);

    /// <param name="options">The clock, and the cluster's name.</param>
    /// <param name="before">What consoles have kept that knew no sign-in.</param>
    /// <param name="topic">Keeps it; null to forget it.</param>
    public AuditTrail(DashboardOptions options, AuditLog before, ConsoleTopic? topic = null)
    {
        (_options, _before, _topic) = (options, before, topic);
        topic?.Read<OcsfEvent>(Kind, Take);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _entries, static all => all.Clear()));
    }

    /// <summary>The entries, the newest first; of the same millisecond, those that consoles without a sign-in kept come last.</summary>
    public IEnumerable<AuditEntry> Entries => _entries.Values.Reverse().Concat(_before.Entries).OrderByDescending(entry => entry.TimeMs);

    /// <summary>Somebody changed something, or tried to.</summary>
    /// <param name="who">Who it was.</param>
    /// <param name="action">What was done, such as "delete the topic".</param>
    /// <param name="name">What it was done to; empty for the cluster.</param>
    /// <param name="failure">Why it did not happen; null when it did.</param>
    public void Add(Actor who, string action, string name, string? failure) => Add(new OcsfEvent
    {
        ClassUid = OcsfEvent.ApiActivity,
        ActivityId = OcsfWords.ActivityOf(action),
        Time = Now,
        Actor = new(new(who.Name)),
        Api = new(action, new(_options.ClusterName)),
        Resources = name.Length > 0 ? [new(name)] : null,
        Source = OcsfWords.EndpointOf(who),
        StatusId = OcsfWords.StatusOf(failure),
        StatusDetail = failure,
    });

    /// <summary>Somebody signed in or out, or was refused.</summary>
    /// <param name="who">Who it was.</param>
    /// <param name="isIn">False for a sign-out.</param>
    /// <param name="failure">Why it was refused; null when it was not.</param>
    /// <param name="count">How many such refusals this entry stands for.</param>
    public void AddSignIn(Actor who, bool isIn, string? failure = null, int count = 0) => Add(new OcsfEvent
    {
        ClassUid = OcsfEvent.Authentication,
        ActivityId = isIn ? OcsfWords.Logon : OcsfWords.Logoff,
        Time = Now,
        User = new(who.Name),
        Service = new(new OcsfProduct().Name),
        Source = OcsfWords.EndpointOf(who),
        StatusId = OcsfWords.StatusOf(failure),
        StatusDetail = failure,
        Count = count,
    });

    private long Now => _options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();

    private void Add(OcsfEvent entry)
    {
        // In the order of time, also as text, and within a moment in the order of this console.
        var id = $"{entry.Time:D15}-{Interlocked.Increment(ref _count):D9}-{Guid.NewGuid():N}";
        Take(id, entry);
        _topic?.Keep(Kind, id, entry);
    }

    private void Take(string id, OcsfEvent? entry)
    {
        if (entry is null)
            ImmutableInterlocked.Update(ref _entries, static (all, gone) => all.Remove(gone), id);
        else if (Now - entry.Time > AuditLog.Kept.TotalMilliseconds)
            _topic?.Keep<OcsfEvent>(Kind, id, null);
        else
            ImmutableInterlocked.Update(
                ref _entries, static (all, added) => Limited(all.SetItem(added.Id, added.Entry)), (Id: id, Entry: OcsfWords.Read(entry)));
    }

    private static ImmutableSortedDictionary<string, AuditEntry> Limited(ImmutableSortedDictionary<string, AuditEntry> all) =>
        all.Count <= Capacity ? all : all.Remove(all.Keys.First());
}
