using System.Text;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Protocol.Messages;

namespace Platform.Operations.Copying;

/// <summary>Reads and controls links through the target cluster alone, so it needs neither worker nor source.</summary>
internal sealed class LinkAdmin(AdminClient admin)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ImportTimeout = TimeSpan.FromSeconds(30);

    /// <summary>A worker that has just stopped still counts as running.</summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(20);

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
        var names = selected.Select(mirror => mirror.Topic.Link).ToHashSet();
        await HandOverWithoutWorkerAsync(names, isWorkerOverdue: false, cancellation);
    }

    /// <summary>
    /// Waits until the target's services have imported the copies of a link whose last topics have just stopped, or
    /// until a timeout. An application that creates its queue or its query earlier would keep the moved one out.
    /// </summary>
    /// <returns>The latest status.</returns>
    public async Task<LinkStatus> AwaitImportAsync(LinkStatus link, CancellationToken cancellation)
    {
        var time = admin.Cluster.Options.TimeProvider;
        var start = time.GetTimestamp();
        while (link.Standbys.Count > 0 && time.GetElapsedTime(start) < ImportTimeout)
        {
            await Task.Delay(CheckInterval, time, cancellation);
            link = (await ListAsync(cancellation)).Find(one => one.Name == link.Name) ?? link;
            if (!link.HasStopped || link.IsImported)
                break;
            var isWorkerOverdue = time.GetElapsedTime(start) > HandoverTimeout;
            if (link.Handovers.Count == 0)
                await HandOverWithoutWorkerAsync([link.Name], isWorkerOverdue, cancellation);
        }
        return link;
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
            var differences = DifferencesOf(tasks, reports.GetValueOrDefault((link, LinkReports.Exclusions)));
            if (hidden.Any(name => reports.ContainsKey((link, name))))
            {
                differences.Insert(0, new(DifferenceKind.Permission,
                    "Some mirror topics are left out. Allow Describe and DescribeConfigs on them."));
            }
            links.Add(new LinkStatus(link, mirrors, differences)
            {
                Standbys = [.. standbys[link]],
                Handovers = [.. handovers.Where(status => IsCurrent(status.Handover, link, mirrors))],
                UncopiedTopics = tasks.Sum(task => task.UncopiedTopics ?? 0),
                SchemasCopiedMs = tasks.Max(task => task.SchemasCopiedMs),
                HasSeparateSchemaIds = tasks.Exists(task => task.SeparateRegistries is not null),
                IsRunning = tasks.Exists(task => nowMs - task.UpdatedMs <= MirrorStatus.MaxSilenceMs),
                SourceClusterId = tasks.Select(task => task.SourceClusterId).FirstOrDefault(id => id is not null),
            });
        }
        return [.. links.OrderBy(link => link.Name, StringComparer.Ordinal)];
    }

    // Several tasks can report the same difference, each since another time.
    private static List<Difference> DifferencesOf(List<LinkReport> tasks, LinkReport? exclusions) =>
    [
        .. tasks.SelectMany(task => task.ReadDifferences()).GroupBy(one => one with { IsLasting = false })
            .Select(same => same.Key with { IsLasting = same.Any(one => one.IsLasting) }),
        .. exclusions?.ReadDifferences() ?? [],
    ];

    // A running link hands over by itself, because only its worker can find out whether the source is lost.
    private async Task HandOverWithoutWorkerAsync(
        IReadOnlyCollection<string> names, bool isWorkerOverdue, CancellationToken cancellation)
    {
        try
        {
            var links = (await ListAsync(cancellation)).Where(link => names.Contains(link.Name));
            foreach (var link in links.Where(link => isWorkerOverdue || !link.IsRunning))
                await new HandoverLog(admin).HandOverAsync(link, isSourceLost: true, cancellation);
        }
        catch (KafkaException)
        {
            // The topics are writable, and the link's status shows which services wait.
        }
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
