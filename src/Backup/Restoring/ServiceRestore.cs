using Platform.Backup.Format;

namespace Platform.Backup.Restoring;

/// <summary>
/// Restores the services whose topics this cluster already uses. Their records become standby copies, which the
/// running services import as after the promotion of a cluster link (ADR 48).
/// </summary>
internal sealed class ServiceRestore(AdminClient admin, Manifest manifest, IBackupProgress progress)
{
    private static readonly TimeSpan ImportTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private readonly HandoverLog _log = new(admin);
    private readonly List<Handover> _handovers = [];

    /// <summary>Takes the place of a link's name.</summary>
    private string Origin => $"backup-{manifest.Number}";

    private TimeProvider Time => admin.Cluster.Options.TimeProvider;

    /// <summary>Replaces the plans of services that are in use by standby copies, or omits them.</summary>
    /// <param name="plans">All topics to restore.</param>
    /// <param name="inUse">The topics that exist, and that the restore can neither fill nor continue.</param>
    public List<TopicPlan> Divert(List<TopicPlan> plans, List<TopicPlan> inUse)
    {
        var transient = inUse.FindAll(plan => plan.Kind?.Role == TopicRole.Transient);
        var diverted = plans.ToList();
        foreach (var service in LinkedService.All)
        {
            var topics = TopicsToImport(service, plans, inUse);
            if (topics.Count == 0)
                continue;
            diverted.RemoveAll(topics.Contains);
            // The running service can write to these at any time, even if they are still empty.
            transient.AddRange(plans.Where(plan => plan.Kind is { Role: TopicRole.Transient, MayBeFilled: true }
                && plan.Kind.Owner == service.Definitions.Owner && plan.Name == plan.Source.Name));
            if (!topics.Exists(plan => plan.Kind == service.Definitions && plan.Source.Files().Any()))
                continue;
            diverted.AddRange(topics.Select(plan => plan.AsStandby(new(plan.Kind!, Origin, plan.Name))));
            foreach (var plan in topics.Where(_ => service.KeyPrefixes is not null))
            {
                progress.Warn($"only the settings in topic {plan.Name} are restored, because this cluster uses it. "
                    + CopyAdvice(plan));
            }
        }
        foreach (var plan in transient.Distinct().Where(plan => plan.Source.Files().Any()))
            progress.Warn($"topic {plan.Name} is not restored, because this cluster uses it. {CopyAdvice(plan)}");
        WarnOfLinks(diverted);
        return [.. diverted.Except(transient)];
    }

    /// <summary>Denies each copy to the principals that this cluster denies the service's own topic.</summary>
    public async Task RestrictCopiesAsync(List<TopicPlan> plans, CancellationToken cancellation)
    {
        var copies = plans.Select(plan => plan.Standby).OfType<StandbyTopic>().ToList();
        if (copies.Count == 0 || await admin.AclsAsync(cancellation) is not { } existing)
            return;
        if (copies.SelectMany(copy => copy.DenialsFor(existing)).ToList() is [_, ..] denials)
            await admin.CreateAclsAsync(denials, cancellation);
    }

    /// <summary>A repeated restore writes the same ids, and only the first handover of an id counts.</summary>
    public async Task HandOverAsync(List<TopicPlan> plans, CancellationToken cancellation)
    {
        // A backup is one consistent cut. A definition does not follow a topic that gets another name.
        var topics = plans.Where(plan => plan.Name == plan.Source.Name)
            .ToDictionary(plan => plan.Name, IdlePeriod? (_) => IdlePeriod.Always);
        foreach (var service in LinkedService.All)
        {
            var offsets = plans.Where(plan => plan.Standby is { } standby && standby.Kind == service.Progress);
            foreach (var plan in plans.Where(plan => plan.Standby?.Kind == service.Definitions))
            {
                await _log.CreateAsync(cancellation);
                var id = $"{(await admin.DescribeTopicAsync(plan.Name, cancellation)).Id}.0";
                var handover = new Handover(id, Origin, service.Name, Time.GetUtcNow().ToUnixTimeMilliseconds(),
                    IsFailover: false, CopyOf(plan), [.. offsets.Select(CopyOf)], topics);
                await _log.AppendAsync(new(id) { Handover = handover }, cancellation);
                _handovers.Add(handover);
            }
        }
    }

    /// <summary>Waits for the imports, and deletes their copies. Returns the outcomes for the operator.</summary>
    public async Task<List<string>> FinishAsync(CancellationToken cancellation)
    {
        if (_handovers.Count == 0)
            return [];
        var copies = _handovers.SelectMany(handover => handover.Progress.Prepend(handover.Definitions))
            .Select(copy => copy.Topic).Distinct().ToList();
        var leftover = $"Once the services have imported them, delete the topics {TargetChecks.Join(copies)}.";
        List<string> notes = [];
        try
        {
            var statuses = await AwaitImportsAsync(cancellation);
            notes.AddRange(statuses.SelectMany(status => status.Describe()));
            if (!statuses.TrueForAll(status => status.IsDone))
                return [.. notes, leftover];
            await admin.DeleteTopicsAsync(copies, cancellation).ThrowIfAnyFailed();
            return notes;
        }
        catch (KafkaException error)
        {
            // The restore is complete, so the command cannot be repeated.
            return [.. notes, $"{error.Message.TrimEnd('.')}. {leftover}"];
        }
    }

    private static string CopyAdvice(TopicPlan plan) =>
        $"To restore a copy, use --topic {plan.Name} --rename {plan.Name}=NEW";

    private static HandedCopy CopyOf(TopicPlan plan) =>
        new(plan.Name, plan.Source.Name, [.. plan.Scans.Select(scan => scan.EndOffset)]) { KeepsOffsets = true };

    // Definitions and their progress are imported together, or the service would repeat its work.
    private static List<TopicPlan> TopicsToImport(LinkedService service, List<TopicPlan> plans, List<TopicPlan> inUse)
    {
        bool IsOfService(TopicPlan plan) =>
            plan.Name == plan.Source.Name && service.Kinds.Contains(plan.Kind) && plan.Kind != service.Usage;

        var used = inUse.FindAll(IsOfService);
        var topics = service.Progress is null || used.Count == 0 ? used : plans.FindAll(IsOfService);
        var definitions = topics.FindAll(plan => plan.Kind == service.Definitions);
        // The running servers would also import the others, and a backup does not show whose progress a topic has.
        if (definitions.Count > 1 && definitions.Except(used).ToList() is [_, ..] unused)
        {
            throw new BackupException($"the backup has the {service.Name} of several clusters, and this cluster uses "
                + $"the topics of only some. Pass {TargetChecks.Join(unused.ConvertAll(plan => plan.Name))} and the "
                + "offsets topics of the same clusters to --exclude, and then restore them with --topic");
        }
        return definitions.Count > 0 ? topics : [];
    }

    // An import leaves links out, but Connect's own topic brings them back.
    private void WarnOfLinks(List<TopicPlan> plans)
    {
        if (!plans.Exists(plan => plan.Kind == TopicKinds.ConnectConfigs))
            return;
        var links = plans.Select(plan => plan.Source.Configs.GetValueOrDefault(MirrorTopic.LinkConfig));
        foreach (var link in links.Where(link => !string.IsNullOrEmpty(link)).Distinct())
        {
            progress.Warn($"the cluster link {link} cannot continue, because its mirror topics are restored as "
                + $"ordinary topics. After the restore, run 'platform links delete {link}'");
        }
    }

    private async Task<List<HandoverStatus>> AwaitImportsAsync(CancellationToken cancellation)
    {
        var start = Time.GetTimestamp();
        while (true)
        {
            var all = await _log.ReadAsync(cancellation);
            var statuses = _handovers.ConvertAll(handover => all.GetValueOrDefault(handover.Id) ?? new(handover));
            if (statuses.TrueForAll(status => status.IsDone) || Time.GetElapsedTime(start) > ImportTimeout)
                return statuses;
            await Task.Delay(CheckInterval, Time, cancellation);
        }
    }
}
