using Platform.Client.Consuming;

namespace Platform.Commands.Consuming;

/// <summary>The options that say where `consume` starts.</summary>
internal static class StartOffsets
{
    public static Option<bool> FromBeginning { get; } = new("--from-beginning") { Description = "Start at the first record instead of waiting for new ones." };

    public static Option<int?> Last { get; } = new("--last")
    {
        Description = $"Start with the last N records of the topic, up to {LastRecords.MaxCount}. Partitions are merged by timestamp.",
        HelpName = "N",
    };

    public static Option<string?> FromTime { get; } = new("--from-time")
    {
        Description = $"Start at the first record at or after a time: {TimeArgument.Formats}.",
        HelpName = "time",
    };

    public static Option<long?> Offset { get; } = new("--offset", "-o")
    {
        Description = "Start at this offset; needs --partition. A negative number counts back from the end of each partition.",
    };

    /// <summary>Whether an option selects specific offsets.</summary>
    public static bool AreGiven(ParseResult parsed) => parsed.Has(Last) || parsed.Has(FromTime) || parsed.Has(Offset);

    /// <summary>The first offset to read in each partition. Empty if <c>auto.offset.reset</c> decides.</summary>
    public static async Task<Dictionary<TopicPartition, long>> FindAsync(
        ParseResult parsed, TopicOffsets offsets, ConsumerOptions options, CancellationToken cancellation)
    {
        if (!AreGiven(parsed))
            return [];
        var ends = await offsets.EndsAsync(cancellation);
        if (parsed.GetValue(FromTime) is { } time)
        {
            var found = await offsets.FindAsync(OffsetSpec.ForTimestamp(TimeArgument.Parse(FromTime.Name, time, DateTimeOffset.UtcNow)), cancellation);
            return found.ToDictionary(one => one.Key, one => one.Value < 0 ? ends[one.Key] : one.Value);
        }
        var starts = await offsets.FindAsync(OffsetSpec.Earliest, cancellation);
        if (parsed.GetValue(Last) is { } count)
            return await LastRecords.FindStartsAsync(options, starts, ends, count, cancellation);
        var offset = parsed.GetValue(Offset)!.Value;
        if (offset < 0)
            return starts.ToDictionary(one => one.Key, one => Math.Max(one.Value, ends[one.Key] + offset));
        var (partition, start) = starts.Single();
        var end = (await offsets.FindAsync(OffsetSpec.Latest, cancellation))[partition];
        if (offset > end)
        {
            var hint = MistakenOffsets.AsRecentTime(offset, DateTimeOffset.UtcNow) is null ? "" : $". Use {FromTime.Name} for a timestamp";
            throw new CommandException($"offset {offset} is beyond the end of {partition}: "
                + $"its log start offset is {start} and its log end offset is {end}{hint}");
        }
        if (offset < start)
            Output.Warning($"offset {offset} of {partition} was deleted; starting at the log start offset, {start}");
        return new() { [partition] = Math.Max(offset, start) };
    }
}
