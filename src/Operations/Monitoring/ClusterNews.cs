using Platform.Client.Metadata;

namespace Platform.Operations.Monitoring;

/// <summary>
/// Leaves out of a round what would bring nothing new: brokers of this platform tell how much they have taken and when their topics changed.
/// Only the cost of large clusters is worth the question, which has to be answered first.
/// </summary>
internal sealed class ClusterNews
{
    /// <summary>Partitions from which on it is worth it.</summary>
    public const int WorthwhilePartitions = 2_000;

    /// <summary>After as many seconds offsets and sizes are asked for again: retention and the ends of transactions are not counted as written.
    /// One such question a round, since all at once leave tens of megabytes of garbage.</summary>
    public const int LongestSeconds = 60;

    /// <summary>Seconds between two lists of all groups where rounds are rare: nobody watches, and each group waits for its turn anyway.</summary>
    public const int UnwatchedGroupListSeconds = 30;

    private readonly Dictionary<string, Asked> _asked = [];
    private long _lastRefreshSecond = -1;
    private long _nextGroupListSecond;

    /// <summary>The plan without what has not changed since it was asked last.</summary>
    public SamplePlan Trim(SamplePlan plan, long second, long pause, IReadOnlyList<BrokerInfo> brokers, IReadOnlyDictionary<int, BrokerCounters>? told)
    {
        var counters = brokers.Select(broker => told?.GetValueOrDefault(broker.Id)).ToList();
        if (counters.Exists(static broker => broker?.TopicsChangedAt is null))
            return plan;
        double[] topics = [.. counters.Select(static broker => broker!.TopicsChangedAt!.Value)];
        double[] records = [.. topics, .. counters.Select(static broker => broker!.BytesIn)];
        var asksTopics = plan.Topics && IsNews(nameof(plan.Topics), second, topics);
        return plan with
        {
            Topics = asksTopics,
            Offsets = plan.Offsets && IsNews(nameof(plan.Offsets), second, records),
            StartOffsets = plan.StartOffsets && IsNews(nameof(plan.StartOffsets), second, records),
            LogSizes = plan.LogSizes && IsNews(nameof(plan.LogSizes), second, records),
            // A group whose coordinator moves is listed by nobody for a moment: such a list must not be kept until the group counts as gone.
            GroupList = plan.GroupList && (IsGroupListDue(second, pause) || asksTopics),
        };
    }

    /// <summary>A question was not answered: it is asked again.</summary>
    public void Forget(string question) => _asked.Remove(question);

    private bool IsGroupListDue(long second, long pause)
    {
        if (pause >= SamplePlan.LongestPauseSeconds && second < _nextGroupListSecond)
            return false;
        _nextGroupListSecond = second + UnwatchedGroupListSeconds;
        return true;
    }

    private bool IsNews(string question, long second, double[] told)
    {
        var last = _asked.GetValueOrDefault(question);
        var isSame = last?.Told.SequenceEqual(told) == true;
        if (isSame && last!.IsSettled)
        {
            if (question == nameof(SamplePlan.Topics) || second - last.Second < LongestSeconds || second == _lastRefreshSecond)
                return false;
            _lastRefreshSecond = second;
        }
        _asked[question] = new Asked(second, told, IsSettled: isSame || question is nameof(SamplePlan.StartOffsets) or nameof(SamplePlan.LogSizes));
        return true;
    }

    /// <param name="Second">When.</param>
    /// <param name="Told">What the brokers told then.</param>
    /// <param name="IsSettled">False while one more answer is needed: rates are growth between two answers and must come down to nothing, and a
    /// broker may count a change of topics a moment before it lists it.</param>
    private sealed record Asked(long Second, double[] Told, bool IsSettled);
}
