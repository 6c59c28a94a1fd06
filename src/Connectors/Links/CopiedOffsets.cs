using System.Collections.Concurrent;

namespace Platform.Connectors.Links;

/// <summary>
/// The offsets that a link has committed for one mirror topic. Only those may move backward. The topic's report has a
/// digest for each group, by which a restarted task recognizes them, and a second one during a commit.
/// </summary>
internal sealed class CopiedOffsets(IReadOnlyDictionary<string, string>? earlierDigests)
{
    /// <summary>How long a commit shows that a consumer is active. One that uses assign() is not a member.</summary>
    public const int ActiveMs = 30_000;

    /// <summary>Limits the size of a report.</summary>
    private const int MaxGroups = 1000;

    private const char Separator = ' ';

    // Only one thread at a time works on a group.
    private readonly ConcurrentDictionary<string, Dictionary<int, long>> _offsets = new();
    private readonly ConcurrentDictionary<string, string> _digests =
        new(earlierDigests ?? new Dictionary<string, string>());

    /// <summary>The offsets that consumers of the target have committed, and when each was first read.</summary>
    private readonly ConcurrentDictionary<(string Group, int Partition), (long Offset, long SeenMs)> _foreign = new();

    public Dictionary<string, string>? Digests => _digests.IsEmpty
        ? null
        : _digests.ToArray().OrderBy(one => one.Key, StringComparer.Ordinal).Take(MaxGroups).ToDictionary();

    public bool Knows(string group) => _digests.ContainsKey(group);

    public long? Of(string group, int partition) =>
        _offsets.TryGetValue(group, out var offsets) && offsets.TryGetValue(partition, out var offset) ? offset : null;

    /// <summary>Whether a consumer of the target may have committed the offset recently.</summary>
    public bool IsInUse(string group, int partition, long current, long nowMs)
    {
        if (Of(group, partition) == current)
        {
            _foreign.TryRemove((group, partition), out _);
            return false;
        }
        if (!_foreign.TryGetValue((group, partition), out var seen) || seen.Offset != current)
            _foreign[(group, partition)] = seen = (current, nowMs);
        return nowMs - seen.SeenMs < ActiveMs;
    }

    /// <summary>Takes over a group's offsets in the target, if the link has set out to commit those.</summary>
    public void Recognize(string group, IEnumerable<(int Partition, long Offset)> current)
    {
        if (!_digests.TryGetValue(group, out var known))
            return;
        var offsets = current.ToDictionary();
        if (known.Split(Separator).Contains(DigestOf(offsets)))
            _offsets[group] = offsets;
    }

    /// <summary>Prepares for a commit whose response the link may never see.</summary>
    public void Announce(string group, IEnumerable<(int Partition, long Offset)> changes)
    {
        var before = _offsets.GetValueOrDefault(group) ?? [];
        var after = new Dictionary<int, long>(before);
        foreach (var (partition, offset) in changes)
            after[partition] = offset;
        _digests[group] = $"{DigestOf(before)}{Separator}{DigestOf(after)}";
    }

    public void Add(string group, IEnumerable<(int Partition, long Offset)> committed)
    {
        var offsets = _offsets.GetOrAdd(group, _ => []);
        foreach (var (partition, offset) in committed)
            offsets[partition] = offset;
        _digests[group] = DigestOf(offsets);
    }

    /// <summary>A list of groups can be incomplete, so the missing ones stay while there is room.</summary>
    public void Trim(IReadOnlySet<string> listedGroups)
    {
        if (_digests.Count <= MaxGroups)
            return;
        foreach (var group in _digests.Keys.Where(group => !listedGroups.Contains(group)))
        {
            _digests.TryRemove(group, out _);
            _offsets.TryRemove(group, out _);
        }
    }

    private static string DigestOf(Dictionary<int, long> offsets) => LinkRules.DigestOf(string.Join(
        ',', offsets.OrderBy(one => one.Key).Select(one => FormattableString.Invariant($"{one.Key}:{one.Value}"))));
}
