namespace Platform.Operations.Balancing;

/// <summary>Finds the reassignments whose lag has not shrunk during a whole window of time.</summary>
internal sealed class StallDetector
{
    private Dictionary<TopicPartition, Window> _windows = [];

    public bool IsStalled(TopicPartition partition) => _windows.GetValueOrDefault(partition) is { IsStalled: true };

    /// <summary>Takes all reassignments to watch, and returns those that have stalled since the last call.</summary>
    public List<PartitionFacts> Observe(IEnumerable<PartitionFacts> reassigning, long nowMs, long windowMs)
    {
        var newlyStalled = new List<PartitionFacts>();
        var windows = new Dictionary<TopicPartition, Window>();
        foreach (var partition in reassigning)
        {
            var window = _windows.GetValueOrDefault(partition.Partition)
                ?? new Window(nowMs, partition.LagBytes, IsStalled: false);
            if (nowMs - window.StartMs >= windowMs)
            {
                var isStalled = partition.LagBytes >= window.StartLagBytes;
                if (isStalled && !window.IsStalled)
                    newlyStalled.Add(partition);
                window = new Window(nowMs, partition.LagBytes, isStalled);
            }
            windows[partition.Partition] = window;
        }
        _windows = windows;
        return newlyStalled;
    }

    /// <param name="StartMs">The start of the current window.</param>
    /// <param name="StartLagBytes">The lag at that time.</param>
    /// <param name="IsStalled">The result of the previous window.</param>
    private sealed record Window(long StartMs, long StartLagBytes, bool IsStalled);
}
