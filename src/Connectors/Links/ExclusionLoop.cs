using Platform.Client;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>Stores a link's <see cref="Exclusions"/> in the target, where they outlast the source.</summary>
internal sealed class ExclusionLoop(LinkState state, LinkReporter reporter)
{
    /// <summary>
    /// The interval, as a multiple of <c>metadata.sync.ms</c>. Exclusions rarely change, and a denied check appears in
    /// the source's audit log.
    /// </summary>
    public const int IntervalFactor = 60;

    /// <summary>A link can select one topic of thousands.</summary>
    private const int MaxLinesPerKind = 5;

    private List<Difference>? _written;

    public async Task RunAsync(CancellationToken cancellation)
    {
        if (!state.IsFollowing)
            return;
        List<Difference> found;
        try
        {
            var exclusions = new Exclusions(state.Settings, state.Source, state.Target);
            found = await exclusions.FindAsync(state.SourceTopics, state.ScopeOf(state.SourceTopics), cancellation);
        }
        catch (KafkaException) when (_written is not null)
        {
            // The refresh reports the outage, and the last result is still the best one.
            return;
        }
        List<Difference> limited = [.. found.GroupBy(difference => difference.Kind).SelectMany(Limit)];
        if (_written?.SequenceEqual(limited) == true)
            return;
        var report = new LinkReport(state.Settings.NowMs) { Differences = limited };
        await reporter.KeepAsync(LinkReports.Exclusions, report, cancellation);
        _written = limited;
    }

    private static IEnumerable<Difference> Limit(IGrouping<DifferenceKind, Difference> same)
    {
        if (same.Count() <= MaxLinesPerKind)
            return same;
        var text = "This list is incomplete. 'platform links create --dry-run' prints all of it.";
        return same.Take(MaxLinesPerKind).Append(new(same.Key, text) { IsExpected = true });
    }
}
