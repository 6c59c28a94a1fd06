using System.Collections.Immutable;

namespace Platform.Operations.Monitoring;

/// <summary>From where on something counts as wrong, and for how long before people are told.</summary>
public sealed record AlertLimits
{
    /// <summary>How late a group may be that keeps up.</summary>
    public TimeSpan Lag { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>How long a group may stand still before records that it has to read. Consumers commit every few seconds.</summary>
    public TimeSpan Standstill { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How full a disk may be, in percent.</summary>
    public int DiskPercent { get; init; } = 85;

    /// <summary>From where on a disk is about to stop its broker, in percent.</summary>
    public int FullDiskPercent { get; init; } = 95;

    /// <summary>
    /// Batches of producers that a broker may refuse in a second: one client that tries a topic that is not its own is no trouble of the cluster.
    /// </summary>
    public int RefusedPerSecond { get; init; } = 1;

    /// <summary>How long something must be wrong before people are told.</summary>
    public TimeSpan Hold { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long it must be well before they are told so.</summary>
    public TimeSpan Calm { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How old the last complete backup may be: a day, and two hours for the next run.</summary>
    public TimeSpan BackupAge { get; init; } = TimeSpan.FromHours(26);

    /// <summary>The WAL at which a replication slot is reported. This is PostgreSQL's default max_wal_size.</summary>
    public long RetainedWalBytes { get; init; } = 1L << 30;

    /// <summary>The number of recent dead letters at which a queue is reported.</summary>
    public int NewDeadLetters { get; init; } = 10;

    /// <summary>The groups that have their own value instead of <see cref="Lag"/>.</summary>
    internal ImmutableDictionary<string, TimeSpan> LagByGroup { get; init; } =
        ImmutableDictionary<string, TimeSpan>.Empty;

    /// <summary>The time lag above which a group raises an alert.</summary>
    public TimeSpan LagOf(string groupId) => LagByGroup.GetValueOrDefault(groupId, Lag);
}
