using Platform.Connectors.Links;
using Platform.Operations.Copying;

namespace Platform.Commands.Links;

/// <summary>`platform links promote` and `failover`, which make mirror topics writable.</summary>
internal static class CutoverCommands
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Only show what would happen." };

    private static readonly Option<int> TimeoutSeconds = new("--timeout")
    {
        Description = "Seconds to wait. After that, the topics stay mirror topics.",
        DefaultValueFactory = _ => 300,
    };

    private static readonly Option<bool> AllowInexactOffsets = new(LinkRules.InexactOffsetsOption)
    {
        Description = "Promote even if a group would repeat or skip records.",
    };

    public static Command CreatePromote() => ClientCommand.ForAdmin("promote",
        "Wait until the source is copied and idle, copy its group offsets once more, and make the topics writable.",
        PromoteAsync, LinksCommand.Name, LinksCommand.Topic, DryRun, TimeoutSeconds, AllowInexactOffsets);

    public static Command CreateFailover() => ClientCommand.ForAdmin("failover",
        "Make the topics writable at once, without the source, and show which records may be missing.",
        FailOverAsync, LinksCommand.Name, LinksCommand.Topic, DryRun);

    private static async Task FailOverAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var link = await FindWithMirrorsAsync(admin, parsed, cancellation);
        var selected = link with { Mirrors = link.ReadOnlyMirrors() };
        if (!parsed.GetValue(DryRun))
        {
            var links = new LinkAdmin(admin);
            await links.FailOverAsync(selected.Mirrors, cancellation);
            link = await links.AwaitImportAsync(link, cancellation);
        }
        var rows = selected.Mirrors.Select(mirror => new
        {
            Topic = mirror.Topic.Name,
            mirror.Lag,
            mirror.CaughtUpMs,
            Loss = mirror.PossibleLoss,
            Warnings = mirror.Warnings.Select(warning => warning.Description),
        });
        var action = parsed.GetValue(DryRun) ? "would fail over" : "failed over";
        var differences = selected.FailoverDifferences();
        var lines = differences.Select(difference => difference.ToString()).Concat(link.ServiceNotes)
            .Append($"{action} {Output.Count(selected.Mirrors.Count, "mirror topic")}");
        output.Done(string.Join('\n', lines), new
        {
            action,
            Mirrors = rows,
            SchemaLoss = selected.PossibleSchemaLoss,
            Repeats = selected.PossibleRepeats,
            selected.Problems,
            differences,
            Services = link.ServiceNotes,
        });
    }

    private static async Task PromoteAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var link = await FindWithMirrorsAsync(admin, parsed, cancellation);
        var mirrors = link.ReadOnlyMirrors();
        var selected = link with { Mirrors = mirrors };
        if (parsed.GetValue(DryRun))
            LinkOutput.Print(selected, output);
        ThrowIfBlocked(mirrors);
        var selectsAll = parsed.GetValue(LinksCommand.Topic) is not [_, ..] patterns || patterns.Contains("*");
        if (selectsAll && link.FullPromotionBlocker is { } blocker)
            throw new UnfinishedException(blocker);
        var isInexact = parsed.GetValue(AllowInexactOffsets);
        if (parsed.GetValue(DryRun))
        {
            var all = await new LinkAdmin(admin).ListAsync(cancellation);
            var isLast = all.Find(one => one.Name == link.Name)?.ReadOnlyMirrors().Count == mirrors.Count;
            FinishDryRun(selected, selectsAll, isLast, isInexact);
            return;
        }
        HashSet<string> warned = [];
        WarnOnce(link, warned);
        var links = new LinkAdmin(admin);
        await links.RequestAsync(mirrors, MirrorTopic.PromotionRequest(isInexact), cancellation);
        HashSet<string> topics = [.. mirrors.Select(mirror => mirror.Topic.Name)];
        try
        {
            link = await WaitAsync(admin, parsed, link, topics, cancellation);
        }
        catch
        {
            // A request that stayed would make the topics writable later, when the operator does not expect it.
            await links.WithdrawRequestAsync(mirrors, CancellationToken.None);
            await WarnOfStoppedAsync(admin, parsed, topics);
            throw;
        }
        var last = await AwaitLastReportAsync(admin, parsed, topics, cancellation);
        // Only the last report has the promotion's own comparison, but it omits some of what stayed behind.
        var remaining = link.Reported.UnionBy(last.Reported, difference => difference.Description);
        var promoted = last with { Reported = [.. remaining.Where(one => !one.Prevents(selectsAll, isInexact))] };
        WarnOnce(promoted, warned);
        foreach (var note in (await links.AwaitImportAsync(link, cancellation)).ServiceNotes)
            await Console.Error.WriteLineAsync(Hosting.Printable.Line(note));
        // The other differences have been warnings.
        var lines = promoted.Reported.Where(one => one.IsExpected).Select(one => one.ToString())
            .Append($"promoted {Output.Count(topics.Count, "mirror topic")}");
        output.Done(string.Join('\n', lines), new { Action = "promoted", topics, promoted.Differences });
    }

    private static void WarnOnce(LinkStatus link, HashSet<string> warned)
    {
        foreach (var problem in link.Reported.Where(one => !one.IsExpected && warned.Add(one.Description)))
            Output.Warning(problem.ToString());
    }

    // A real promotion waits instead, because the link checks again, and the operator can remove the cause meanwhile.
    private static void FinishDryRun(LinkStatus link, bool selectsAll, bool isLast, bool allowsInexactOffsets)
    {
        Output.Warning("A dry run does not check whether producers or consumers still use the source.");
        // Services move with the last topics, also if the command selects those by name.
        var blocker = link.Differences.Find(one => !one.IsExpected
            && one.Prevents(selectsAll || (isLast && one.Kind == DifferenceKind.Service), allowsInexactOffsets));
        if (blocker is not null)
            throw new UnfinishedException($"the promotion would not finish. {blocker}");
    }

    // The link can stop the topics just before the request is withdrawn.
    private static async Task WarnOfStoppedAsync(AdminClient admin, ParseResult parsed, HashSet<string> topics)
    {
        var link = await LinksCommand.FindAsync(admin, parsed, CancellationToken.None);
        var stopped = link.Mirrors.Where(mirror => mirror.Topic.IsStopped && topics.Contains(mirror.Topic.Name))
            .Select(mirror => mirror.Topic.Name).ToList();
        if (stopped.Count > 0)
            Output.Warning($"These topics are writable, and are no longer copied: {string.Join(", ", stopped)}");
    }

    // A script must not switch its applications to a cluster that has none of their topics.
    private static async Task<LinkStatus> FindWithMirrorsAsync(
        AdminClient admin, ParseResult parsed, CancellationToken cancellation)
    {
        var link = await LinksCommand.FindAsync(admin, parsed, cancellation);
        return link.Mirrors.Count > 0
            ? link
            : throw new UnfinishedException(
                string.Join(' ', link.Problems.Prepend($"the link {link.Name} has no mirror topics.")));
    }

    /// <summary>Returns the last status from before the topics have stopped.</summary>
    private static async Task<LinkStatus> WaitAsync(
        AdminClient admin, ParseResult parsed, LinkStatus before, HashSet<string> topics,
        CancellationToken cancellation)
    {
        var deadline = DateTimeOffset.UtcNow.AddSeconds(parsed.GetValue(TimeoutSeconds));
        var shown = new Dictionary<string, string?>();
        while (true)
        {
            var link = await LinksCommand.FindAsync(admin, parsed, cancellation);
            var mirrors = link.Mirrors.Where(mirror => topics.Contains(mirror.Topic.Name)).ToList();
            var waiting = mirrors.FindAll(mirror => !mirror.Topic.IsStopped);
            if (waiting.Count == 0)
                return before;
            before = link;
            ThrowIfBlocked(
                waiting.FindAll(one => one.State == MirrorState.Failed || one.Report?.IsSourceMissing == true));
            var news = waiting.Where(
                one => one.Problem is not null && shown.GetValueOrDefault(one.Topic.Name) != one.Problem);
            foreach (var problem in news.GroupBy(mirror => mirror.Problem, mirror => mirror.Topic.Name).ToList())
            {
                foreach (var topic in problem)
                    shown[topic] = problem.Key;
                var subject = problem.Count() == 1 ? problem.First() : Output.Count(problem.Count(), "topic");
                await Console.Error.WriteLineAsync(Hosting.Printable.Line($"waiting for {subject}: {problem.Key}"));
            }
            if (DateTimeOffset.UtcNow >= deadline)
                throw new UnfinishedException(
                    $"{Output.Count(waiting.Count, "mirror topic")} could not be promoted in time");
            await Task.Delay(CheckInterval, cancellation);
        }
    }

    // The link reports on its last sync of the groups only after it has made the topics writable.
    private static async Task<LinkStatus> AwaitLastReportAsync(
        AdminClient admin, ParseResult parsed, HashSet<string> topics, CancellationToken cancellation)
    {
        var deadline = DateTimeOffset.UtcNow.AddMilliseconds(MirrorStatus.MaxSilenceMs);
        LinkStatus link;
        do
        {
            await Task.Delay(CheckInterval, cancellation);
            link = await LinksCommand.FindAsync(admin, parsed, cancellation);
            link = link with { Mirrors = [.. link.Mirrors.Where(mirror => topics.Contains(mirror.Topic.Name))] };
            if (link.Mirrors.Any(mirror => mirror.TaskSeenMs <= mirror.Topic.SwitchMs))
                continue;
            foreach (var warning in Difference.Summarize(link.Mirrors.SelectMany(mirror => mirror.Differences)))
                Output.Warning(warning);
            return link;
        }
        while (DateTimeOffset.UtcNow < deadline);
        Output.Warning("The link has not reported on its last sync. Check the offsets of the groups in the target.");
        return link;
    }

    private static void ThrowIfBlocked(List<MirrorStatus> mirrors)
    {
        if (mirrors.Find(mirror => mirror.PromotionBlocker is not null) is { } blocked)
            throw new UnfinishedException(
                $"the mirror topic {blocked.Topic.Name} cannot be promoted. {blocked.PromotionBlocker}");
    }
}
