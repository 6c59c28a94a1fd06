using Platform.Client.Metadata;
using Platform.Protocol.Messages;

namespace Platform.Operations.Copying;

/// <summary>
/// The state of a topic's link, which is stored in the topic's configs (ADR 43). A link and an operator write
/// different configs, so neither can undo the other's change.
/// </summary>
internal sealed record MirrorTopic(TopicMetadata Metadata, IReadOnlyList<ConfigEntry> Configs)
{
    public const string LinkConfig = Prefix + "link";
    public const string StoppedConfig = Prefix + "stopped";
    public const string SourceConfig = Prefix + "source";
    public const string RequestConfig = Prefix + "request";
    public const string ErrorConfig = Prefix + "error";
    public const string CreatedMsConfig = Prefix + "created.ms";
    public const string InitialOffsetsConfig = Prefix + "initial.offsets";
    public const string SwitchOffsetsConfig = Prefix + "switch.offsets";
    public const string SwitchMsConfig = Prefix + "switch.ms";

    public const string PauseRequest = "pause";
    public const string PromoteRequest = "promote";
    public const string InexactPromoteRequest = "promote-inexact";
    public const string Promoted = "promoted";
    public const string FailedOver = "failover";

    private const string Prefix = "platform.mirror.";

    public string Name => Metadata.Name;

    /// <summary>Empty for a topic that has never been a mirror topic, or whose link is deleted.</summary>
    public string Link { get; } = Configs.ValueOf(LinkConfig);

    /// <summary><see cref="Promoted"/> or <see cref="FailedOver"/>; empty while the topic is read-only.</summary>
    public string Stopped { get; } = Configs.ValueOf(StoppedConfig);

    public string Source { get; } = Configs.ValueOf(SourceConfig);

    public string Request { get; } = Configs.ValueOf(RequestConfig);

    public string Error { get; } = Configs.ValueOf(ErrorConfig);

    public long CreatedMs { get; } = ParseNumbers(Configs.ValueOf(CreatedMsConfig)).FirstOrDefault();

    /// <summary>The time from which one side may have had records that the other has not copied.</summary>
    public long SwitchMs => ParseNumbers(Configs.ValueOf(SwitchMsConfig)) is [var time] ? time : CreatedMs;

    /// <summary>By partition. Partitions that were added later have no entry.</summary>
    public IReadOnlyList<long> InitialOffsets => field ??= ParseNumbers(Configs.ValueOf(InitialOffsetsConfig));

    /// <summary>By partition. Empty if the topic has had no other writer than its link.</summary>
    public IReadOnlyList<long> SwitchOffsets => field ??= ParseNumbers(Configs.ValueOf(SwitchOffsetsConfig));

    public bool IsStopped => Stopped.Length > 0;

    public bool IsPromoting => Request is PromoteRequest or InexactPromoteRequest;

    public bool HasId => Metadata.Id != Uuid.Zero;

    public bool IsCompacted => Configs.ValueOf("cleanup.policy").Contains("compact", StringComparison.Ordinal);

    /// <summary>The request for a promotion that may, or may not, let groups repeat or skip records.</summary>
    public static string PromotionRequest(bool allowsInexactOffsets) =>
        allowsInexactOffsets ? InexactPromoteRequest : PromoteRequest;

    public static bool IsOwnConfig(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>The value of <see cref="SourceConfig"/> for the mirror of a topic.</summary>
    public static string IdentityOf(TopicMetadata topic, string? clusterId) =>
        topic.Id == Uuid.Zero ? $"cluster {clusterId}" : topic.Id.ToString();

    /// <summary>The value of a config with an offset for each partition; empty if they do not fit a config.</summary>
    public static string Format(IEnumerable<long> offsets)
    {
        var text = string.Join(',', offsets.Select(offset => offset.ToString(CultureInfo.InvariantCulture)));
        return text.Length <= short.MaxValue ? text : "";
    }

    /// <summary>The changes that make a mirror topic writable.</summary>
    public static IReadOnlyList<AlterConfig> Stop(string how, IEnumerable<long> endOffsets, long nowMs) =>
    [
        AlterConfig.Set(StoppedConfig, how),
        AlterConfig.Set(SwitchOffsetsConfig, Format(endOffsets)),
        AlterConfig.Set(SwitchMsConfig, Format([nowMs])),
        AlterConfig.Delete(RequestConfig),
    ];

    /// <summary>Reads the configs of topics. A topic that has been deleted meanwhile is left out.</summary>
    public static async Task<List<MirrorTopic>> ReadAsync(
        AdminClient admin, IReadOnlyCollection<TopicMetadata> topics, CancellationToken cancellation)
    {
        var read = new List<MirrorTopic>();
        foreach (var chunk in topics.Chunk(ClusterQueries.TopicsPerRequest))
        {
            var resources = chunk.Select(topic => ConfigResource.Topic(topic.Name));
            foreach (var described in await admin.DescribeConfigsAsync(resources, cancellation: cancellation))
            {
                var name = described.Resource.Name;
                // One topic without an ACL must not affect the others.
                if (described.Error is ErrorCode.UnknownTopicOrPartition or ErrorCode.TopicAuthorizationFailed)
                    continue;
                KafkaException.ThrowIfError(described.Error, $"configs of topic {name}", described.ErrorMessage);
                read.Add(new MirrorTopic(chunk.First(topic => topic.Name == name), described.Entries));
            }
        }
        return read;
    }

    public List<TopicPartition> Partitions() =>
        [.. Metadata.Partitions.Select(partition => new TopicPartition(Name, partition.Index))];

    // An operator can set any text. Without the offsets, a link only stops sooner.
    private static long[] ParseNumbers(string text)
    {
        var parts = text.Split(',');
        var numbers = new long[parts.Length];
        for (var index = 0; index < parts.Length; index++)
        {
            if (!long.TryParse(parts[index], CultureInfo.InvariantCulture, out numbers[index]))
                return [];
        }
        return numbers;
    }
}
