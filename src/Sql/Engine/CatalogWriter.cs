using System.Net;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Serialization.Registry;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams;

namespace Platform.Sql.Engine;

/// <summary>Runs a statement that changes the catalog. Topics are created and deleted as the caller, so the caller's ACLs apply.</summary>
internal sealed class CatalogWriter(SqlEngine engine, SqlCaller caller)
{
    private const int MaxAttempts = 20;
    private const int MaxMetadataPolls = 100;
    private static readonly TimeSpan MetadataBackoff = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the plan that was carried out, and the sequence number of its command.</summary>
    public async Task<(StatementPlan Plan, long Sequence)> RunAsync(Statement statement, SqlSettings settings, CancellationToken cancellation)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var state = await engine.Commands.CatchUpAsync(cancellation);
            engine.Commands.ThrowIfDamaged();
            var sequence = state.Catalog.Sequence;
            var plan = await StatementPlanner.PlanAsync(statement, state.Catalog, settings, new CallerCluster(caller, engine.Services.Registry), cancellation);
            if (plan.Change is not { } change)
                return (plan, sequence - 1);
            await AuthorizeAsync(plan, state.Catalog, cancellation);
            var deployer = change.Query is { } query ? new QueryDeployer(engine.Services, query, state.Catalog) : null;
            deployer?.CheckSettings();
            await CreateTopicsAsync(plan, cancellation);
            await caller.RequireAsync(AclOperation.Write, TopicsToWrite(plan), cancellation);
            if (plan.SchemasToRegister.FirstOrDefault(static one => one.NeedsTopicFirst) is { } denied)
            {
                await WaitForAccessAsync(denied.Subject, cancellation);
                continue;
            }
            await RegisterSchemasAsync(plan, cancellation);
            // A replaced query keeps its deployment. A rebuilt one is terminated, and gets another.
            var previous = state.Deployments.GetValueOrDefault(change.Query?.Id ?? "");
            var deployment = deployer is not null && (previous is null || change.TerminatedQueries is not null)
                ? await deployer.DeployAsync(sequence, previous, cancellation)
                : null;
            plan = plan with { Message = string.Join(' ', (deployer?.Notes ?? []).Prepend(plan.Message)) };
            if (deployment is { ClearsSink: true })
                change = change with { Query = change.Query! with { IsPaused = true } };
            var command = CatalogCommand.Of(sequence, change, deployment) with { Status = CommandStatus.Of(statement, plan) };
            // From here on, a client that disconnects must not leave the statement half done.
            if (!await engine.Commands.TryAppendAsync(command, CancellationToken.None))
            {
                await DiscardAsync(deployment);
                continue;
            }
            await engine.Supervisor.ReconcileAsync();
            await engine.Supervisor.DeleteRemainsAsync(
                [.. (change.TerminatedQueries ?? []).Select(id => state.Deployments[id].ApplicationId)], CancellationToken.None);
            await DeleteAsync(plan);
            if (deployment is { ClearsSink: true })
                sequence = await ClearAndResumeAsync(change.Query!, settings);
            return (plan, sequence);
        }
        throw new SqlServiceException(SqlErrorCodes.Unavailable, "Other statements kept changing the catalog. Retry.");
    }

    private static IEnumerable<string> TopicsToWrite(StatementPlan plan) =>
        plan.SchemasToRegister.Count > 0 && plan.Change!.Source is { } source ? [source.Topic, .. plan.TopicsWritten] : plan.TopicsWritten;

    private async Task AuthorizeAsync(StatementPlan plan, SqlCatalog catalog, CancellationToken cancellation)
    {
        var change = plan.Change!;
        var sources = ((string?[])[change.DroppedSource, change.Source?.Name]).OfType<string>().Where(catalog.Sources.ContainsKey);
        await caller.RequireAsync(AclOperation.Read, plan.TopicsRead.Concat(sources.Select(name => catalog.Sources[name].Topic)), cancellation);
        // REBUILD reads the keys of a table to delete them.
        if (change is { TerminatedQueries: not null, Query.Sink: { Kind: SourceKind.Table } rebuilt })
            await caller.RequireAsync(AclOperation.Read, [rebuilt.Topic], cancellation);
        // Stopping a query changes what its topic receives, so it needs the same permission as writing there.
        var stopped = ((IReadOnlyList<string>?[])[change.TerminatedQueries, change.PausedQueries, change.ResumedQueries]).SelectMany(static ids => ids ?? [])
            .Select(id => catalog.Queries[id]).Where(static query => query.Kind != QueryKind.SourceTable);
        await caller.RequireAsync(AclOperation.Write, TopicsToWrite(plan).Concat(stopped.Select(static query => query.Sink.Topic)), cancellation);
        await caller.RequireAsync(AclOperation.Delete, plan.TopicsToDelete, cancellation);
    }

    private async Task CreateTopicsAsync(StatementPlan plan, CancellationToken cancellation)
    {
        foreach (var topic in plan.TopicsToCreate)
        {
            var configs = new Dictionary<string, string?> { ["cleanup.policy"] = topic.CleanupPolicy };
            if (topic.RetentionMs is { } retention)
                configs["retention.ms"] = retention.ToString(CultureInfo.InvariantCulture);
            var request = new NewTopic(topic.Name, topic.Partitions, topic.Replicas ?? -1) { Configs = configs };
            var result = (await caller.Admin.CreateTopicsAsync([request], cancellation: cancellation))[0];
            if (result.Error == ErrorCode.TopicAuthorizationFailed)
                throw new SqlServiceException(SqlErrorCodes.Forbidden, $"The topic '{topic.Name}' cannot be created without the CREATE permission.");
            if (result.Error is not (ErrorCode.None or ErrorCode.TopicAlreadyExists))
                throw new SqlException($"The topic '{topic.Name}' cannot be created: {result.ErrorMessage ?? result.Error.Describe()}");
            // The next statement may ask a broker that does not know the topic yet.
            for (var poll = 0; poll < MaxMetadataPolls
                && (await caller.Admin.DescribeTopicsAsync([topic.Name], cancellation))[0].Error != ErrorCode.None; poll++)
                await Task.Delay(MetadataBackoff, engine.Services.Options.Time, cancellation);
        }
    }

    // The registry may ask a broker that does not know the new topic yet. The next plan reports a lasting error.
    private async Task WaitForAccessAsync(string subject, CancellationToken cancellation)
    {
        for (var poll = 0; poll < MaxMetadataPolls; poll++)
        {
            try
            {
                await engine.Services.Registry!.GetSchemaAsync(subject, cancellation: cancellation);
                return;
            }
            catch (RegistryException error)
            {
                if (error.Status != (int)HttpStatusCode.Forbidden)
                    return;
            }
            await Task.Delay(MetadataBackoff, engine.Services.Options.Time, cancellation);
        }
    }

    private async Task RegisterSchemasAsync(StatementPlan plan, CancellationToken cancellation)
    {
        foreach (var (subject, schema) in plan.SchemasToRegister)
        {
            try
            {
                await engine.Services.Registry!.RegisterAsync(subject, schema, cancellation: cancellation);
            }
            catch (RegistryException error)
            {
                throw new SqlException($"The schema of the subject '{subject}' cannot be registered: {error.Message}", inner: error);
            }
        }
    }

    // Returns the sequence number of the command that resumes the query.
    private async Task<long> ClearAndResumeAsync(QueryDefinition query, SqlSettings settings)
    {
        try
        {
            await new TableClearer(caller.Client, query.Sink.Topic).RunAsync(CancellationToken.None);
        }
        catch (Exception error)
            when (error is KafkaException or SqlException or SqlServiceException or StreamsException)
        {
            throw new SqlException($"The query {query.Id} is paused, because its earlier rows could not be deleted: "
                + $"{error.Message.TrimEnd('.')}. Correct that, and run REBUILD again.", inner: error);
        }
        var resume = new ControlQuery(QueryAction.Resume, query.Id);
        return (await RunAsync(resume, settings, CancellationToken.None)).Sequence;
    }

    // The command that came first can be the same statement on another server, with the same application id.
    private async Task DiscardAsync(QueryDeployment? unused)
    {
        var applications = engine.Commands.State.Deployments.Values.Select(static used => used.ApplicationId);
        if (unused is not null && !applications.Contains(unused.ApplicationId))
            await engine.Supervisor.DeleteRemainsAsync([unused.ApplicationId], CancellationToken.None);
    }

    private async Task DeleteAsync(StatementPlan plan)
    {
        if (plan.TopicsToDelete.Count == 0)
            return;
        foreach (var result in await caller.Admin.DeleteTopicsAsync(plan.TopicsToDelete))
        {
            if (result.Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition))
                throw new SqlException(
                    $"The source was dropped, but its topic '{result.Item}' was not deleted: {result.ErrorMessage ?? result.Error.Describe()}");
        }
        foreach (var subject in engine.Services.Registry is null ? [] : plan.SubjectsToDelete)
        {
            try
            {
                await engine.Services.Registry!.DeleteSubjectAsync(subject);
            }
            catch (RegistryException error) when (error.IsNotFound)
            {
                // No record was written with this subject.
            }
        }
    }
}
