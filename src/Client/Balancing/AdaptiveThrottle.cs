namespace Platform.Client.Balancing;

/// <summary>How a cluster fares while partitions move.</summary>
/// <param name="UnderReplicated">Partitions at rest that have not all replicas in sync.</param>
/// <param name="AnswerMs">How long the slowest leader takes to look at its logs, in ms.</param>
/// <param name="ProduceMs">How long producers wait, in ms; null when too few write, or brokers do not tell.</param>
public readonly record struct ClusterHealth(int UnderReplicated, double AnswerMs, double? ProduceMs = null);

/// <summary>
/// Chooses the rate at which replicas are copied: half of it when the cluster suffers, a tenth of the limit more while it
/// does not (additive increase, multiplicative decrease, which settles where several share a line).
/// </summary>
public sealed class AdaptiveThrottle(long maxBytesPerSecond, long minBytesPerSecond)
{
    /// <summary>Answers take this many times as long as usual: the cluster suffers.</summary>
    public const double LatencyFactor = 2;

    /// <summary>Differences below this are noise, in ms.</summary>
    public const double LatencySlackMs = 20;

    /// <summary>Looks before the first move that tell what is usual. What producers wait shows between two, hence one more.</summary>
    public const int LooksToLearn = UsualLatency.LeastLooks + 1;

    /// <summary>Looks at the least rate after which a latency that stays high is taken as usual.</summary>
    public const int LooksToAccept = 60;

    private const int StepsToFullRate = 10;

    private readonly long _max = maxBytesPerSecond;
    private int? _underReplicated;
    private UsualLatency _produce = new();
    private UsualLatency _answer = new();
    private int _looksAtLeast;

    /// <summary>Bytes per second that each broker may send and receive for moves.</summary>
    public long BytesPerSecond { get; private set; } = maxBytesPerSecond;

    /// <summary>Why the rate was lowered last, or null while the cluster is well.</summary>
    public string? Complaint { get; private set; }

    /// <summary>Takes a look at the cluster. Those before any move are what later ones are compared with.</summary>
    /// <returns>True when the rate changed.</returns>
    public bool Observe(ClusterHealth health)
    {
        var before = BytesPerSecond;
        Complaint = Problem(health);
        BytesPerSecond = Complaint is null
            ? Math.Min(_max, before + Math.Max(1, _max / StepsToFullRate))
            : Math.Max(minBytesPerSecond, before / 2);
        _looksAtLeast = Complaint is null || before > minBytesPerSecond ? 0 : _looksAtLeast + 1;
        if (_looksAtLeast == LooksToAccept)
            AcceptLatency();
        return before != BytesPerSecond;
    }

    // What stays slow while next to nothing is copied is not the moves' doing: by day more is written than by night.
    private void AcceptLatency() => (_produce, _answer, _looksAtLeast) = (new UsualLatency(), new UsualLatency(), 0);

    private string? Problem(ClusterHealth health)
    {
        var before = _underReplicated ??= health.UnderReplicated;
        if (health.UnderReplicated > before)
            return $"{health.UnderReplicated} partitions are under-replicated, up from {before}";
        if (health.ProduceMs is { } waited && _produce.IsExceededBy(waited))
            return FormattableString.Invariant($"produce latency is {waited:0} ms, up from {_produce.Ms:0} ms");
        return _answer.IsExceededBy(health.AnswerMs)
            ? FormattableString.Invariant($"broker response time is {health.AnswerMs:0} ms, up from {_answer.Ms:0} ms") : null;
    }
}
