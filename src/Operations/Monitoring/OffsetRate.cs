namespace Platform.Operations.Monitoring;

/// <summary>How fast an offset grows, averaged over ten seconds because commits and batches arrive in bursts.</summary>
/// <param name="PerSecond">The rate of the last complete window, or of the current one until the first is complete.</param>
/// <param name="FromOffset">The offset when the current window began.</param>
/// <param name="FromMs">When the current window began, in ms since 1970.</param>
internal readonly record struct OffsetRate(double PerSecond, long FromOffset, long FromMs)
{
    private const long WindowMs = 10_000;

    private bool HasCompleteWindow { get; init; }

    public static OffsetRate Start(long offset, long nowMs) => new(0, offset, nowMs);

    public OffsetRate Next(long offset, long nowMs)
    {
        var rate = SnapshotBuilder.PerSecond(offset - FromOffset, nowMs - FromMs);
        if (nowMs - FromMs >= WindowMs)
            return new OffsetRate(rate, offset, nowMs) { HasCompleteWindow = rate > 0 };
        return HasCompleteWindow ? this : this with { PerSecond = rate };
    }
}
