namespace Platform.Connectors.Links;

/// <summary>The ids of one context in both registries. A registry assigns the id after its highest one.</summary>
/// <param name="Context">The start of the context's subjects.</param>
/// <param name="SourceMax">The source's highest id, including reserved and permanently deleted ones.</param>
/// <param name="Source">The source's versions.</param>
/// <param name="Target">The target's versions.</param>
internal sealed record SchemaIds(
    string Context, int SourceMax, IReadOnlyList<SchemaVersion> Source, IReadOnlyList<SchemaVersion> Target)
{
    /// <summary>The source could assign this many ids before a link compares the registries again.</summary>
    private const int UpcomingIds = 1000;

    /// <summary>A schema of the target with an id that the source is about to assign, or null.</summary>
    public SchemaVersion? Upcoming => Target
        .Where(version => !version.IsReservation && version.Id - SourceMax is > 0 and <= UpcomingIds)
        .MinBy(version => version.Id);

    /// <summary>The id up to which the target must reserve, or null if the registries are far enough apart.</summary>
    /// <param name="gap">The least number of ids to skip.</param>
    /// <param name="seed">Differs between links, so that two links which reserve at once choose different ids.</param>
    public long? IdToReserve(int gap, uint seed)
    {
        // An import raises the target's highest id too.
        var copied = Source.Where(version => !version.IsReservation);
        long targetMax = Target.Concat(copied).Select(version => version.Id).DefaultIfEmpty().Max();
        // Either registry may be ahead. Otherwise, two opposite links would outbid each other's reservations forever.
        if (Target.Any(version => version.IsReservation) && Math.Abs(targetMax - SourceMax) > gap / 2)
            return null;
        return Math.Max(targetMax, SourceMax) + gap + (seed % (uint)((gap / 2) + 1));
    }
}
