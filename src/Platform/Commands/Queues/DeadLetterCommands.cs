using Platform.Api.Queues;

namespace Platform.Commands.Queues;

/// <summary>`platform queues dead-letters` and `redrive`.</summary>
internal static class DeadLetterCommands
{
    private static readonly Option<long> FromOffset = new("--from-offset")
    {
        Description = "Offset in the dead-letter topic at which the list starts.",
    };

    private static readonly Option<int> MaxRecords = new("--max-records")
    {
        Description = "Largest number of dead letters to list.",
        DefaultValueFactory = _ => 100,
    };

    private static readonly Option<long[]> Offsets = new("--offset")
    {
        Description = "Offset of a dead letter, as dead-letters lists it; may be repeated.",
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = "Select all dead letters, except those that have been redriven three times.",
    };

    private static readonly Option<string> Cause = new Option<string>("--cause")
    {
        Description = "Select only dead letters with this cause.",
    }.AcceptOnlyFromAmong([.. DeadLetterCauses.All]);

    private static readonly Option<long?> EndOffset = new("--end-offset")
    {
        Description = "Select only dead letters before this offset, which --dry-run prints.",
    };

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only count the dead letters." };

    public static Command CreateList() => ClientCommand.ForQueues("dead-letters",
        "List the dead letters that have not been redriven, oldest first. --json includes their records.",
        ListAsync, QueuesCommand.Name, FromOffset, MaxRecords);

    public static Command CreateRedrive() => ClientCommand.ForQueues("redrive",
        "Return dead letters to their queue. Other consumers of the topic do not get them again.",
        RedriveAsync, QueuesCommand.Name, Offsets, All, Cause, EndOffset, DryRun);

    private static async Task ListAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        parsed.Require(parsed.GetValue(MaxRecords) > 0, "a value of at least 1", MaxRecords);
        parsed.Require(parsed.GetValue(FromOffset) >= 0, "a value of at least 0", FromOffset);
        var name = parsed.GetValue(QueuesCommand.Name)!;
        var list = await client.ListDeadLettersAsync(
            name, parsed.GetValue(FromOffset), parsed.GetValue(MaxRecords), cancellation);
        output.Rows(list.Data,
            ("OFFSET", letter => letter.Offset),
            ("FAILED AT", letter => QueueReport.TimeOf(letter.FailedAt)),
            ("CAUSE", letter => letter.Cause),
            ("ATTEMPTS", letter => letter.Attempts),
            ("REDRIVES", letter => letter.Redrives),
            ("ERROR", letter => letter.Error));
        if (list.NextOffset is { } next)
            Output.Warning($"more dead letters may follow; continue with {FromOffset.Name} {next}");
    }

    private static async Task RedriveAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        if (parsed.Has(Offsets) == parsed.GetValue(All))
            throw new CommandException($"specify either {Offsets.Name} or {All.Name}");
        var name = parsed.GetValue(QueuesCommand.Name)!;
        var isDryRun = parsed.GetValue(DryRun);
        var request = new RedriveRequest
        {
            Offsets = parsed.Has(Offsets) ? parsed.GetValue(Offsets) : null,
            All = parsed.GetValue(All) ? true : null,
            Cause = parsed.GetValue(Cause),
            EndOffset = parsed.GetValue(EndOffset),
            DryRun = isDryRun,
        };
        var result = await client.RedriveAsync(name, request, cancellation);

        var count = Output.Count(result.Count, "dead letter");
        var sentence = isDryRun
            ? $"would return {count} to queue {name}; {EndOffset.Name} {result.EndOffset} excludes newer ones"
            : $"returned {count} to queue {name}";
        if (result.Skipped > 0)
            sentence += $"\n{result.Skipped} skipped: deleted, or redriven already or too often";
        output.Done(sentence, new { result.Count, result.Skipped, result.EndOffset, DryRun = isDryRun });
    }
}
