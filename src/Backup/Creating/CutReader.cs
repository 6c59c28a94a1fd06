using Offsets = System.Collections.Generic.Dictionary<Platform.Protocol.TopicPartition, long>;

namespace Platform.Backup.Creating;

/// <summary>
/// Reads end offsets so that the cut has everything that its progress records depend on. One reading is not atomic, and
/// can take any time. The only guarantee is that a reading covers all records that were visible when it started.
/// </summary>
/// <param name="readEnds">Reads the high watermarks of the selected topics.</param>
/// <param name="awaitCommits">Waits for the markers of all transactions whose commit is decided.</param>
/// <param name="missing">Receives the reason if there is no such cut.</param>
internal sealed class CutReader(
    Func<Func<SourceTopic, bool>, Task<Offsets>> readEnds, Func<Task> awaitCommits, List<string> missing)
{
    private const int MaxProgressReadings = 500;

    /// <remarks>A reading can remove deleted topics from <paramref name="topics"/>.</remarks>
    public async Task<Dictionary<TopicPartition, PartitionRange>> ReadAsync(
        List<SourceTopic> topics, Offsets starts, string schemasTopic)
    {
        Offsets settled = [];
        Offsets progress = [];
        if (topics.Exists(topic => topic.HasProgress))
        {
            settled = await readEnds(topic => topic.DeleteRetentionMs is not null);
            progress = await ReadProgressAsync(topics);
        }
        // These offsets cover a marker of each transaction that a progress record of the cut has consumed.
        var commits = await readEnds(_ => true);
        // The ends cover all records and all markers of each transaction with a marker below the commit offsets.
        await awaitCommits();
        var ends = await readEnds(_ => true);
        // A producer registers a schema before it uses the id.
        foreach (var (partition, end) in await readEnds(topic => topic.Name == schemasTopic))
            ends[partition] = end;
        return topics.SelectMany(topic => topic.Partitions).ToDictionary(one => one, one =>
            new PartitionRange(starts[one], commits[one], ends[one])
            {
                ProgressOffset = progress.TryGetValue(one, out var offset) ? offset : null,
                SettledOffset = settled.GetValueOrDefault(one, commits[one]),
            });
    }

    // A reading could include the position of one query, but not the earlier one of the query that wrote its input.
    // Both were then written during that reading: the first is new since the previous one, and the second in the next.
    private async Task<Offsets> ReadProgressAsync(List<SourceTopic> topics)
    {
        var positionTopics = topics.Where(topic => topic.HasTaskPositions).Select(topic => topic.Name).ToHashSet();
        var previous = await readEnds(topic => topic.HasProgress);
        var current = await readEnds(topic => topic.HasProgress);
        for (var count = 1; ; count++)
        {
            var next = await readEnds(topic => topic.HasProgress);
            var included = Changes(previous, current).FindAll(partition => positionTopics.Contains(partition.Topic));
            var excluded = Changes(current, next);
            // Within one partition, the log has the order.
            var unordered = included.FindAll(partition => excluded.Exists(other => other != partition));
            if (unordered.Count == 0)
                return current;
            if (count == MaxProgressReadings)
            {
                missing.Add($"input of the positions in topic {unordered[0].Topic}, because queries commit faster than "
                    + "their offsets can be read (run the backup closer to the brokers, or raise commit.interval.ms)");
                return current;
            }
            previous = current;
            current = next;
        }
    }

    private static List<TopicPartition> Changes(Offsets earlier, Offsets later) =>
        [.. later.Keys.Where(partition => later[partition] != earlier[partition])];
}
