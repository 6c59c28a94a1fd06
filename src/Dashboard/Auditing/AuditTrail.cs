using System.Collections.Immutable;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Live;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;
using Platform.Protocol.Messages;

namespace Platform.Dashboard.Auditing;

/// <summary>The actions and sign-ins in dashboards, and the admin requests that the nodes recorded. The topic has them
/// in OCSF's form.</summary>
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

    // Separate, so that the requests of other clients cannot displace the actions of the dashboard's users.
    private ImmutableDictionary<string, AuditEntry> _nodeEntries = ImmutableDictionary<string, AuditEntry>.Empty;

    // Pages render every second, and the entries rarely change.
    private Merged? _merged;

    private sealed record Merged(object Entries, object NodeEntries, List<AuditEntry> Rows);

    /// <param name="options">The clock, and the cluster's name.</param>
    /// <param name="before">What consoles have kept that knew no sign-in.</param>
    /// <param name="topic">Keeps it; null to forget it.</param>
    public AuditTrail(DashboardOptions options, AuditLog before, ConsoleTopic? topic = null)
    {
        (_options, _before, _topic) = (options, before, topic);
        topic?.Read<OcsfEvent>(Kind, Take);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _entries, static all => all.Clear()));
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _nodeEntries, static all => all.Clear()));
    }

    /// <summary>The entries, the newest first; of the same millisecond, those that consoles without a sign-in kept come last.</summary>
    public IEnumerable<AuditEntry> Entries =>
        MergedRows().Concat(_before.Entries).OrderByDescending(entry => entry.TimeMs);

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

    /// <summary>Adds an entry of a node. All dashboards give it the same id, so the topic keeps it once.</summary>
    internal void Add(DescribeAuditLogResponse log, DescribeAuditLogResponse.Entry entry)
    {
        var error = (ErrorCode)entry.Outcome;
        var failure = error == ErrorCode.None ? null : error.KafkaName();
        Keep($"{entry.TimeMs:D15}-{entry.Sequence:D9}-{log.LogId}", new OcsfEvent
        {
            ClassUid = OcsfEvent.ApiActivity,
            ActivityId = OcsfWords.ActivityOf(entry.Operation),
            Time = entry.TimeMs,
            Actor = new(new(entry.Principal)),
            Api = new(entry.Operation, new(_options.ClusterName)),
            Resources = entry.Resource.Length > 0 ? [new(entry.Resource)] : null,
            Source = new() { Ip = entry.ClientHost },
            StatusId = OcsfWords.StatusOf(failure),
            StatusDetail = failure,
            Unmapped = new(log.NodeId, entry.ClientId, entry.Details, entry.IsOwn),
        });
    }

    /// <summary>Marks a place where entries of a node may be missing.</summary>
    internal void AddGap(DescribeAuditLogResponse log, string id, long timeMs, string reason) =>
        Keep($"{timeMs:D15}-{id}-{log.LogId}", new OcsfEvent
        {
            ClassUid = OcsfEvent.ApiActivity,
            ActivityId = OcsfWords.Other,
            Time = timeMs,
            Actor = new(new("")),
            Api = new("gap in the audit log", new(_options.ClusterName)),
            Resources = [new($"node {log.NodeId}")],
            Source = new() { Name = $"node {log.NodeId}" },
            StatusId = OcsfWords.StatusOf(reason),
            StatusDetail = "incomplete",
            Unmapped = new(log.NodeId, ClientId: null, reason, IsDashboard: false),
        });

    /// <summary>Deletes the nodes' entries beyond the capacity, also from the topic, which each start reads.</summary>
    internal void TrimNodeEntries()
    {
        var entries = _nodeEntries;
        if (entries.Count <= Capacity)
            return;
        var newestFirst = entries.Values.OrderByDescending(entry => entry.Id, StringComparer.Ordinal);
        foreach (var surplus in AuditRetention.Surplus(
            newestFirst, Capacity, entry => entry.Who, entry => (entry.ClientId, entry.Failure is null)))
            Keep(surplus.Id!, null);
    }

    private List<AuditEntry> MergedRows()
    {
        var (entries, nodeEntries) = (_entries, _nodeEntries);
        if (_merged is { } merged && merged.Entries == entries && merged.NodeEntries == nodeEntries)
            return merged.Rows;
        var newestFirst = nodeEntries.Values.OrderByDescending(entry => entry.Id, StringComparer.Ordinal);
        _merged = merged = new(entries, nodeEntries, [.. OwnRequests.Merge(entries.Values.Reverse(), newestFirst)]);
        return merged.Rows;
    }

    private long Now => _options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();

    private void Add(OcsfEvent entry)
    {
        // In the order of time, also as text, and within a moment in the order of this console.
        var id = $"{entry.Time:D15}-{Interlocked.Increment(ref _count):D9}-{Guid.NewGuid():N}";
        Keep(id, entry);
    }

    private void Keep(string id, OcsfEvent? entry)
    {
        Take(id, entry);
        _topic?.Keep(Kind, id, entry);
    }

    private void Take(string id, OcsfEvent? entry)
    {
        if (entry is null)
        {
            ImmutableInterlocked.Update(ref _entries, static (all, gone) => all.Remove(gone), id);
            ImmutableInterlocked.TryRemove(ref _nodeEntries, id, out _);
        }
        else if (Now - entry.Time > AuditLog.Kept.TotalMilliseconds)
            _topic?.Keep<OcsfEvent>(Kind, id, null);
        else if (entry.Unmapped is not null)
            ImmutableInterlocked.TryAdd(ref _nodeEntries, id, OcsfWords.Read(entry) with { Id = id });
        else
            ImmutableInterlocked.Update(
                ref _entries, static (all, added) => Limited(all.SetItem(added.Id, added.Entry)), (Id: id, Entry: OcsfWords.Read(entry)));
    }

    private static ImmutableSortedDictionary<string, AuditEntry> Limited(ImmutableSortedDictionary<string, AuditEntry> all) =>
        all.Count <= Capacity ? all : all.Remove(all.Keys.First());
}
