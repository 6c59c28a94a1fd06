namespace Platform.Backup.Restoring;

/// <summary>For each producer id, the smallest range of epochs that contains all added ones.</summary>
internal sealed class EpochRanges
{
    private readonly Dictionary<long, (short First, short Last)> _ranges = [];

    public void Add(long producerId, short epoch) => _ranges[producerId] = _ranges.TryGetValue(producerId, out var range)
        ? (Math.Min(range.First, epoch), Math.Max(range.Last, epoch))
        : (epoch, epoch);

    public void Add(EpochRanges other)
    {
        foreach (var (producerId, range) in other._ranges)
        {
            Add(producerId, range.First);
            Add(producerId, range.Last);
        }
    }

    public bool Contains(long producerId, short epoch) => _ranges.TryGetValue(producerId, out var range) && epoch >= range.First && epoch <= range.Last;
}
