using System.Text;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;
using Platform.Operations;
using Platform.Operations.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connect.Workers;

/// <summary>Continues the connectors of another cluster. The link has copied their topics and sink groups.</summary>
internal sealed class ConnectorImport(Worker worker)
{
    private ClientOptions Client => worker.Admin.Cluster.Options;

    public async Task ImportAsync(Handover handover, ImportOnce once, CancellationToken cancellation)
    {
        var source = ClusterConfig.Empty;
        await ReplayAsync(handover.Definitions, (entry, offset) => source = source.Apply(entry, offset), cancellation);
        var connectors = source.Connectors.Values.Where(static connector => !IsLink(connector)).ToList();
        if (connectors.Count == 0)
            return;
        var stores = new Dictionary<string, OffsetStore>();
        foreach (var copy in handover.Progress)
        {
            var store = stores[copy.SourceTopic] = new OffsetStore(new MemoryLog());
            await ReplayAsync(copy, store.Apply, cancellation);
        }
        var status = await ReadStatusAsync(handover, cancellation);
        await worker.ActivateAsync(cancellation);
        foreach (var connector in connectors)
        {
            var used = status.TopicsOf(connector.Name);
            await once(connector.Name, () => ImportAsync(connector, used, stores, handover, cancellation));
        }
    }

    // A link into the source would point at this cluster, or at a third one that it has never followed.
    private static bool IsLink(ConnectorEntry connector) => ((string[])[LinkCreation.ConnectorClass, "ClusterLink"])
        .Contains(connector.Properties.GetValueOrDefault(ConnectorKeys.Class.Name, "").Trim().Split('.')[^1]);

    private static List<string> DifferentConfigs(ConnectorEntry left, ConnectorEntry right) =>
        [.. left.Properties.Except(right.Properties).Concat(right.Properties.Except(left.Properties))
            .Select(static config => config.Key).Distinct().Order(StringComparer.Ordinal)];

    private static string DescribeRewind(string connector, List<string> keptTopics, bool isRestore)
    {
        var remedy = isRestore
            ? " If the backup has such a topic, and no other producer writes to it, you can avoid that: check it with "
                + "'platform backup list --topic', delete the topic, and restore it too."
            : "";
        return $"The connector {connector} is stopped. It has the copied offsets, so it repeats records in topics that "
            + $"were not copied: {Words.Names(keptTopics)}.{remedy} "
            + $"{ConnectorStart.ResumeAdvice(connector)} to continue.";
    }

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } present ? Encoding.UTF8.GetString(present.Span) : null;

    private static string? OwnOffsetTopicOf(ConnectorEntry connector) =>
        connector.Properties.GetValueOrDefault(SourceKeys.OffsetsTopic.Name);

    /// <summary>Returns null if the offset topics of several Connect clusters have a connector of this name.</summary>
    private static async Task<Dictionary<OffsetMap, OffsetMap?>?> OffsetsOfAsync(
        ConnectorEntry connector, Dictionary<string, OffsetStore> stores, CancellationToken cancellation)
    {
        var ownTopic = OwnOffsetTopicOf(connector) ?? "";
        Dictionary<OffsetMap, OffsetMap?> offsets = [];
        foreach (var (_, store) in stores.Where(one => one.Key != ownTopic))
        {
            var found = await store.ReadAsync(connector.Name, cancellation);
            if (found.Count > 0 && offsets.Count > 0)
                return null;
            offsets = found.Count > 0 ? found : offsets;
        }
        if (stores.TryGetValue(ownTopic, out var own))
        {
            foreach (var (partition, offset) in await own.ReadAsync(connector.Name, cancellation))
                offsets[partition] = offset;
        }
        return offsets;
    }

    // A source connector can have the config topics too, as MirrorSourceConnector does.
    private bool IsSink(ConnectorEntry connector)
    {
        var config = new Config(connector.Properties);
        try
        {
            return ConnectorSetup.FindPlugin(worker.Context.Plugins, config).Kind == PluginKind.Sink;
        }
        catch (ConfigException)
        {
            // The plugin can be installed after the import.
            return config.IsSet(SinkKeys.Topics) || config.IsSet(SinkKeys.TopicsPattern);
        }
    }

    /// <summary>The topics that a sink would read in this cluster.</summary>
    private async Task<IEnumerable<string>> InputsOfAsync(ConnectorEntry sink, CancellationToken cancellation)
    {
        var config = new Config(sink.Properties);
        try
        {
            if (config.Get(SinkKeys.TopicsPattern) is not { } pattern)
                return config.Get(SinkKeys.Topics);
            var topics = await worker.Admin.ListTopicsAsync(false, cancellation);
            return topics.Select(topic => topic.Name).Where(name => pattern.IsMatch(name));
        }
        catch (ConfigException)
        {
            // An invalid pattern fails the connector's tasks, and must not stop the import of the others.
            return [];
        }
    }

    /// <summary>The topics of this cluster that were not copied.</summary>
    private async Task<List<string>> OwnTopicsAsync(Handover handover, CancellationToken cancellation)
    {
        var topics = await worker.Admin.ListTopicsAsync(false, cancellation);
        return [.. topics.Select(topic => topic.Name).Except(handover.Topics.Keys)];
    }

    /// <summary>Is empty if a copy is deleted or denied, which must not keep the connectors from moving.</summary>
    private async Task<ClusterStatus> ReadStatusAsync(Handover handover, CancellationToken cancellation)
    {
        var status = ClusterStatus.Empty;
        try
        {
            foreach (var copy in handover.Usage ?? [])
            {
                await worker.Admin.DescribeTopicAsync(copy.Topic, cancellation);
                await ReplayAsync(copy, (entry, _) => status = status.Apply(entry), cancellation);
            }
            return status;
        }
        catch (KafkaException error)
            when (error.Code is ErrorCode.UnknownTopicOrPartition or ErrorCode.TopicAuthorizationFailed)
        {
            return ClusterStatus.Empty;
        }
    }

    // If a source connector's records stay those of this cluster, other offsets would repeat or skip some.
    private bool NeedsOwnOffsets(ConnectorEntry existing, Handover handover)
    {
        var written = worker.Statuses.Current.TopicsOf(existing.Name);
        return handover.Progress.Count == 0 || (written.Count > 0 && !written.Any(handover.Topics.ContainsKey));
    }

    // A stopped source connector can have moved away and been changed, or be a standby with the configs of this site.
    private bool MayNeedCopiedOffsets(ConnectorEntry existing, List<string> different, Handover handover) =>
        existing.Target == TargetState.Stopped && !different.Contains(ConnectorKeys.Class.Name) && !IsSink(existing)
        && !NeedsOwnOffsets(existing, handover);

    private async Task ReplayAsync(HandedCopy copy, Action<StateEntry, long> apply, CancellationToken cancellation)
    {
        await foreach (var record in copy.ReadAsync(Client, cancellation))
        {
            try
            {
                apply(new StateEntry(TextOf(record.Key) ?? "", TextOf(record.Value)), record.Offset);
            }
            catch (FormatException)
            {
                // The source's workers skip this record too.
            }
        }
    }

    private async Task<string?> ImportAsync(ConnectorEntry connector, IReadOnlyList<string> usedTopics,
        Dictionary<string, OffsetStore> stores, Handover handover, CancellationToken cancellation)
    {
        var name = connector.Name;
        var existing = (await worker.ReadConfigAsync(cancellation)).Connectors.GetValueOrDefault(name);
        // A stopped connector with the same configs has moved away and now returns, or is from an interrupted import.
        var different = existing is null ? [] : DifferentConfigs(existing, connector);
        if (different.Count > 0 && !MayNeedCopiedOffsets(existing!, different, handover))
        {
            return $"The connector {name} was not moved, because this cluster has another one of that name. "
                + $"They differ in {Words.Names(different)}.";
        }
        if (existing is { Target: not TargetState.Stopped })
            return $"The connector {name} is not stopped in this cluster, so it keeps its own offsets.";
        if (existing is not null && OwnOffsetTopicOf(existing) is { } topic)
            return $"The connector {name} keeps the offsets in its topic {topic}. Check them before you resume it.";
        var isExistingSource = existing is not null && !IsSink(connector);
        if (isExistingSource && NeedsOwnOffsets(existing!, handover))
            return $"The connector {name} keeps its own offsets, because its offsets or its topics were not copied.";
        if (await OffsetsOfAsync(connector, stores, cancellation) is not { } offsets)
            return $"The connector {name} was not moved, because several offset topics of the source have that name.";
        if (different.Count > 0)
            return await DefineBesideAsync(connector, offsets, different, handover, cancellation);

        // One set of offsets covers all topics of a source connector. Its own would skip records in the copied ones.
        var kept = worker.Statuses.Current.TopicsOf(name).Except(handover.Topics.Keys).ToList();
        if (!isExistingSource || kept.Count == 0)
            return await DefineAsync(connector, usedTopics, offsets, handover, cancellation);
        await ReplaceOffsetsAsync(name, offsets, cancellation);
        return DescribeRewind(name, kept, isRestore: handover.Definitions.KeepsOffsets);
    }

    // Any config can select other input, such as another database, and the copied offsets would skip its records.
    // Only the operator knows, so both connectors keep their configs and their offsets.
    private async Task<string> DefineBesideAsync(ConnectorEntry connector, Dictionary<OffsetMap, OffsetMap?> offsets,
        List<string> different, Handover handover, CancellationToken cancellation)
    {
        var name = connector.Name;
        var copy = FreeNameFor(connector, handover.Link);
        var properties = new Dictionary<string, string>(connector.Properties) { [ConnectorKeys.Name.Name] = copy };
        await ReplaceOffsetsAsync(copy, offsets, cancellation);
        var target = ConfigRecords.Target(copy, TargetState.Stopped);
        await worker.WriteConfigAsync([target, ConfigRecords.Connector(copy, properties)], cancellation);
        var reset = $"platform connectors reset-offsets {ShellWord.Quote(name)}";
        return $"The connector {name} keeps its offsets, and its values of {Words.Names(different)}. The stopped "
            + $"connector {copy} has the copied configs and offsets. If both read the same data, {name} repeats or "
            + $"skips records unless you first run 'platform connectors offsets {ShellWord.Quote(copy)} --json > "
            + $"offsets.json', '{reset}' and '{reset} --file offsets.json'. Then resume {name}, and delete {copy}.";
    }

    private string FreeNameFor(ConnectorEntry connector, string link)
    {
        var first = $"{connector.Name}.{link}";
        for (var number = 1; ; number++)
        {
            var name = number == 1 ? first : $"{first}.{number}";
            var existing = worker.Configs.Current.Connectors.GetValueOrDefault(name);
            if (existing is null || IsEarlierCopy(existing, connector))
                return name;
        }
    }

    // A connector that has run, or that has other configs, is this cluster's own.
    private bool IsEarlierCopy(ConnectorEntry existing, ConnectorEntry original) =>
        existing.Target == TargetState.Stopped && worker.Statuses.Current.TopicsOf(existing.Name).Count == 0
        && DifferentConfigs(existing, original).TrueForAll(static config => config == ConnectorKeys.Name.Name);

    private async Task ReplaceOffsetsAsync(
        string connector, Dictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        // Any other offset belongs to a deleted connector, or to records that the copied topics lack.
        foreach (var partition in (await worker.Offsets.ReadAsync(connector, cancellation)).Keys)
            offsets.TryAdd(partition, null);
        await worker.Offsets.WriteAsync(connector, offsets, cancellation);
    }

    private async Task<string> DefineAsync(ConnectorEntry connector, IReadOnlyList<string> usedTopics,
        Dictionary<OffsetMap, OffsetMap?> offsets, Handover handover, CancellationToken cancellation)
    {
        var name = connector.Name;
        var isSink = IsSink(connector);
        await ReplaceOffsetsAsync(name, offsets, cancellation);
        var own = await OwnTopicsAsync(handover, cancellation);
        var topics = isSink ? await InputsOfAsync(connector, cancellation) : usedTopics.Intersect(own);
        // A restore checks the topics itself, and hands over no status topic.
        var hasUnknownTopics = !isSink && handover.Usage is not null && usedTopics.Count == 0;
        var start = new ConnectorStart(name, isSink)
        {
            WasRunning = connector.Target == TargetState.Started,
            IsSourceLost = handover.StartsExternalWork(worker.Context.Time.GetUtcNow().ToUnixTimeMilliseconds()),
            LacksOffsets = !isSink && offsets.Values.All(static offset => offset is null),
            OtherTopics = [.. topics.Except(handover.Topics.Keys)],
            MayWriteToOwnTopics = hasUnknownTopics && !own.TrueForAll(ServiceCatalog.Defaults.IsOfServer),
        };
        var target = ConfigRecords.Target(name, start.Starts ? TargetState.Started : TargetState.Stopped);
        await worker.WriteConfigAsync([target, ConfigRecords.Connector(name, connector.Properties)], cancellation);
        return start.Describe();
    }
}
