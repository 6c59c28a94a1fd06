using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Operations.Monitoring;

/// <summary>
/// What metadata leaves open where copies are missing: which of them a reassignment is only about to make, and how many a
/// topic needs to be written with acks=all. Asks nothing while all copies are there.
/// </summary>
internal sealed class MissingCopies(AdminClient admin, ControllerClient controller, LimitedQuestions questions)
{
    /// <summary>Most topics whose setting is asked for in one round; of more each gets its turn.</summary>
    private const int MaxTopicsPerRound = 200;

    private const string MinInSyncReplicas = "min.insync.replicas";

    private static readonly Dictionary<TopicPartition, IReadOnlyList<int>> NoMoves = [];
    private static readonly Dictionary<string, int> NoSettings = [];

    private string? _lastTopic;

    /// <summary>Copies that a reassignment is making, by partition.</summary>
    public IReadOnlyDictionary<TopicPartition, IReadOnlyList<int>> Adding { get; private set; } = NoMoves;

    /// <summary>Copies that must be in sync for acks=all, of topics that lack some.</summary>
    public IReadOnlyDictionary<string, int> MinInSync { get; private set; } = NoSettings;

    public async Task RefreshAsync(IReadOnlyList<TopicMetadata> topics, CancellationToken cancellation)
    {
        List<string> behind = [.. topics.Where(LacksCopies).Select(topic => topic.Name).Order(StringComparer.Ordinal)];
        if (behind.Count == 0)
        {
            (Adding, MinInSync) = (NoMoves, NoSettings);
            return;
        }
        var moves = questions.TryAsync(controller.Admin.ListPartitionReassignmentsAsync, cancellation);
        var asked = SamplePlan.Turn(behind, static topic => topic, _lastTopic, MaxTopicsPerRound);
        _lastTopic = asked[^1];
        var settings = await questions.TryAsync(limited => SettingsAsync(asked, limited), cancellation) ?? [];
        MinInSync = behind.Where(topic => settings.ContainsKey(topic) || MinInSync.ContainsKey(topic))
            .ToDictionary(topic => topic, topic => settings.TryGetValue(topic, out var now) ? now : MinInSync[topic], StringComparer.Ordinal);
        Adding = (await moves)?.ToDictionary(move => move.Partition, move => move.Adding) ?? Adding;
    }

    private static bool LacksCopies(TopicMetadata topic) =>
        topic.Partitions.Any(partition => partition.InSyncReplicas.Count < partition.Replicas.Count);

    private async Task<Dictionary<string, int>> SettingsAsync(IReadOnlyList<string> topics, CancellationToken cancellation)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [.. topics.Select(topic => new DescribeConfigsRequest.DescribeConfigsResource
            {
                ResourceType = (sbyte)ConfigResourceType.Topic,
                ResourceName = topic,
                ConfigurationKeys = [MinInSyncReplicas],
            })],
        };
        var response = await admin.Cluster.SendAsync(request, Destination.Any, default, cancellation);
        var found = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var topic in response.Results)
            if (int.TryParse(topic.Configs.Find(config => config.Name == MinInSyncReplicas)?.Value, CultureInfo.InvariantCulture, out var least))
                found[topic.ResourceName] = least;
        return found;
    }
}
