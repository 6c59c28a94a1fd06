using Platform.Backup.Format;

namespace Platform.Backup.Creating;

/// <summary>Finds records that were written and deleted between two backups, so that neither has them.</summary>
internal static class UncopiedRecords
{
    private const int NamedTopics = 10;

    /// <summary>Returns a warning, or null if no such record can be needed.</summary>
    public static string? Describe(Manifest? previous, Manifest current, List<SourceTopic> topics)
    {
        if (previous is null)
            return null;
        var earlier = previous.Topics.ToDictionary(topic => (topic.Name, topic.Id));
        var purged = topics.Where(topic => PurgedRecords.HasNoRetention(topic.Configs))
            .Select(topic => topic.Name).ToHashSet();
        var committed = current.Groups.SelectMany(group => group.Offsets)
            .ToLookup(offset => (offset.Topic, offset.Partition), offset => offset.Offset);
        var affected = new List<string>();
        foreach (var topic in current.Topics)
        {
            if (!earlier.TryGetValue((topic.Name, topic.Id), out var copied))
                continue;
            foreach (var (index, partition) in topic.Partitions.Index())
            {
                var copiedEnd = copied.Partitions.ElementAtOrDefault(index)?.EndOffset ?? 0;
                if (partition.StartOffset <= copiedEnd)
                    continue;
                // A stream application deletes the records of a repartition topic once it has processed them.
                var offsets = committed[(topic.Name, index)];
                if (purged.Contains(topic.Name) && offsets.Any() && offsets.Min() >= partition.StartOffset)
                    continue;
                affected.Add(topic.Name);
                break;
            }
        }
        if (affected.Count == 0)
            return null;
        var more = affected.Count > NamedTopics ? $" and {affected.Count - NamedTopics} more" : "";
        return $"no backup has the records that were written and deleted since backup {previous.Number} in these "
            + $"topics: {string.Join(", ", affected.Take(NamedTopics))}{more}. To keep such records, raise the "
            + "retention of the topics or take backups more often";
    }
}
