namespace Platform.Streams.Runtime;

/// <summary>
/// The sources in which other applications mix the records of several partitions. A record that is out of order in such
/// a topic may have been in order when it was produced, so its position does not make it late.
/// </summary>
internal sealed class MixedTopics
{
    private readonly AppRuntime _app;

    /// <summary>For each source that other applications write, the topics before it, if they form one path.</summary>
    private readonly Dictionary<string, List<string>?> _paths = [];

    private volatile HashSet<string> _mixed;

    public MixedTopics(AppRuntime app)
    {
        _app = app;
        foreach (var step in app.Plan.Steps)
        {
            if (step.Source is { IsInternal: false } topic && app.Flow.IsRelayed(topic))
                _paths[topic.Name] = app.Flow.SinglePathTo(step);
        }
        _mixed = [.. _paths.Keys];
    }

    public bool Contains(string topic) => _mixed.Contains(topic);

    public async Task RefreshAsync(CancellationToken cancellation)
    {
        var names = _paths.Values.SelectMany(static path => path ?? []).Distinct().ToList();
        if (names.Count == 0)
            return;
        var topics = await _app.Admin.DescribeTopicsAsync(names, cancellation);
        var ordered = topics.Where(static topic => topic.Partitions.Count == 1).Select(static topic => topic.Name)
            .ToHashSet();
        _mixed = [.. _paths.Keys.Where(topic => _paths[topic] is not { } path || !ordered.IsSupersetOf(path))];
    }
}
