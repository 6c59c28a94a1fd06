using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Operations.Services;

namespace Platform.Operations.Copying;

/// <summary>What a link knows about the source of a partition.</summary>
/// <param name="SourceEnd">The source's high watermark, or -1.</param>
/// <param name="CaughtUpMs">The mirror has all records that the source had at this time; 0 during the first
/// copy.</param>
/// <param name="SourceStart">The source's log start offset.</param>
internal readonly record struct PartitionReport(long SourceEnd, long CaughtUpMs, long SourceStart = 0);

/// <summary>A task's statement that a topic may be promoted.</summary>
/// <param name="Request">The request that the task has checked.</param>
/// <param name="EndOffsets">The log end offsets of the source and the mirror, by partition.</param>
/// <param name="SyncedMs">When the task last copied the groups' offsets.</param>
internal sealed record PromotionVote(string Request, IReadOnlyList<long> EndOffsets, long SyncedMs);

/// <summary>One record of <see cref="LinkReports.Topic"/>. It is about a topic, a task, or the copied ACLs.</summary>
internal sealed record LinkReport(long UpdatedMs)
{
    /// <summary>The id of the mirror topic. A report about another one is outdated.</summary>
    public string? TopicId { get; init; }

    /// <summary>Only in the report of a task.</summary>
    public string? SourceClusterId { get; init; }

    /// <summary>Only in the report of a task: the selected topics that it cannot create.</summary>
    public int? UncopiedTopics { get; init; }

    /// <summary>Only in the report of the task that copies schemas: when it last had all of them, or 0.</summary>
    public long? SchemasCopiedMs { get; init; }

    /// <summary>Only in the report of a task: a digest of the registries, while their ids do not collide.</summary>
    public string? SeparateRegistries { get; init; }

    public IReadOnlyList<PartitionReport>? Partitions { get; init; }

    /// <summary>When the task first saw the source's end offsets of <see cref="Partitions"/>.</summary>
    public long? ChangedMs { get; init; }

    /// <summary>Why the link makes no progress, or why a promotion waits.</summary>
    public string? Problem { get; init; }

    /// <summary>True if the source lists no topic of this name.</summary>
    public bool? IsSourceMissing { get; init; }

    public PromotionVote? Promotion { get; init; }

    public IReadOnlyList<Difference>? Differences { get; init; }

    /// <summary>The descriptions of <see cref="Differences"/>. Version 0.3 writes and reads only these.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>By group, digests of the offsets that the link has committed, or is about to.</summary>
    public IReadOnlyDictionary<string, string>? Groups { get; init; }

    /// <summary>Digests of the ACLs or quotas that the link has created, or the names of registry configs.</summary>
    public IReadOnlyList<string>? Copied { get; init; }

    /// <summary>The differences, whichever version has written the report.</summary>
    public IEnumerable<Difference> ReadDifferences() =>
        Differences ?? (Warnings ?? []).Select(text => new Difference(DifferenceKind.Other, text));

    /// <summary>Sets the differences for the readers of all versions.</summary>
    public LinkReport With(IReadOnlyList<Difference> differences) => differences.Count == 0
        ? this with { Differences = null, Warnings = null }
        : this with { Differences = differences, Warnings = [.. differences.Select(one => one.Description)] };
}

/// <summary>The compacted topic in which links report on their sources, which only their workers can reach.</summary>
internal static class LinkReports
{
    public static readonly string Topic = TopicKinds.LinkReports.DefaultName;

    /// <summary>Starts a subject that is not a topic. No topic name contains it.</summary>
    public const char Special = '#';

    public const string TaskPrefix = "#task-";

    /// <summary>The subject of the expected differences of a whole link, which are written when they change.</summary>
    public const string Exclusions = "#exclusions";

    /// <summary>A task reports at least this often.</summary>
    public const int IntervalMs = 2000;

    /// <summary>A topic is reported again as soon as one of its partitions has lagged for longer.</summary>
    public const int UpToDateMs = 5000;

    /// <summary>A write to a deleted topic must fail before readers take its task for dead.</summary>
    private const int WriteTimeoutMs = 10_000;

    /// <summary>A null report deletes the earlier one.</summary>
    public static ProducerRecord RecordOf(string link, string subject, LinkReport? report)
    {
        var value = report is null ? null : JsonSerializer.SerializeToUtf8Bytes(report, LinkJson.Default.LinkReport);
        return new ProducerRecord(Topic, value, Encoding.UTF8.GetBytes($"{link}/{subject}")) { Partition = 0 };
    }

    public static KafkaProducer CreateProducer(ClientOptions options) =>
        StateTopic.CreateProducer(ProducerOptions.From(options) with
        {
            MaxBlockMs = WriteTimeoutMs,
            DeliveryTimeoutMs = WriteTimeoutMs,
            RequestTimeoutMs = WriteTimeoutMs / 2,
        });

    /// <summary>Creates the topic if it is missing. Returns its id, or null if it was missing.</summary>
    public static async Task<Uuid?> EnsureTopicAsync(AdminClient admin, CancellationToken cancellation) =>
        (await new StateTopic(TopicKinds.LinkReports, admin).CreateIfMissingAsync(cancellation))?.Id;

    /// <summary>The latest reports, by link and subject.</summary>
    public static async Task<Dictionary<(string Link, string Subject), LinkReport>> ReadAsync(
        AdminClient admin, CancellationToken cancellation)
    {
        var reports = new Dictionary<(string Link, string Subject), LinkReport>();
        if ((await admin.DescribeTopicsAsync([Topic], cancellation))[0].Error == ErrorCode.UnknownTopicOrPartition)
            return reports;
        var topic = new StateTopic(TopicKinds.LinkReports, admin);
        await topic.ReadToEndAsync(record => Apply(reports, record), cancellation);
        return reports;
    }

    private static void Apply(Dictionary<(string Link, string Subject), LinkReport> reports, ConsumeResult record)
    {
        if (record.Key is not { } key || Encoding.UTF8.GetString(key.Span).Split('/') is not [var link, var subject])
            return;
        reports.Remove((link, subject));
        try
        {
            if (record.Value is { } value
                && JsonSerializer.Deserialize(value.Span, LinkJson.Default.LinkReport) is { } report)
                reports[(link, subject)] = report;
        }
        catch (JsonException)
        {
            // Without a report, the lag is unknown, and a link assumes that it has never caught up.
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LinkReport))]
internal sealed partial class LinkJson : JsonSerializerContext;
