using Platform.Client;
using Platform.Client.Admin;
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
            found.AddRange(await FindShortenedAsync(cancellation));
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

    // Brokers cannot reject DeleteRecords for a mirror topic, because the link uses it too. Retention can also remove
    // a segment of the mirror before that of the source, so this raises no alert.
    private async Task<IEnumerable<Difference>> FindShortenedAsync(CancellationToken cancellation)
    {
        var partitions = state.Mirrors.Where(mirror => !mirror.IsStopped).SelectMany(one => one.Partitions()).ToList();
        // In this order, a start offset that follows the source is never ahead of it.
        var starts = await state.Target.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
        partitions.RemoveAll(partition => starts[partition].Offset <= 0);
        var sourceStarts = await state.Source.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
        var shortened = sourceStarts.Where(one => one.Value.Error == ErrorCode.None)
            .Where(one => one.Value.Offset < starts[one.Key].Offset).Select(one => one.Key.Topic);
        const string Statement = "The oldest records of these topics were deleted only in the target. "
            + "To copy them again, delete the mirror topic";
        return Difference.ForNames(DifferenceKind.Records, Statement, shortened)
            .Select(difference => difference with { IsExpected = true });
    }

    private static IEnumerable<Difference> Limit(IGrouping<DifferenceKind, Difference> same)
    {
        if (same.Count() <= MaxLinesPerKind)
            return same;
        var text = "This list is incomplete. 'platform links create --dry-run' prints all of it.";
        return same.Take(MaxLinesPerKind).Append(new(same.Key, text) { IsExpected = true });
    }
}
