using System.Text;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Operations.Services;
using Platform.Protocol.Messages;

namespace Platform.Operations.Copying;

/// <summary>The mirror topics of a link, and its problems that belong to no mirror topic.</summary>
internal sealed record LinkStatus(string Name, IReadOnlyList<MirrorStatus> Mirrors, IReadOnlyList<string> Problems)
{
    /// <summary>Whether a task has reported recently.</summary>
    public bool IsRunning { get; init; }

    /// <summary>Those of the problems that are not just the restart of a server.</summary>
    public IReadOnlyList<string> LastingProblems { get; init; } = [];

    /// <summary>Null until a task has reached the source.</summary>
    public string? SourceClusterId { get; init; }

    /// <summary>The selected topics of the source that the link cannot create.</summary>
    public int UncopiedTopics { get; init; }

    /// <summary>The target has all schemas that the source had at this time. Null if none are copied.</summary>
    public long? SchemasCopiedMs { get; init; }

    /// <summary>Whether the target's registry skips the ids of the schemas that it may lack.</summary>
    public bool HasSeparateSchemaIds { get; init; }

    /// <summary>The copies of the source's service topics.</summary>
    public IReadOnlyList<(MirrorTopic Topic, StandbyTopic Standby)> Standbys { get; init; } = [];

    /// <summary>Empty until all mirror topics have stopped.</summary>
    public IReadOnlyList<HandoverStatus> Handovers { get; init; } = [];

    public bool HasStopped => Mirrors.Count > 0 && Mirrors.All(mirror => mirror.Topic.IsStopped);

    /// <summary>Whether the target's services have imported all standby copies.</summary>
    public bool IsImported => Handovers.Count(handover => handover.IsDone) >= DefinitionCopies.Count();

    /// <summary>What happens, or has happened, to the source's queues, queries, connectors and settings.</summary>
    public IEnumerable<string> ServiceNotes
    {
        get
        {
            var waiting = DefinitionCopies
                .Where(copy => Handovers.All(status => status.Handover.Definitions.Topic != copy.Name))
                .Select(copy => LinkedService.Of(copy.Kind)!.Name).Distinct().ToList();
            var notes = Handovers.SelectMany(handover => handover.Describe());
            if (waiting.Count == 0)
                return notes;
            return notes.Append(HasStopped
                ? $"These services wait for the link's worker: {string.Join(", ", waiting)}. "
                    + $"Without a worker, run 'platform links failover {Name}'."
                : $"These services move when all topics have stopped: {string.Join(", ", waiting)}.");
        }
    }

    private IEnumerable<StandbyTopic> DefinitionCopies => Standbys.Select(one => one.Standby)
        .Where(standby => LinkedService.Of(standby.Kind)!.Definitions == standby.Kind);

    /// <summary>Records do not wait for their schemas, so a failover can leave a record without its schema.</summary>
    public string? PossibleSchemaLoss
    {
        get
        {
            if (SchemasCopiedMs is not { } copiedMs)
                return null;
            var schemas = copiedMs == 0
                ? "Any schema of the source"
                : $"Schemas that the source received after {MirrorStatus.TimeOf(copiedMs)}";
            if (HasSeparateSchemaIds)
                return $"{schemas} may be missing. To decode their records, import them with their ids.";
            return $"{schemas} may be missing. Import those with their ids before you start producers, "
                + "because new schemas would get the same ids.";
        }
    }

    /// <summary>False for a deleted link, of which only stopped topics or outdated reports remain.</summary>
    public bool IsInUse => IsRunning || Mirrors.Any(mirror => !mirror.Topic.IsStopped);

    /// <summary>
    /// Why a promotion of all topics must not start; null if it may. A link whose topics have all stopped creates no
    /// further ones.
    /// </summary>
    public string? FullPromotionBlocker => UncopiedTopics == 0
        ? null
        : $"{Words.Count(UncopiedTopics, "topic")} would stay behind. {string.Join(' ', Problems)} "
            + "To promote the others, select them by name.";

    /// <summary>Names the groups of these topics, whose offsets are older than the records. Null without any.</summary>
    public static string? PossibleRepeats(IReadOnlyList<MirrorStatus> mirrors)
    {
        var groups = mirrors.SelectMany(mirror => mirror.Report?.Groups?.Keys ?? []).Distinct().ToList();
        // The import reports on each query whose position is copied.
        groups.RemoveAll(group => GroupKind.QueryOf(group) is not null
            && mirrors.Any(mirror => mirror.Topic.Name == TopicKinds.TaskPositions.NameFor(group)));
        if (groups.Count == 0)
            return null;
        return $"These groups can read some records again: {string.Join(", ", groups.Order(StringComparer.Ordinal))}. "
            + "If one belongs to an exactly-once Kafka Streams application, reset it, or check its results for "
            + "duplicates.";
    }

    public List<MirrorStatus> ReadOnlyMirrors() => [.. Mirrors.Where(mirror => !mirror.Topic.IsStopped)];
}

/// <summary>Reads and controls links through the target cluster alone, so it needs neither worker nor source.</summary>
internal sealed class LinkAdmin(AdminClient admin)
{
    /// <summary>The number of the task that copies a topic.</summary>
    public static int TaskOf(string topic, int tasks) => Murmur2.Partition(Encoding.UTF8.GetBytes(topic), tasks);

    /// <summary>Whether the cluster runs Platform. Apache Kafka cannot keep the offsets of copied records.</summary>
    public Task<bool> CanBeTargetAsync(CancellationToken cancellation) => admin.Cluster.RetryAsync(
        async token =>
            (await admin.Cluster.ConnectAsync(Destination.Any, cancellation: token)).Versions.SupportsRestore,
        cancellation);

    /// <summary>All links that have mirror topics or reports, ordered by name.</summary>
    public async Task<List<LinkStatus>> ListAsync(CancellationToken cancellation)
    {
        var listed = await admin.ListTopicsAsync(false, cancellation);
        return await DescribeAsync(listed, await TryReadReportsAsync(cancellation), cancellation);
    }

    /// <summary>Only the topics that a link has reported on, so the cost does not grow with the other topics.</summary>
    public async Task<List<LinkStatus>> ListReportedAsync(CancellationToken cancellation)
    {
        var reports = await LinkReports.ReadAsync(admin, cancellation);
        var names = reports.Keys.Select(key => key.Subject).Where(name => !name.StartsWith(LinkReports.Special));
        var listed = new List<TopicMetadata>();
        foreach (var chunk in names.Distinct().Order(StringComparer.Ordinal).Chunk(ClusterQueries.TopicsPerRequest))
            listed.AddRange(await admin.DescribeTopicsAsync(chunk, cancellation));
        return await DescribeAsync(listed.FindAll(topic => topic.Error == ErrorCode.None), reports, cancellation);
    }

    /// <summary>Asks the link to pause or promote topics.</summary>
    public Task RequestAsync(IEnumerable<MirrorStatus> mirrors, string request, CancellationToken cancellation) =>
        AlterAsync(mirrors, _ => [AlterConfig.Set(MirrorTopic.RequestConfig, request)], cancellation);

    public Task WithdrawRequestAsync(IEnumerable<MirrorStatus> mirrors, CancellationToken cancellation) =>
        AlterAsync(mirrors, _ => [AlterConfig.Delete(MirrorTopic.RequestConfig)], cancellation);

    /// <summary>Continues paused topics, and lets the link check failed ones again.</summary>
    public Task ResumeAsync(IEnumerable<MirrorStatus> mirrors, CancellationToken cancellation) => AlterAsync(
        mirrors,
        _ => [AlterConfig.Delete(MirrorTopic.RequestConfig), AlterConfig.Delete(MirrorTopic.ErrorConfig)],
        cancellation);

    /// <summary>Makes topics writable at once. Their brokers reject the link from then on.</summary>
    public async Task FailOverAsync(IEnumerable<MirrorStatus> mirrors, CancellationToken cancellation)
    {
        var selected = mirrors.ToList();
        await AlterAsync(selected,
            mirror => MirrorTopic.Stop(MirrorTopic.FailedOver, mirror.EndOffsets, mirror.NowMs), cancellation);
        try
        {
            // A running link hands over by itself, because only its worker can find out whether the source is lost.
            var names = selected.Select(mirror => mirror.Topic.Link).ToHashSet();
            var links = await ListAsync(cancellation);
            foreach (var link in links.Where(link => names.Contains(link.Name) && !link.IsRunning))
                await new HandoverLog(admin).HandOverAsync(link, isSourceLost: true, cancellation);
        }
        catch (KafkaException)
        {
            // The topics are writable, and the link's status shows which services wait.
        }
    }

    /// <summary>Removes what remains of a link after its connector. Read-only mirror topics stay as they are.</summary>
    public async Task ForgetAsync(LinkStatus link, CancellationToken cancellation)
    {
        await new HandoverLog(admin).HandOverAsync(link, isSourceLost: false, cancellation);
        // The copies have secrets. They stay as long as a failover or an import can need them.
        if (link.Standbys.Count > 0 && (link.Mirrors.Count == 0 || (link.HasStopped && link.IsImported)))
            await admin.DeleteTopicsAsync([.. link.Standbys.Select(one => one.Topic.Name)], cancellation);
        // A later link of that name would take the stopped topics for its own, and would never start.
        var stopped = link.Mirrors.Where(mirror => mirror.Topic.IsStopped);
        await AlterAsync(stopped, _ => [AlterConfig.Delete(MirrorTopic.LinkConfig)], cancellation);
        var reports = await LinkReports.ReadAsync(admin, cancellation);
        await using var producer = LinkReports.CreateProducer(admin.Cluster.Options);
        var records = reports.Keys.Where(key => key.Link == link.Name)
            .Select(key => LinkReports.RecordOf(link.Name, key.Subject, null));
        await Task.WhenAll(records.Select(record => producer.SendAsync(record, cancellation).AsTask()));
    }

    private async Task<List<LinkStatus>> DescribeAsync(
        IReadOnlyCollection<TopicMetadata> listed, Dictionary<(string Link, string Subject), LinkReport> reports,
        CancellationToken cancellation)
    {
        var topics = await MirrorTopic.ReadAsync(admin, listed, cancellation);
        var hidden = await FindHiddenAsync(reports.Keys.Select(key => key.Subject), topics, cancellation);
        var standbys = topics.Select(topic => (Topic: topic, Standby: StandbyTopic.Of(topic)!))
            .Where(one => one.Standby is not null).ToLookup(one => one.Standby.Link);
        topics.RemoveAll(topic => topic.Link.Length == 0);
        var handovers = topics.Exists(topic => topic.IsStopped) ? await TryReadHandoversAsync(cancellation) : [];
        var ends = await ReadEndOffsetsAsync(topics, cancellation);
        var nowMs = admin.Cluster.Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        var links = new List<LinkStatus>();
        foreach (var link in topics.Select(topic => topic.Link).Union(reports.Keys.Select(key => key.Link)))
        {
            var tasks = new List<LinkReport>();
            while (reports.TryGetValue((link, LinkReports.TaskPrefix + tasks.Count), out var task))
                tasks.Add(task);
            var mirrors = new List<MirrorStatus>();
            foreach (var topic in topics.Where(topic => topic.Link == link))
            {
                var report = reports.GetValueOrDefault((link, topic.Name));
                var current = report?.TopicId == topic.Metadata.Id.ToString() ? report : null;
                var offsets = topic.Partitions().ConvertAll(partition => ends.GetValueOrDefault(partition, -1));
                var seenMs = tasks.Count == 0 ? 0 : tasks[TaskOf(topic.Name, tasks.Count)].UpdatedMs;
                mirrors.Add(new MirrorStatus(topic, offsets, current, nowMs) { TaskSeenMs = seenMs });
            }
            var problems = tasks.SelectMany(task => task.Warnings ?? []).Distinct().ToList();
            if (hidden.Any(name => reports.ContainsKey((link, name))))
                problems.Insert(0, "Some mirror topics are left out. Allow Describe and DescribeConfigs on them.");
            links.Add(new LinkStatus(link, mirrors, problems)
            {
                Standbys = [.. standbys[link]],
                Handovers = [.. handovers.Where(status => IsCurrent(status.Handover, link, mirrors))],
                LastingProblems = [.. tasks.SelectMany(task => task.LastingWarnings ?? []).Distinct()],
                UncopiedTopics = tasks.Sum(task => task.UncopiedTopics ?? 0),
                SchemasCopiedMs = tasks.Max(task => task.SchemasCopiedMs),
                HasSeparateSchemaIds = tasks.Exists(task => task.SeparateRegistries is not null),
                IsRunning = tasks.Exists(task => nowMs - task.UpdatedMs <= MirrorStatus.MaxSilenceMs),
                SourceClusterId = tasks.Select(task => task.SourceClusterId).FirstOrDefault(id => id is not null),
            });
        }
        return [.. links.OrderBy(link => link.Name, StringComparer.Ordinal)];
    }

    // An earlier link can have had the same name.
    private static bool IsCurrent(Handover handover, string link, List<MirrorStatus> mirrors) =>
        handover.Link == link && mirrors.Exists(mirror => mirror.Topic.CreatedMs < handover.TimeMs)
        && mirrors.TrueForAll(mirror => mirror.Topic.IsStopped);

    private async Task<List<HandoverStatus>> TryReadHandoversAsync(CancellationToken cancellation)
    {
        try
        {
            return [.. (await new HandoverLog(admin).ReadAsync(cancellation)).Values];
        }
        catch (KafkaException)
        {
            // A caller whose ACLs are from an earlier release still sees the topics.
            return [];
        }
    }

    /// <summary>The reported topics that the caller may not read the configs of, unlike deleted ones.</summary>
    private async Task<List<string>> FindHiddenAsync(
        IEnumerable<string> subjects, List<MirrorTopic> described, CancellationToken cancellation)
    {
        var names = subjects.Where(subject => !subject.StartsWith(LinkReports.Special))
            .Except(described.Select(topic => topic.Name));
        var hidden = new List<string>();
        foreach (var chunk in names.Chunk(ClusterQueries.TopicsPerRequest))
        {
            var topics = await admin.DescribeTopicsAsync(chunk, cancellation);
            hidden.AddRange(topics.Where(topic => topic.Error != ErrorCode.UnknownTopicOrPartition)
                .Select(topic => topic.Name));
        }
        return hidden;
    }

    // A failover must work in a degraded cluster too.
    private async Task<Dictionary<(string Link, string Subject), LinkReport>> TryReadReportsAsync(
        CancellationToken cancellation)
    {
        try
        {
            return await LinkReports.ReadAsync(admin, cancellation);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return [];
        }
    }

    private async Task<Dictionary<TopicPartition, long>> ReadEndOffsetsAsync(
        List<MirrorTopic> topics, CancellationToken cancellation)
    {
        var online = topics.SelectMany(topic => topic.Metadata.Partitions
            .Where(partition => partition.LeaderId >= 0)
            .Select(partition => new TopicPartition(topic.Name, partition.Index)));
        var results = await admin.ListOffsetsAsync(online, OffsetSpec.Latest, cancellation);
        return results.Where(result => result.Value.Error == ErrorCode.None)
            .ToDictionary(result => result.Key, result => result.Value.Offset);
    }

    private async Task AlterAsync(
        IEnumerable<MirrorStatus> mirrors, Func<MirrorStatus, IReadOnlyList<AlterConfig>> changeOf,
        CancellationToken cancellation)
    {
        foreach (var chunk in mirrors.Chunk(ClusterQueries.TopicsPerRequest))
        {
            var changes = chunk.ToDictionary(mirror => ConfigResource.Topic(mirror.Topic.Name), changeOf);
            await admin.IncrementalAlterConfigsAsync(changes, cancellation: cancellation).ThrowIfAnyFailed();
        }
    }
}
