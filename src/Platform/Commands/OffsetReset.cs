using System.Globalization;
using Platform.Client;
using Platform.Serialization.Text;

namespace Platform.Commands;

/// <summary>Which offsets of a group are reset, and where they shall go; never outside of what the partitions hold.</summary>
internal static class OffsetReset
{
    /// <summary>The partitions that are meant, with what the group has committed.</summary>
    /// <exception cref="KafkaException">The group has members, or does not exist and no topic is named.</exception>
    /// <exception cref="CommandException">The group has committed nothing that could be moved.</exception>
    public static async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> PartitionsAsync(
        AdminClient admin, GroupDescription group, string? topic, long? by, CancellationToken cancellation)
    {
        // Offsets may be set for a group that is yet to come, but only where a topic says which.
        if (topic is null || !group.IsMissing())
            group.ThrowIfMissing();
        if (group.Members.Count > 0)
            throw new KafkaException(ErrorCode.NonEmptyGroup, $"group {group.GroupId} has {Output.Count(group.Members.Count, "member")}");
        var committed = (await CommittedAsync(admin, group, cancellation))
            .Where(entry => topic is null || entry.Key.Topic == topic).ToDictionary();
        if (topic is not null && by is null)
            foreach (var partition in (await admin.DescribeTopicAsync(topic, cancellation)).Partitions)
                committed.TryAdd(new TopicPartition(topic, partition.Index), new OffsetAndMetadata(0));
        return committed.Count > 0 ? committed : throw new CommandException(
            $"group {group.GroupId} has no committed offsets{(topic is null ? "" : $" for {topic}")}. Use --topic with --to to set them");
    }

    /// <summary>Where a group is in each partition, whatever protocol it uses.</summary>
    public static Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        AdminClient admin, GroupDescription group, CancellationToken cancellation) => group.ProtocolType == GroupDescription.Share
            ? admin.ListShareGroupOffsetsAsync(group.GroupId, cancellation) : admin.ListGroupOffsetsAsync(group.GroupId, cancellation: cancellation);

    /// <summary>The new offset of each partition.</summary>
    /// <exception cref="CommandException"><paramref name="to"/> is none of what it may be.</exception>
    /// <exception cref="UnfinishedException">Nobody can tell the offsets of a partition.</exception>
    public static async Task<Dictionary<TopicPartition, OffsetAndMetadata>> TargetsAsync(AdminClient admin,
        IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> committed, string? to, long? by, CancellationToken cancellation)
    {
        Task<Func<TopicPartition, long>> FindAsync(OffsetSpec spec) => LookUpAsync(admin, [.. committed.Keys], spec, cancellation);
        var first = await FindAsync(OffsetSpec.Earliest);
        var end = await FindAsync(OffsetSpec.Latest);
        var wanted = by is { } distance ? partition => committed[partition].Offset + distance : await WantedAsync(to!, FindAsync);
        if (long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
            CheckOffset(offset, [.. committed.Keys.Where(partition => offset > end(partition))], committed.Count);
        return committed.Keys.ToDictionary(partition => partition, partition =>
            new OffsetAndMetadata(Math.Clamp(wanted(partition), first(partition), end(partition))));
    }

    // A timestamp that is taken for an offset moves the group to the log end offset, which skips every unread record.
    private static void CheckOffset(long offset, List<TopicPartition> tooShort, int partitionCount)
    {
        if (tooShort.Count == partitionCount && TimeArgument.AsRecentTime(offset) is { } time)
            throw new CommandException($"--to {offset} is beyond the log end offset and looks like a timestamp. "
                + $"Use --to {time} for that time, or --to latest for the log end offset");
        if (tooShort.Count > 0)
            Output.Warning($"offset {offset} is beyond the log end offset of {PartitionNames.InWords(tooShort)}, which is used instead");
    }

    private static async Task<Func<TopicPartition, long>> WantedAsync(string to, Func<OffsetSpec, Task<Func<TopicPartition, long>>> lookUp)
    {
        if (to == "earliest")
            return _ => 0;
        if (to == "latest")
            return _ => long.MaxValue;
        if (long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
            return _ => offset;
        if (!TimeText.TryParseTimestamp(to, out var time))
            throw new CommandException($"--to takes earliest, latest, an offset or {TimeText.TimestampFormats}, not '{to}'");
        var found = await lookUp(OffsetSpec.ForTimestamp(Math.Max(0, time.ToUnixTimeMilliseconds())));
        // No record at or after the time: everything has been read by then.
        return partition => found(partition) is var at and >= 0 ? at : long.MaxValue;
    }

    // Half of a reset is worse than none: one partition that cannot be asked stops them all.
    private static async Task<Func<TopicPartition, long>> LookUpAsync(
        AdminClient admin, IReadOnlyCollection<TopicPartition> partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        var found = await LedPartitions.OffsetsAsync(admin, partitions, spec, cancellation);
        var unknown = partitions.Where(partition => found[partition] is null).ToList();
        if (unknown.Count > 0)
            throw new UnfinishedException(
                $"no offset was changed, because there is no leader for {PartitionNames.InWords(unknown)}. "
                + $"Start a broker that hosts a replica ('platform topics describe {unknown[0].Topic}' lists them), or select another topic with --topic");
        return partition => found[partition]!.Value;
    }
}
