namespace Platform.Operations.Monitoring;

/// <summary>Evidence, gathered since the dashboard started, that an application uses a group. Times are in ms since 1970.</summary>
public readonly record struct GroupActivity
{
    /// <summary>The shortest time without a commit after which a group without members no longer counts as committing.</summary>
    private const long MinIdleMs = 60_000;

    /// <summary>Whether the group was seen with members.</summary>
    public bool HadMembers { get; init; }

    /// <summary>When a committed offset last advanced while the group had no members; null if that was never seen.</summary>
    public long? LastCommitMs { get; init; }

    /// <summary>The time between the last two such commits; null until two were seen. Flink commits once per checkpoint, often minutes apart.</summary>
    public long? CommitIntervalMs { get; init; }

    /// <summary>Whether an application was seen to consume. A single commit without members may be an offset reset.</summary>
    public bool WasActive => HadMembers || CommitIntervalMs is not null;

    /// <summary>Whether consumers that use <c>assign()</c> instead of joining the group are committing offsets.</summary>
    public bool IsCommitting(long nowMs) =>
        (!HadMembers || CommitIntervalMs is not null) && nowMs - LastCommitMs <= Math.Max(MinIdleMs, 2 * CommitIntervalMs ?? 0);

    internal GroupActivity Next(bool hasMembers, bool hasCommitted, long nowMs)
    {
        if (hasMembers)
            return new GroupActivity { HadMembers = true };
        return hasCommitted ? this with { LastCommitMs = nowMs, CommitIntervalMs = nowMs - LastCommitMs } : this;
    }
}
