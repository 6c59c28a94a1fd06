using System.Collections.Concurrent;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>
/// A mirror topic in the task that copies it. The refresh writes it, and the task's other loops read it.
/// </summary>
internal sealed class LinkedTopic(MirrorTopic target, LinkReport? earlier)
{
    private volatile bool _isCopying;
    private string? _failure;
    private long _copiedBytes;

    /// <summary>The source's end offsets in the last report, and when a report first had them.</summary>
    private (long[] Offsets, long SinceMs) _reportedEnds = ([], 0);

    public string Name { get; } = target.Name;

    public MirrorTopic Target { get; set; } = target;

    /// <summary>Null until the refresh has confirmed that the source is the topic that was copied before.</summary>
    public MirrorTopic? Source { get; set; }

    /// <summary>By partition number. The list is replaced when it grows.</summary>
    public IReadOnlyList<LinkedPartition> Partitions { get; private set; } = [];

    public CopiedOffsets CopiedOffsets { get; } = new(earlier?.Groups);

    public SourceCommits SourceCommits { get; } = new();

    public bool IsCopying
    {
        get => _isCopying && Failure is null;
        set => _isCopying = value;
    }

    /// <summary>A failure that is not yet stored in the topic's configs.</summary>
    public string? Failure => Volatile.Read(ref _failure);

    /// <summary>Why the refresh cannot let the topic be copied or promoted.</summary>
    public string? Problem { get; set; }

    /// <summary>Whether the source lists no topic of this name.</summary>
    public bool IsSourceMissing { get; set; }

    /// <summary>When the configs are copied again, on the steady clock.</summary>
    public long NextConfigSyncMs { get; set; } = long.MinValue;

    /// <summary>Set while nothing in this task keeps the topic from being promoted.</summary>
    public PromotionVote? Vote { get; set; }

    /// <summary>By what they are about.</summary>
    public ConcurrentDictionary<string, Difference> Warnings { get; } = new();

    /// <summary>The result of the last sync of the groups. The list is replaced as a whole.</summary>
    public IReadOnlyList<GroupFinding> GroupFindings { get; set; } = [];

    /// <summary>The bytes of the batches that the mirror has acknowledged to this task.</summary>
    public long CopiedBytes => Interlocked.Read(ref _copiedBytes);

    /// <summary>The differences that do not stop the copy.</summary>
    public IEnumerable<Difference> Differences =>
        Warnings.Values.OrderBy(one => one.Description, StringComparer.Ordinal)
            .Concat(GroupFindings.Select(finding => finding.ToDifference()));

    /// <summary>Stops the topic, because its source no longer continues it. The first cause stays.</summary>
    public void Fail(string cause) => Interlocked.CompareExchange(
        ref _failure, $"{cause} To copy the topic again, delete it in the target.", null);

    public void OnFailureStored() => Volatile.Write(ref _failure, null);

    /// <summary>The copiers of several source brokers can call this at once.</summary>
    public void OnCopied(int bytes) => Interlocked.Add(ref _copiedBytes, bytes);

    public void GrowTo(int count)
    {
        if (count <= Partitions.Count)
            return;
        var reports = earlier?.Partitions;
        var added = Enumerable.Range(Partitions.Count, count - Partitions.Count)
            .Select(index => new LinkedPartition(this, index, reports?.ElementAtOrDefault(index) ?? new(-1, 0)));
        Partitions = [.. Partitions, .. added];
    }

    /// <summary>Only one caller at a time may ask for a report.</summary>
    public LinkReport ToReport(long nowMs)
    {
        PartitionReport[] partitions = [.. Partitions.Select(one => one.Report with { SourceStart = one.SourceStart })];
        var ends = Array.ConvertAll(partitions, partition => partition.SourceEnd);
        if (!ends.SequenceEqual(_reportedEnds.Offsets))
        {
            var isAsBefore = _reportedEnds.Offsets.Length == 0
                && earlier?.Partitions?.Select(partition => partition.SourceEnd).SequenceEqual(ends) == true;
            _reportedEnds = (ends, isAsBefore ? earlier!.ChangedMs ?? nowMs : nowMs);
        }
        return StateReport(nowMs) with { Partitions = partitions, ChangedMs = _reportedEnds.SinceMs };
    }

    private LinkReport StateReport(long nowMs) => new(nowMs)
    {
        TopicId = Target.Metadata.Id.ToString(),
        Groups = Target.IsStopped ? null : CopiedOffsets.Digests,
        Problem = Target.IsStopped
            ? null
            : Problem ?? Partitions.Select(partition => partition.Problem).FirstOrDefault(one => one is not null),
        IsSourceMissing = IsSourceMissing ? true : null,
        Promotion = Vote,
    };
}
