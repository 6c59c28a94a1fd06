using Platform.Streams.Storage;

namespace Platform.Streams.Runtime;

/// <summary>Keeps the local copies of an application's global tables up to date.</summary>
internal sealed class GlobalTables(AppRuntime app)
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);

    private volatile bool _isLoaded;

    /// <summary>Tasks wait until the tables have all records that existed at the start.</summary>
    public bool IsLoaded => _isLoaded || app.Plan.GlobalTopics.Count == 0;

    public RocksStore Open(string topic) => app.Directory.OpenStore(app.Plan.ApplicationId, $"global/{topic}");

    public async Task FollowAsync(CancellationToken stop)
    {
        var layout = await app.PrepareTopicsAsync(stop);
        var partitions =
            app.Plan.GlobalTopics.SelectMany(topic => Enumerable.Range(0, layout.PartitionsOf(topic)).Select(index => new TopicPartition(topic, index)));
        var logs = await LogRange.ReadAsync(app.Admin, [.. partitions], stop);
        var changelogs = logs.Keys.Select(partition => new Changelog(partition, Open(partition.Topic), app.Time)).ToList();
        if (changelogs.Exists(changelog => changelog.IsObsolete(logs[changelog.Partition])))
        {
            _isLoaded = false;
            changelogs.ForEach(static changelog => changelog.Store.Clear());
        }
        await using var reader = new ChangelogReader(app.Options.ConsumerOptionsFor($"{app.Plan.ApplicationId}-global"));
        foreach (var changelog in changelogs)
        {
            changelog.Open(logs[changelog.Partition]);
            changelog.Position = Math.Max(changelog.Position, logs[changelog.Partition].Start);
            reader.Add(changelog);
        }
        while (true)
        {
            _isLoaded |= changelogs.TrueForAll(static changelog => changelog.Position >= changelog.EndOffset);
            try
            {
                await reader.PollAsync(PollTimeout, stop);
            }
            catch (KafkaException) when (reader.Truncation is { } truncation)
            {
                // Running tasks would miss rows while the table is loaded again.
                throw new StreamsException($"{truncation.Partition} was truncated to offset {truncation.EndOffset}, "
                    + "so its global table has rows that are lost. Restart the application to load the table again.");
            }
        }
    }
}
