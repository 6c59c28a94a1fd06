namespace Platform.Commands;

/// <summary>`platform topics delete-records`.</summary>
internal static class DeleteRecordsCommand
{
    private static readonly Argument<string> Topic = new("topic") { Description = "Name of the topic." };
    private static readonly Option<bool> All = new("--all") { Description = "Delete all current records." };

    private static readonly Option<long?> BeforeOffset = new("--before-offset")
    {
        Description = "Delete the records below this offset.",
    };

    private static readonly Option<string?> BeforeTime = new("--before-time")
    {
        Description = $"Delete the records before this time: {TimeArgument.Formats}.",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Show the new log start offsets without deleting records.",
    };

    public static Command Create() => ClientCommand.ForAdmin(
        "delete-records", "Delete the oldest records of a topic. This cannot be undone.", RunAsync,
        Topic, PartitionNumbers.Option, BeforeOffset, BeforeTime, All, DryRun);

    private static async Task RunAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (offset, time) = (parsed.GetValue(BeforeOffset), parsed.GetValue(BeforeTime));
        bool[] choices = [offset is not null, time is not null, parsed.GetValue(All)];
        if (choices.Count(static isChosen => isChosen) != 1 || offset < 0)
            throw new CommandException("specify one of --before-offset (0 or more), --before-time and --all");
        long? timeMs = time is null ? null : TimeArgument.Parse(BeforeTime.Name, time, DateTimeOffset.UtcNow);
        var plan = await RecordDeletion.PlanAsync(
            admin, parsed.GetValue(Topic)!, PartitionNumbers.Of(parsed), offset, timeMs, cancellation);
        var isDryRun = parsed.GetValue(DryRun);
        if (!isDryRun)
            await plan.ApplyAsync(admin, cancellation);
        if (!output.IsJson)
            Output.Line($"{(isDryRun ? "would delete" : "deleted")} up to {Output.Count(plan.Records, "record")}");
        var rows = plan.Ends.Select(end => new { end.Key.Partition, StartOffset = end.Value }).ToList();
        output.Rows(rows, ("PARTITION", r => r.Partition), ("NEW START", r => r.StartOffset));
    }
}
