using Platform.Backup.Format;

namespace Platform.Backup.Restoring;

/// <summary>Selects the backup to restore: the latest complete one, or the first that reaches <c>--until</c>.</summary>
internal sealed class BackupSelector(BackupCatalog catalog, RestoreOptions options, IBackupProgress progress)
{
    public async Task<Manifest> SelectAsync(CancellationToken cancellation)
    {
        var latest = await catalog.ReadAsync(options.Number, cancellation);
        if (latest.Missing is not null)
            progress.Warn(latest.DescribeMissing());
        if (options.Number is null && latest.LastTruncation is { } truncation)
            await WarnOfTruncationAsync(truncation, cancellation);
        var selected = latest.Missing is null ? latest : null;
        if (options.Number is not null || (selected is not null && !IsAfterUntil(selected)))
            return latest;
        var numbers = await catalog.NumbersAsync(cancellation);
        foreach (var number in numbers.Where(number => number < latest.Number).OrderDescending())
        {
            if (await TryReadAsync(number, cancellation) is not { Missing: null } earlier || !Fits(earlier, latest))
                continue;
            if (IsAfterUntil(earlier))
            {
                selected = earlier;
                continue;
            }
            if (selected is null || !HasChosenTopics(selected))
                return earlier;
            CheckLosses(earlier, selected);
            break;
        }
        return selected ?? throw new BackupException(
            $"there is no complete backup. To restore the incomplete one, pass --backup {latest.Number}");
    }

    private async Task WarnOfTruncationAsync(int truncation, CancellationToken cancellation)
    {
        var before = (await catalog.NumbersAsync(cancellation)).LastOrDefault(number => number < truncation);
        if (before > 0)
        {
            progress.Warn($"a log was truncated before backup {truncation}. --backup {before} can have records that "
                + "the later backups lack");
        }
    }

    private bool IsAfterUntil(Manifest backup) => backup.Time.ToUnixTimeMilliseconds() >= options.UntilMs;

    private bool Fits(Manifest backup, Manifest latest) =>
        options.Scope.HasChosenTopics ? HasChosenTopics(backup) : backup.Selection == latest.Selection;

    private bool HasChosenTopics(Manifest backup) =>
        options.Scope.FindUnmatched(backup.Topics.Select(topic => topic.Name)) is null;

    private async Task<Manifest?> TryReadAsync(int number, CancellationToken cancellation)
    {
        try
        {
            return await catalog.ReadAsync(number, cancellation);
        }
        catch (BackupException error)
        {
            progress.Warn(error.Message);
            return null;
        }
    }

    // The backups do not say whether records were deleted before or after the time, so only the user can choose.
    private void CheckLosses(Manifest before, Manifest after)
    {
        var later = after.Topics.ToDictionary(topic => (topic.Name, topic.Id));
        var affected = new List<string>();
        var isTotal = false;
        foreach (var topic in before.Topics)
        {
            if (!topic.Files().Any() || !options.Scope.IncludesTopic(topic.Name, before.SchemasTopic))
                continue;
            var successor = later.GetValueOrDefault((topic.Name, topic.Id));
            var pairs = topic.Partitions.Zip(successor?.Partitions ?? []).ToList();
            var hasLostAll = pairs.TrueForAll(pair => pair.Second.StartOffset >= pair.First.EndOffset);
            if (hasLostAll || pairs.Exists(pair => pair.Second.StartOffset > pair.First.StartOffset))
                affected.Add(topic.Name);
            isTotal |= hasLostAll;
        }
        if (affected.Count == 0)
            return;
        var problem = $"backup {after.Number} is the first after the time of --until, but it lacks deleted records of "
            + $"{TargetChecks.Join(affected)}. --backup {before.Number} has them, and ends at {before.Time:u}";
        if (isTotal && options.Scope.HasChosenTopics)
            throw new BackupException($"{problem}. Choose one with --backup");
        progress.Warn(problem);
    }
}
