using Microsoft.Extensions.Logging;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Cluster.Metadata;

namespace Platform.Simulation.Nodes;

/// <summary>
/// An operator who deletes the topic <see cref="SimRecycledTopic.Name"/> under load, and then creates a new one, undeletes an old one under that
/// name or another, or purges one. The result of a request may be unknown, so each step starts from the committed metadata.
/// </summary>
internal sealed class SimUndeleter
{
    private const string Name = SimRecycledTopic.Name;
    private readonly NodeCluster _cluster;
    private readonly SimClient _client;
    private readonly Random _random;
    private readonly List<SimRecycledTopic> _topics = [];
    private readonly Dictionary<Uuid, long> _groupOffsets = [];
    private (Uuid TopicId, int Undeletes, SimClient Client)? _writer;
    private long _imageOffset = -1;
    private int _renames;
    private bool _isStopping;

    public SimUndeleter(NodeCluster cluster)
    {
        _cluster = cluster;
        _client = cluster.NewClient();
        _random = SimRandom.Stream(cluster.Seed, "undeleter");
        _client.Process.Run(() => _ = RunAsync());
        WatchName();
    }

    /// <summary>Undeletes that succeeded.</summary>
    public int Undeletes { get; private set; }

    /// <summary>True once all deleted topics are undeleted and the group's offsets are read.</summary>
    public bool HasStopped { get; private set; }

    /// <summary>Stops the writer, and undeletes the remaining topics.</summary>
    public void Stop()
    {
        _isStopping = true;
        _writer?.Client.Kill();
    }

    public void Audit()
    {
        var lineage = new TopicLineage(_cluster.Image);
        foreach (var recycled in _topics)
        {
            if (lineage.Find(recycled.OriginalId) is { } topic)
                recycled.Audit(topic, _groupOffsets.GetValueOrDefault(recycled.OriginalId, -1));
            else if (!recycled.MayBePurged)
                _cluster.Invariants.Fail("a deleted topic stays until it is purged", $"{recycled.OriginalId}");
        }
    }

    // A writer is killed before it can learn that another topic has the name, so that its records belong to one topic.
    private void WatchName()
    {
        if (_isStopping)
            return;
        _cluster.Scheduler.After(1, WatchName);
        var image = _cluster.Image;
        if (image.Offset <= _imageOffset || image.Topics.Find(Name) is not { } topic)
            return;
        _imageOffset = image.Offset;
        if (_writer?.TopicId == topic.OriginalId && _writer?.Undeletes == Undeletes)
            return;
        _writer?.Client.Kill();
        var client = _cluster.NewClient();
        var recycled = Recycled(topic);
        _writer = (topic.OriginalId, Undeletes, client);
        client.Process.Run(() => _ = recycled.WriteAsync(client, topic.Id));
    }

    private SimRecycledTopic Recycled(TopicImage topic)
    {
        if (_topics.Find(known => known.OriginalId == topic.OriginalId) is { } found)
            return found;
        _topics.Add(new SimRecycledTopic(_cluster, topic.OriginalId, _topics.Count + 1));
        return _topics[^1];
    }

    private async Task RunAsync()
    {
        var admin = new AdminClient(_client.Admin());
        while (!HasStopped)
        {
            try
            {
                await (_isStopping ? FinishAsync(admin) : StepAsync(admin));
            }
            catch (KafkaException error)
            {
                // The next step sees what has become of the request.
                Log(error.Message);
            }
            await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Next(_random.Chance(0.3) ? 10 : 1_000)), _client.Process);
        }
    }

    private Task StepAsync(AdminClient admin)
    {
        var image = _cluster.Image;
        var isNameInUse = image.Topics.Find(Name) is not null;
        var deleted = image.DeletedTopics.ById.Values.Select(static entry => entry.Topic).ToList();
        var choice = _random.Next(10);
        if (deleted.Count == 0 || choice < 3)
            return isNameInUse ? admin.DeleteTopicsAsync([Name]) : CreateAsync(admin);
        var topic = deleted[_random.Next(deleted.Count)];
        if (choice == 3)
        {
            Recycled(topic).MayBePurged = true;
            return admin.PurgeDeletedTopicAsync(topic.Id);
        }
        // A topic that was renamed is deleted again, so that it can collect several former ids.
        if (choice == 4 && image.Topics.ByName.Keys.FirstOrDefault(static name => name.StartsWith($"{Name}-", StringComparison.Ordinal)) is { } renamed)
            return admin.DeleteTopicsAsync([renamed]);
        return UndeleteAsync(admin, topic, choice < 7 ? NewName() : Name);
    }

    private Task CreateAsync(AdminClient admin) =>
        admin.CreateTopicsAsync([new NewTopic(Name, NodeCluster.Partitions, 3) { Configs = _cluster.SettingsOf(Name) }]);

    private async Task UndeleteAsync(AdminClient admin, TopicImage topic, string name)
    {
        await admin.UndeleteTopicAsync(topic.Id, name, new UndeleteOptions { Replace = true });
        Undeletes++;
        Log($"undeleted {topic.Name} ({topic.Id}) as {name}");
    }

    private void Log(string text) => SimLogs.For(_client.Process).CreateLogger(Name).Log(LogLevel.Information, default, text, null, static (line, _) => line);

    private string NewName() => $"{Name}-{++_renames}";

    // A broker that went down before it created an empty log cannot tell that from a lost one. The audit shows that forcing lost nothing.
    private async Task UndeleteAtTheEndAsync(AdminClient admin, Uuid topicId)
    {
        try
        {
            await admin.UndeleteTopicAsync(topicId, NewName());
        }
        catch (KafkaException error) when (error.Code == ErrorCode.EligibleLeadersNotAvailable && _cluster.IsSettled() && HasEmptyPartition(topicId))
        {
            await admin.UndeleteTopicAsync(topicId, NewName(), new UndeleteOptions { Force = true });
        }
    }

    private bool HasEmptyPartition(Uuid topicId) => _cluster.Image.DeletedTopics.Find(topicId)?.Topic is { } topic
        && Enumerable.Range(0, topic.Partitions.Count).Any(number => _cluster.Invariants.Of(SimRecycledTopic.KeyOf(topic.OriginalId, number)).End == 0);

    private async Task FinishAsync(AdminClient admin)
    {
        if ((await admin.ListDeletedTopicsAsync()).Topics is [var deleted, ..])
        {
            await UndeleteAtTheEndAsync(admin, deleted.Id);
            return;
        }
        // A node that has just been healed may still deliver an earlier request.
        if (!_cluster.IsSettled())
            return;
        var offsets = await admin.ListGroupOffsetsAsync(SimRecycledTopic.Group);
        foreach (var (partition, committed) in offsets)
            _groupOffsets[_cluster.Image.Topics.Find(partition.Topic)!.OriginalId] = committed.Offset;
        HasStopped = _cluster.Image.DeletedTopics.IsEmpty;
    }
}
