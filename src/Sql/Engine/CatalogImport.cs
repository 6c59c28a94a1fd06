using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations;
using Platform.Operations.Copying;
using Platform.Sql.Catalog;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Continues the catalog of another cluster. The link has copied its queries' topics and groups.</summary>
internal sealed class CatalogImport(SqlEngine engine, Handover handover, ImportOnce once)
{
    private const string LostCommands = "The source's command topic has lost records, so later statements are missing.";

    private ServiceState Target => engine.Commands.State;

    public async Task RunAsync(CancellationToken cancellation)
    {
        var source = await ReplayAsync(cancellation);
        await engine.Commands.CatchUpAsync(cancellation);
        // Generated ids end with the sequence number, and a later query must not get the id of an imported one.
        while (source.Catalog.Queries.Count > 0 && Target.Catalog.Sequence < source.Catalog.Sequence)
            await AppendAsync(new(), deployment: null, cancellation);
        foreach (var (name, type) in source.Catalog.Types.Where(type => !Target.Catalog.Types.ContainsKey(type.Key)))
            await AppendAsync(new() { Type = new(name, type) }, deployment: null, cancellation);
        foreach (var definition in source.Catalog.Sources.Values)
            await once($"source {definition.Name}", () => ImportAsync(definition, cancellation));
        foreach (var query in source.Catalog.Queries.Values)
            await once($"query {query.Id}", () => ImportAsync(query, source.Deployments[query.Id], cancellation));
    }

    private static List<string> InputsOf(QueryDeployment deployment) => [.. deployment.StartOffsets.Keys];

    private async Task<ServiceState> ReplayAsync(CancellationToken cancellation)
    {
        var state = ServiceState.Empty;
        await foreach (var record in handover.Definitions.ReadAsync(engine.Services.Options.Client, cancellation))
        {
            var command = CatalogCommand.Parse(record.Value.GetValueOrDefault().Span);
            if (command.Sequence > state.Catalog.Sequence)
            {
                await once("", () => Task.FromResult<string?>(LostCommands));
                break;
            }
            state = state.Apply(command);
        }
        return state;
    }

    private async Task<string?> ImportAsync(SourceDefinition definition, CancellationToken cancellation)
    {
        var existing = Target.Catalog.Sources.GetValueOrDefault(definition.Name);
        if (existing?.Topic == definition.Topic)
            return null;
        if (existing is not null)
            return $"The {definition} was not moved, because this cluster has the {existing} on another topic.";
        if (!handover.Topics.ContainsKey(definition.Topic))
            return $"The {definition} was not moved, because its topic '{definition.Topic}' was not copied.";
        await AppendAsync(new() { Source = definition }, deployment: null, cancellation);
        return null;
    }

    private async Task<string?> ImportAsync(
        QueryDefinition query, QueryDeployment deployment, CancellationToken cancellation)
    {
        if (ObstacleOf(query, deployment) is { } obstacle)
            return $"The query {query.Id} was not moved, because {obstacle}.";
        var logs = await ReadInputsAsync(deployment, cancellation);
        deployment = deployment with
        {
            TopicIds = logs.DistinctBy(static log => log.Key.Topic)
                .ToDictionary(static log => log.Key.Topic, static log => log.Value.TopicId),
        };
        var topics = TopicsOf(query, deployment);
        var hasPositions = handover.Topics.ContainsKey(PositionTopic.NameOf(deployment.ApplicationId));
        if (hasPositions && !handover.IsPlanned(topics))
            await new FailoverOffsets(engine.Services.Admin, handover, deployment).AlignAsync(logs, cancellation);
        if (handover.IsConsistent(topics))
        {
            await DeployAsync(query, deployment, cancellation);
            return query.IsPaused
                ? $"The query {query.Id} is paused, as in the source. Run RESUME {query.Id} to continue."
                : $"The query {query.Id} continues.";
        }
        var cause = ObstacleOfRebuild(query, deployment, logs) ?? await FindCompactedInputAsync(query, cancellation);
        var hold = "The query was active when its source was lost, so its copied state and results can differ from "
            + $"its copied input. It is not rebuilt, because {cause ?? "that has not finished"}. Run RESUME {query.Id} "
            + $"to accept missing or repeated results, or REBUILD {query.Id} to compute them again.";
        // With this flag, a rebuild deletes the rows whose input has not arrived.
        var held = deployment with { Hold = hold, ClearsSink = query.Sink.Kind == SourceKind.Table };
        await DeployAsync(query with { IsPaused = true }, held, cancellation);
        if (cause is not null)
            return $"The query {query.Id} is paused. {hold}";
        return await RebuildAsync(query, cancellation);
    }

    private string? ObstacleOf(QueryDefinition query, QueryDeployment deployment)
    {
        var missing = InputsOf(deployment).Append(query.Sink.Topic).Where(topic => !handover.Topics.ContainsKey(topic));
        if (missing.Distinct().ToList() is [_, ..] topics)
            return $"it needs topics that were not copied: {Words.Names(topics)}";
        if (Target.Catalog.Sources.GetValueOrDefault(query.Sink.Name)?.Topic != query.Sink.Topic)
            return $"its {query.Sink} was not moved";
        // No query of this cluster can have written to a mirror topic. So one that has this id and the same topics has
        // moved away and now returns, or is from an interrupted import.
        var existing = Target.Catalog.Queries.GetValueOrDefault(query.Id);
        var isOther = existing is not null && (existing.Sink.Topic != query.Sink.Topic
            || !InputsOf(Target.Deployments[query.Id]).ToHashSet().SetEquals(InputsOf(deployment)));
        var hasOtherCreator = query.Kind != QueryKind.InsertInto
            && Target.Catalog.CreatorOf(query.Sink.Name) is { } creator && creator.Id != query.Id;
        return isOther || hasOtherCreator ? "this cluster has its own query with that id or result" : null;
    }

    private static string? ObstacleOfRebuild(
        QueryDefinition query, QueryDeployment deployment, Dictionary<TopicPartition, LogRange> logs)
    {
        if (query.IsPaused)
            return "it was paused";
        if (query.Sink.Kind == SourceKind.Stream)
            return "its stream would then have each record twice";
        if (query.Sources.Select(static source => source.Kind).Distinct().Count() > 1)
            return "its table may no longer have the rows that it was joined with";
        var starts = deployment.StartOffsetsByPartition();
        var hasLostInput = logs.Any(log => starts.GetValueOrDefault(log.Key) is var start
            && (start < log.Value.Start || start > log.Value.End));
        return hasLostInput ? "its input no longer has all records that it has read" : null;
    }

    // Compaction removes records without moving the log start offset. A table needs only the last one of each key.
    private async Task<string?> FindCompactedInputAsync(QueryDefinition query, CancellationToken cancellation)
    {
        foreach (var stream in query.Sources.Where(static source => source.Kind == SourceKind.Stream))
        {
            var topic = ConfigResource.Topic(stream.Topic);
            var configs = (await engine.Services.Admin.DescribeConfigsAsync([topic], cancellation: cancellation))[0];
            if (configs.Error == ErrorCode.TopicAuthorizationFailed)
                return $"the server needs DescribeConfigs on '{stream.Topic}' to rule out compaction";
            KafkaException.ThrowIfError(configs.Error, $"configs of topic {stream.Topic}", configs.ErrorMessage);
            if (configs.Entries.ValueOf("cleanup.policy").Contains("compact", StringComparison.Ordinal))
                return $"compaction may have removed records of '{stream.Topic}' that it has read";
        }
        return null;
    }

    private List<string> TopicsOf(QueryDefinition query, QueryDeployment deployment)
    {
        var application = deployment.ApplicationId;
        var internalTopics = handover.Topics.Keys
            .Where(topic => topic.StartsWith($"{application}-", StringComparison.Ordinal));
        string[] required = [PositionTopic.NameOf(application), query.Sink.Topic, .. InputsOf(deployment)];
        return [.. internalTopics.Union(required)];
    }

    private async Task<Dictionary<TopicPartition, LogRange>> ReadInputsAsync(
        QueryDeployment deployment, CancellationToken cancellation)
    {
        var admin = engine.Services.Admin;
        var partitions = new List<TopicPartition>();
        foreach (var name in InputsOf(deployment))
        {
            var topic = await admin.DescribeTopicAsync(name, cancellation);
            partitions.AddRange(topic.Partitions.Select(partition => new TopicPartition(name, partition.Index)));
        }
        return await LogRange.ReadAsync(admin, [.. partitions], cancellation);
    }

    private Task DeployAsync(QueryDefinition query, QueryDeployment deployment, CancellationToken cancellation)
    {
        var earlier = Target.Deployments.GetValueOrDefault(query.Id)?.ApplicationId;
        var change = new CatalogChange
        {
            Source = query.Kind == QueryKind.CreateAsSelect ? query.Sink : null,
            Query = query,
            TerminatedQueries = earlier is null || earlier == deployment.ApplicationId ? null : [query.Id],
        };
        return AppendAsync(change, deployment, cancellation);
    }

    private async Task<string> RebuildAsync(QueryDefinition query, CancellationToken cancellation)
    {
        try
        {
            var writer = new CatalogWriter(engine, new SqlCaller(engine.Services.Admin, Name: null));
            var rebuild = new ControlQuery(QueryAction.Rebuild, query.Id);
            await writer.RunAsync(rebuild, SqlSettings.Restore(query.Settings), cancellation);
            return $"The query {query.Id} was active when its source was lost, so it computes its table again.";
        }
        catch (SqlException error)
        {
            return $"The query {query.Id} is paused, because its copied state may be inconsistent. {error.Reason}";
        }
    }

    private async Task AppendAsync(CatalogChange change, QueryDeployment? deployment, CancellationToken cancellation)
    {
        var command = CatalogCommand.Of(Target.Catalog.Sequence, change, deployment);
        if (!await engine.Commands.TryAppendAsync(command, cancellation))
            throw new SqlServiceException(SqlErrorCodes.Unavailable, "A statement has changed the catalog meanwhile.");
    }
}
