using System.Globalization;
using Platform.Operations;

namespace Platform.Commands;

/// <summary>The part of a row of `platform groups describe` that says who a member is and what it does.</summary>
internal abstract class ReaderRow(GroupMember? member, MemberActivity? activity)
{
    public string? MemberId => member?.MemberId;

    public string? ClientId => member?.ClientId;

    public string? Host => member?.Host;

    public double? HeartbeatAgoMs => activity?.SinceHeartbeat?.TotalMilliseconds;

    public double? CommitAgoMs => activity?.SinceCommit?.TotalMilliseconds;

    public double? RecordsPerSecond => activity?.RecordsPerSecond;

    /// <summary>What people see of it.</summary>
    /// <param name="isActivityTold">Whether the coordinator tells what members do: Apache Kafka's does not.</param>
    protected static (string Title, Func<T, object?> Cell)[] ReaderColumns<T>(bool isActivityTold) where T : ReaderRow =>
    [
        ("MEMBER", static r => r.MemberId), ("CLIENT", static r => r.ClientId), ("HOST", static r => r.Host),
        .. isActivityTold ? ActivityColumns<T>() : [],
    ];

    private static (string Title, Func<T, object?> Cell)[] ActivityColumns<T>() where T : ReaderRow =>
    [
        ("HEARTBEAT", static r => Ago(r.HeartbeatAgoMs)), ("COMMIT", static r => Ago(r.CommitAgoMs)),
        ("RECORDS/S", static r => r.RecordsPerSecond?.ToString("0.#", CultureInfo.InvariantCulture)),
    ];

    private static string? Ago(double? ms) => ms is { } past ? $"{Words.Time(TimeSpan.FromMilliseconds(past))} ago" : null;
}
