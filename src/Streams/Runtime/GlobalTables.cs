using System.Globalization;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Streams.Storage;

namespace Platform.Streams.Runtime;

/// <summary>Keeps the local copies of an application's global tables up to date.</summary>
internal sealed class GlobalTables(AppRuntime app)
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The default of <c>delete.retention.ms</c>.</summary>
    private static readonly TimeSpan DefaultTombstoneRetention = TimeSpan.FromDays(1);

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
        var options = app.Options.ConsumerOptionsFor($"{app.Plan.ApplicationId}-global");
        foreach (var table in changelogs.GroupBy(static changelog => changelog.Partition.Topic))
        {
            // The tombstones cannot have expired while the table was following its topic.
            var retention = _isLoaded ? TimeSpan.MaxValue : await TombstoneRetentionOfAsync(table.Key, stop);
            foreach (var changelog in table)
                await ClearIfObsoleteAsync(changelog, logs[changelog.Partition], retention, options, stop);
        }
        await using var reader = new ChangelogReader(options with { AutoOffsetReset = AutoOffsetReset.None });
        foreach (var changelog in changelogs)
        {
            changelog.Open(logs[changelog.Partition]);
            // Records may have replaced the transaction markers after the last record.
            var next = changelog.LastRecord?.Offset + 1 ?? changelog.Position;
            changelog.Position = Math.Max(next, logs[changelog.Partition].Start);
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

    private async Task ClearIfObsoleteAsync(
        Changelog changelog, LogRange log, TimeSpan retention, ConsumerOptions options, CancellationToken stop)
    {
        if (changelog.Store.ReadCheckpoint(changelog.Partition.Partition) is not { } checkpoint)
            return;
        var isObsolete = changelog.IsObsolete(log, retention) || checkpoint.Offset < log.Start;
        if (!isObsolete && checkpoint.LastRecord is { } last
            && await app.Records.FindAsync(changelog.Partition, log, last, options.IsolationLevel, stop) is { } found)
        {
            // Compaction can hide a truncation by another leader, and a needless reload only takes time.
            var isUncertain = found.Fingerprint is null && last.LeaderEpoch != log.LeaderEpoch;
            isObsolete = found.Contradicts(last) || (isUncertain && !_isLoaded);
        }
        if (!isObsolete)
            return;
        if (_isLoaded)
        {
            throw new StreamsException($"{changelog.Partition} was truncated or replaced, or its unread records were "
                + "deleted, so its global table is out of date. Restart the application to load the table again.");
        }
        changelog.Store.Clear();
    }

    // A local table that is older than this may have missed tombstones.
    private async Task<TimeSpan> TombstoneRetentionOfAsync(string topic, CancellationToken stop)
    {
        var described = await app.Admin.DescribeConfigsAsync([ConfigResource.Topic(topic)], cancellation: stop);
        var configs = described[0].Entries.ToDictionary(static config => config.Name, static config => config.Value);
        var longest = InternalTopicSetup.TombstoneRetention;
        if (configs.GetValueOrDefault("cleanup.policy") == "delete")
            return longest;
        // The list is empty without the DescribeConfigs permission.
        return long.TryParse(configs.GetValueOrDefault("delete.retention.ms"), CultureInfo.InvariantCulture, out var ms)
            ? TimeSpan.FromMilliseconds(Math.Min(ms, longest.TotalMilliseconds))
            : DefaultTombstoneRetention;
    }
}
