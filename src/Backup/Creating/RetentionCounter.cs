using Platform.Backup.Format;

namespace Platform.Backup.Creating;

/// <summary>
/// Decides which backups <c>--keep</c> deletes. A backup replaces only those with its selection and from its cluster,
/// and none from before a truncation. An incomplete one replaces no complete one.
/// </summary>
/// <param name="keep">The number of complete backups to keep of each series.</param>
/// <param name="onlyFirstSeries">Limits the deletions to the series of the latest backup.</param>
internal sealed class RetentionCounter(int keep, bool onlyFirstSeries)
{
    private readonly List<Series> _series = [];

    /// <summary>Call it once for each backup, starting with the latest.</summary>
    public bool IsOutdated(Manifest backup)
    {
        var ids = backup.KnownTopicIds().ToList();
        var series = _series.Find(one =>
            one.Selection == backup.Selection && one.LastTruncation == backup.LastTruncation
            && (ids.Count == 0 || one.TopicIds.Overlaps(ids)));
        if (series is null)
        {
            series = new Series(backup.Selection, backup.LastTruncation);
            _series.Add(series);
        }
        series.TopicIds.UnionWith(ids);
        if (onlyFirstSeries && series != _series[0])
            return false;
        series.All++;
        return backup.Missing is null ? ++series.Complete > keep : series.All > keep;
    }

    private sealed class Series(string? selection, int? lastTruncation)
    {
        public string? Selection => selection;

        public int? LastTruncation => lastTruncation;

        public HashSet<string> TopicIds { get; } = [];

        public int All { get; set; }

        public int Complete { get; set; }
    }
}
