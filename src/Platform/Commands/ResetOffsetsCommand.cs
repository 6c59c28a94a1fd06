using System.Globalization;
using Platform.Serialization.Text;

namespace Platform.Commands;

/// <summary>`platform groups reset-offsets` and `platform share-groups reset-offsets`.</summary>
internal static class ResetOffsetsCommand
{
    public static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Show the new offsets without committing them.",
    };

    private static readonly Argument<string> Group = new("group") { Description = "Id of the group." };

    private static readonly Option<string?> Topic = new("--topic", "-t")
    {
        Description = "Reset only the offsets of this topic.",
    };

    private static readonly Option<string?> To = new("--to")
    {
        Description = "earliest, latest, an offset, or a time such as 2026-11-21T10:00:00Z.",
    };

    private static readonly Option<long?> By = new("--by")
    {
        Description = "Shift the offsets by this number. A negative number shifts them back.",
    };

    private static readonly Option<string?> ToGroup = new("--to-group")
    {
        Description = "Copy the offsets of this group.",
    };

    public static Command Create(string description, bool isShare) => ClientCommand.ForAdmin(
        "reset-offsets", description,
        (admin, parsed, output, cancellation) => RunAsync(admin, isShare, parsed, output, cancellation),
        Group, Topic, PartitionNumbers.Option, To, By, ToGroup, DryRun);

    private static async Task RunAsync(
        AdminClient admin, bool isShare, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var reset = new OffsetReset(parsed.GetValue(Group)!, TargetOf(parsed))
        {
            Topic = parsed.GetValue(Topic),
            Partitions = PartitionNumbers.Of(parsed),
            CreatesShareGroup = isShare,
        };
        var plan = await reset.RunAsync(admin, parsed.GetValue(DryRun), Output.Warning, cancellation);
        var rows = plan.Select(row => new { row.Partition.Topic, row.Partition.Partition, Offset = row.Next }).ToList();
        output.Rows(rows, ("TOPIC", r => r.Topic), ("PARTITION", r => r.Partition), ("NEW OFFSET", r => r.Offset));
    }

    private static ResetWish TargetOf(ParseResult parsed) =>
        (parsed.GetValue(To), parsed.GetValue(By), parsed.GetValue(ToGroup)) switch
        {
            ({ } to, null, null) => Parse(to),
            (null, { } distance, null) => new(ResetTo.By, distance),
            (null, null, { } other) => new(ResetTo.Group, Other: other),
            _ => throw new CommandException(
                "specify either --to earliest|latest|OFFSET|TIME or --by RECORDS or --to-group GROUP"),
        };

    private static ResetWish Parse(string to)
    {
        if (to is "earliest" or "latest")
            return new(to == "earliest" ? ResetTo.Earliest : ResetTo.Latest);
        if (long.TryParse(to, NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
            return new(ResetTo.Offset, offset);
        if (TimeText.TryParseTimestamp(to, out var time))
            return new(ResetTo.Time, time.ToUnixTimeMilliseconds());
        throw new CommandException(
            $"--to takes earliest, latest, an offset or {TimeText.TimestampFormats}, not '{to}'");
    }
}
