using System.Collections.Immutable;
using Platform.Operations.Health;

namespace Platform.Dashboard.Live;

/// <summary>Something that a person changed, or tried to.</summary>
/// <param name="TimeMs">When, in ms since 1970.</param>
/// <param name="Who">Who it was.</param>
/// <param name="Action">What was done, such as "delete the topic".</param>
/// <param name="Name">What it was done to; empty for the cluster.</param>
/// <param name="Failure">Why it did not happen; null when it did.</param>
public sealed record AuditEntry(long TimeMs, string Who, string Action, string Name, string? Failure)
{
    /// <summary>The requested values, as the brokers recorded them.</summary>
    public string Details { get; init; } = "";

    /// <summary>The client id or "dashboard", and the client's address.</summary>
    public string Client { get; init; } = "dashboard";

    /// <summary>Tells apart the entries of nodes, which can be equal in everything else.</summary>
    internal string? Id { get; init; }

    /// <summary>The client id, for an entry of a node.</summary>
    internal string? ClientId { get; init; }

    /// <summary>True if a node recorded it with the dashboard's principal and client id.</summary>
    internal bool IsOwnRequest { get; init; }

    /// <summary>False for a sign-in or sign-out.</summary>
    internal bool IsChange { get; init; } = true;
}

/// <summary>What people changed by way of consoles.</summary>
public sealed class AuditLog
{
    private const string Kind = "audit";

    /// <summary>How long an entry is kept.</summary>
    public static readonly TimeSpan Kept = TimeSpan.FromDays(90);

    // Most entries that a page can show.
    private const int Capacity = 10_000;

    private readonly TimeProvider _time;
    private readonly ConsoleTopic? _topic;
    private ImmutableSortedDictionary<string, AuditEntry> _entries = ImmutableSortedDictionary<string, AuditEntry>.Empty.WithComparers(StringComparer.Ordinal);

    public AuditLog(DashboardOptions options, ConsoleTopic? topic = null)
    {
        (_time, _topic) = (options.TimeProvider, topic);
        topic?.Read<AuditEntry>(Kind, Take);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _entries, static all => all.Clear()));
    }

    /// <summary>The entries, the newest first.</summary>
    public IEnumerable<AuditEntry> Entries => _entries.Values.Reverse();

    /// <summary>Adds an entry.</summary>
    public void Add(string who, string action, string name, string? failure)
    {
        var entry = new AuditEntry(_time.GetUtcNow().ToUnixTimeMilliseconds(), who, action, name, failure);
        // In the order of time, also as text.
        var id = $"{entry.TimeMs:D15}-{Guid.NewGuid():N}";
        Take(id, entry);
        _topic?.Keep(Kind, id, entry);
    }

    private void Take(string id, AuditEntry? entry)
    {
        if (entry is null)
            ImmutableInterlocked.Update(ref _entries, static (all, gone) => all.Remove(gone), id);
        else if (_time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(entry.TimeMs) > Kept)
            _topic?.Keep<AuditEntry>(Kind, id, null);
        else
            ImmutableInterlocked.Update(ref _entries, static (all, added) => Limited(all.SetItem(added.Id, added.Entry)), (Id: id, Entry: entry));
    }

    private static ImmutableSortedDictionary<string, AuditEntry> Limited(ImmutableSortedDictionary<string, AuditEntry> all) =>
        all.Count <= Capacity ? all : all.Remove(all.Keys.First());
}
