using Platform.Broker.Network;
using Platform.Broker.Security;
using Platform.Operations.Monitoring;

namespace Platform.Broker.Auditing;

/// <summary>
/// The admin requests that a node has received since its start. Each entry is logged, and a bounded number stays in
/// memory for DescribeAuditLog. They are not cluster events, because /events has no authorization. Thread-safe.
/// </summary>
internal sealed partial class NodeAuditLog(int nodeId, TimeProvider time, ILogger logger)
{
    public const int Capacity = 5_000;
    public const int MaxDetailsLength = 1_000;

    // A client without any permission can name millions of resources in one request.
    public const int MaxFailuresPerRequest = 100;
    public const int MaxItemsPerRequest = 100_000;

    private const int MaxNameLength = 256;
    private const int MaxEntriesPerResponse = 500;

    private readonly Lock _lock = new();
    private readonly Uuid _id = Uuid.Random();
    private readonly long _startTimeMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    // Ordered by sequence. Dropped entries leave gaps.
    private readonly List<Entry> _entries = [];
    private long _nextSequence;

    private sealed record Entry(
        long Sequence, long TimeMs, string Principal, string Host, string ClientId, AuditedChange Change,
        ErrorCode Error);

    /// <summary>Truncates a name that a client has chosen.</summary>
    public static string Name(string name) => Truncate(name, MaxNameLength);

    /// <summary>Adds one entry for each resource and outcome of a request.</summary>
    public void Record(RequestContext client, List<AuditedChange> changes, IEnumerable<ChangeOutcome> outcomes)
    {
        // A response has up to two keys for an item: its name and its id.
        var byKey = outcomes.Take(2 * (MaxItemsPerRequest + 1)).ToLookup(outcome => outcome.Key);
        var entries = changes.Select(change => (Change: WithShortNames(change), Outcome: OutcomeOf(change, byKey)))
            .GroupBy(item => (item.Change.Operation, item.Change.Resource, item.Change.ToRead, item.Change.Topic,
                item.Outcome.Error))
            .ToList();
        var failures = entries.FindAll(entry => entry.Key.Error != ErrorCode.None);
        var successes = entries.Where(entry => entry.Key.Error == ErrorCode.None);
        foreach (var same in successes.Concat(failures.Take(MaxFailuresPerRequest)))
        {
            var details = same.SelectMany(item => new[] { item.Change.Details, item.Outcome.Details })
                .Where(text => !string.IsNullOrEmpty(text));
            Add(client, same.First().Change with { Details = string.Join("; ", details) }, same.Key.Error);
        }
        if (failures.Count > MaxFailuresPerRequest)
            AddSummary(client, failures[^1].Key.Operation, failures[^1].Key.Error,
                $"{failures.Count - MaxFailuresPerRequest} more resources of the same request");
        if (changes.Count > MaxItemsPerRequest)
            AddSummary(client, changes[^1].Operation, entries[^1].Key.Error,
                $"the request has more than {MaxItemsPerRequest} items, and the rest is not recorded");
    }

    /// <summary>The next entries, without those about resources that the reader may not describe.</summary>
    public DescribeAuditLogResponse Read(DescribeAuditLogRequest request, RequestContext reader, Authorizer access)
    {
        List<Entry> page;
        long from, next;
        lock (_lock)
        {
            from = request.LogId == _id ? Math.Clamp(request.FromSequence, 0, _nextSequence) : 0;
            var start = _entries.FindLastIndex(entry => entry.Sequence < from) + 1;
            page = _entries.GetRange(start, Math.Min(_entries.Count - start, MaxEntriesPerResponse));
            next = page.Count == MaxEntriesPerResponse ? page[^1].Sequence + 1 : _nextSequence;
        }
        var visible = page.FindAll(entry => MayRead(entry.Change, reader, access));
        return new()
        {
            NodeId = nodeId,
            LogId = _id,
            StartTimeMs = _startTimeMs,
            NextSequence = next,
            Dropped = next - from - page.Count,
            Unauthorized = page.Count - visible.Count,
            Entries = visible.ConvertAll(entry => Describe(entry, reader)),
        };
    }

    private static bool MayRead(AuditedChange change, RequestContext reader, Authorizer access) =>
        access.Sees(reader, change.ToRead)
        && (change.Topic is null || access.Sees(reader, Needed.Topic(AclOperation.Describe, change.Topic)));

    private static ChangeOutcome OutcomeOf(AuditedChange change, ILookup<object, ChangeOutcome> byKey)
    {
        var whole = byKey[ChangeOutcome.Whole].FirstOrDefault();
        if (whole is { Error: not ErrorCode.None })
            return whole;
        // If a request repeats an item, a rejected duplicate must not hide the change.
        var results = byKey[change.Key].Take(MaxFailuresPerRequest).ToList();
        return results.Find(result => result.Error == ErrorCode.None) ?? results.FirstOrDefault() ?? whole
            ?? new(change.Key, ErrorCode.UnknownServerError);
    }

    private void Add(RequestContext client, AuditedChange change, ErrorCode error)
    {
        var principal = Name(client.Connection.Principal);
        var clientId = Name(client.ClientId);
        if (logger.IsEnabled(LogLevel.Information))
        {
            var text = $"{principal} from {client.ClientHost} with client id '{clientId}': {change.Operation} "
                + $"'{change.Resource}' ({change.Details})";
            LogEntry(logger, OneLine(text), error == ErrorCode.None ? "succeeded" : error.KafkaName());
        }
        var bounded = change with { Key = ChangeOutcome.Whole, Details = Truncate(change.Details, MaxDetailsLength) };
        lock (_lock)
        {
            var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            _entries.Add(new(_nextSequence++, nowMs, principal, client.ClientHost, clientId, bounded, error));
            if (_entries.Count <= Capacity)
                return;
            var surplus = AuditRetention.Surplus(Enumerable.Reverse(_entries), Capacity,
                entry => entry.Principal, entry => (entry.ClientId, entry.Error == ErrorCode.None))
                .Select(entry => entry.Sequence).ToHashSet();
            _entries.RemoveAll(entry => surplus.Contains(entry.Sequence));
        }
    }

    private void AddSummary(RequestContext client, string operation, ErrorCode error, string details) =>
        Add(client, new(ChangeOutcome.Whole, operation, "", details, Needed.Cluster(AclOperation.Describe)), error);

    // A truncated name could match other ACLs. A principal that may alter the ACLs can read everything anyway.
    private static AuditedChange WithShortNames(AuditedChange change)
    {
        if (change.ToRead.Name.Length > MaxNameLength || change.Topic?.Length > MaxNameLength)
            change = change with { ToRead = Needed.Cluster(AclOperation.Alter), Topic = null };
        return change with { Resource = Name(change.Resource) };
    }

    private static DescribeAuditLogResponse.Entry Describe(Entry entry, RequestContext reader) => new()
    {
        Sequence = entry.Sequence,
        TimeMs = entry.TimeMs,
        Principal = entry.Principal,
        ClientHost = entry.Host,
        ClientId = entry.ClientId,
        Operation = entry.Change.Operation,
        Resource = entry.Change.Resource,
        Details = entry.Change.Details,
        Outcome = (short)entry.Error,
        IsOwn = entry.Principal == reader.Connection.Principal && entry.ClientId == reader.ClientId,
    };

    private static string Truncate(string text, int length) =>
        text.Length <= length ? text : string.Concat(text.AsSpan(0, length - 1), "…");

    // A line break in a name would let a client forge entries.
    private static string OneLine(string text) =>
        string.Concat(text.Select(character => char.IsControl(character) ? ' ' : character));

    [LoggerMessage(LogLevel.Information, "Audit: {Request}: {Outcome}")]
    private static partial void LogEntry(ILogger logger, string request, string outcome);
}
