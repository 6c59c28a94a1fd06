namespace Platform.Storage.Logs;

/// <summary>How far the other replicas let compaction remove tombstones and transaction markers.</summary>
/// <param name="ReplicatedOffset">Every assigned replica has the records below it.</param>
/// <param name="CatchUpOffset">Every replica that is making progress has the records below it.</param>
public readonly record struct RemovalLimits(long ReplicatedOffset, long CatchUpOffset)
{
    /// <summary>The limits of a log without other replicas.</summary>
    public static readonly RemovalLimits None = new(long.MaxValue, long.MaxValue);
}
