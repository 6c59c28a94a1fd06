using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Platform.Client.Consuming;
using Platform.Operations.Services;

namespace Platform.Operations.Copying;

/// <summary>A time in which a source topic received no records, and its mirror had all of them.</summary>
internal readonly record struct IdlePeriod(long FromMs, long UntilMs)
{
    /// <summary>A promotion has waited for all of its topics to be idle together.</summary>
    public static IdlePeriod Always => new(0, long.MaxValue);
}

/// <summary>A standby copy up to the offsets that it had at the handover. A late task cannot add to it.</summary>
internal sealed record HandedCopy(string Topic, string SourceTopic, IReadOnlyList<long> EndOffsets)
{
    /// <summary>Whether a restore has written the copy. A link has the source's offsets in a header.</summary>
    public bool KeepsOffsets { get; init; }

    /// <summary>Reads the records with the offsets that they have in the source.</summary>
    public async IAsyncEnumerable<ConsumeResult> ReadAsync(
        ClientOptions client, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var reader = new RangeReader(client);
        foreach (var (partition, end) in EndOffsets.Index())
        {
            await foreach (var record in reader.ReadAsync(new(Topic, partition), 0, end, cancellation))
                yield return KeepsOffsets ? record : record with { Offset = StandbyTopic.SourceOffsetOf(record) };
        }
    }
}

/// <summary>Tells a service what to import, after a restore or once all mirror topics have stopped.</summary>
/// <param name="Id">The id of the definitions' standby topic, and the number of its earlier handovers.</param>
/// <param name="Link">The name of the link, or of the backup.</param>
/// <param name="Service">The name of a <see cref="LinkedService"/>.</param>
/// <param name="TimeMs">When the handover was written.</param>
/// <param name="IsFailover">Whether no topic was promoted, and the source is taken to be lost.</param>
/// <param name="Definitions">The copy to import.</param>
/// <param name="Progress">The copies of the service's progress topics.</param>
/// <param name="Topics">The former mirror topics, with the period in which each was known to end as it does.</param>
internal sealed record Handover(
    string Id, string Link, string Service, long TimeMs, bool IsFailover, HandedCopy Definitions,
    IReadOnlyList<HandedCopy> Progress, IReadOnlyDictionary<string, IdlePeriod?> Topics)
{
    /// <summary>The reports of a link's tasks come from different clocks.</summary>
    private const int ClockMarginMs = 1_000;

    /// <summary>A service that is deployed much later must not surprise its operator.</summary>
    private const int MaxStartDelayMs = 3_600_000;

    /// <summary>By partition, where each topic ended at its failover. Producers may have written to it since.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<long>>? FailoverEnds { get; init; }

    /// <summary>The copies of the service's <see cref="LinkedService.Usage"/> topics. Null for a restore.</summary>
    public IReadOnlyList<HandedCopy>? Usage { get; init; }

    /// <summary>Whether connectors and webhooks start by themselves. A promotion leaves the source running.</summary>
    public bool StartsExternalWork(long nowMs) => IsFailover && nowMs - TimeMs < MaxStartDelayMs;

    /// <summary>Whether the topics were promoted or restored, so that their groups have the last offsets.</summary>
    public bool IsPlanned(IEnumerable<string> topics) =>
        topics.All(topic => Topics.GetValueOrDefault(topic) == IdlePeriod.Always);

    /// <summary>Whether there was a moment at which the source's topics all ended where their mirrors end.</summary>
    public bool IsConsistent(IReadOnlyCollection<string> topics)
    {
        var periods = topics.Select(topic => Topics.GetValueOrDefault(topic)).OfType<IdlePeriod>().ToList();
        return periods.Count == topics.Count
            && periods.Max(period => period.FromMs) + ClockMarginMs <= periods.Min(period => period.UntilMs);
    }
}

/// <summary>A handover with the response of its service.</summary>
internal sealed record HandoverStatus(Handover Handover)
{
    public ImmutableList<ImportedItem> Items { get; init; } = [];

    /// <summary>Why the last attempt has failed.</summary>
    public string? Problem { get; init; }

    /// <summary>The server that may import, until its claim expires.</summary>
    public HandoverClaim? Claim { get; init; }

    public bool IsDone { get; init; }

    public IEnumerable<string> Describe()
    {
        var notes = Items.Select(item => item.Note).OfType<string>();
        if (!IsDone)
            notes = notes.Append(DescribeWait());
        return notes.Select(note => $"{Handover.Service}: {note}");
    }

    private string DescribeWait()
    {
        if (Problem is not null)
            return $"The import has failed, and is retried: {Problem}";
        if (Claim is not null)
            return "The import has not finished yet. The server logs each outcome.";
        var copy = Handover.Definitions;
        return $"No server has imported {copy.SourceTopic} yet. Start one, and allow it Read and Write on "
            + $"{TopicKinds.Handovers.DefaultName} and Read on {copy.Topic}.";
    }
}

internal sealed record HandoverClaim(string Server, long TimeMs);

/// <summary>A queue, query or connector that must not be imported again, and what has become of it.</summary>
internal sealed record ImportedItem(string Name, string? Note = null);
