using Platform.Client.Balancing;
using Platform.Operations.Diagnosis;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Health;

/// <summary>Asks brokers what it takes to explain missing copies and uneven loads, when somebody wants to know. A part that nobody answers
/// is left out.</summary>
internal sealed class BrokerInquiry(AdminClient admin)
{
    /// <summary>Topics whose settings are read, of those that lack copies.</summary>
    private const int MaxTopics = 50;

    private readonly LimitedQuestions _questions = new(admin.Cluster.Options.TimeProvider);
    private readonly AdminRebalanceCluster _moves = new(admin, admin.Cluster.Options.TimeProvider);

    /// <summary>Looks at all brokers that answer.</summary>
    public async Task<BrokerDetails> AskAsync(ClusterSnapshot snapshot, CancellationToken cancellation)
    {
        var throttled = _questions.TryAsync(limited => ThrottledAsync(snapshot, limited), cancellation);
        var answers = await Task.WhenAll(snapshot.Brokers.Where(static broker => broker.IsUp).Select(broker => AskAsync(broker.Id, cancellation)));
        return new BrokerDetails(
            answers.SelectMany(static answer => answer.Rates).ToDictionary(static one => one.Broker, static one => one.BytesPerSecond),
            answers.Where(static answer => answer.Sizes is not null).ToDictionary(static answer => answer.Broker, static answer => answer.Sizes!),
            await throttled ?? []);
    }

    // Each by itself, so that one that hangs keeps only its own part.
    private async Task<(int Broker, IReadOnlyList<BrokerThrottle> Rates, IReadOnlyDictionary<TopicPartition, long>? Sizes)> AskAsync(
        int broker, CancellationToken cancellation)
    {
        var rates = _questions.TryAsync(limited => _moves.ThrottlesAsync([broker], limited), cancellation);
        var sizes = await _questions.TryAsync(limited => SizesAsync(broker, limited), cancellation);
        return (broker, await rates ?? [], sizes);
    }

    private async Task<Dictionary<string, string>> ThrottledAsync(ClusterSnapshot snapshot, CancellationToken cancellation)
    {
        var lacking = snapshot.Topics.Where(static topic => topic.Partitions.Any(static partition => partition.LacksCopies)).Take(MaxTopics);
        var described = await admin.DescribeConfigsAsync(lacking.Select(static topic => ConfigResource.Topic(topic.Name)), cancellation: cancellation);
        return described.SelectMany(static topic => topic.Entries.Select(entry => (Topic: topic.Resource.Name, Entry: entry)))
            .Where(static one => one.Entry.Name == AdminRebalanceCluster.FollowerReplicas && !string.IsNullOrEmpty(one.Entry.Value))
            .ToDictionary(static one => one.Topic, static one => one.Entry.Value!);
    }

    private async Task<IReadOnlyDictionary<TopicPartition, long>> SizesAsync(int broker, CancellationToken cancellation) =>
        (await admin.DescribeLogDirsAsync(broker, cancellation)).SelectMany(static directory => directory.Replicas)
            .Where(static replica => !replica.IsFuture).ToDictionary(static replica => replica.Partition, static replica => replica.SizeInBytes);
}
