using System.Text.Json.Nodes;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Monitoring;
using Platform.Dashboard.Shared;
using Platform.Sql.Parsing;
using Platform.Sql.Remote;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Dashboard.Features.Sql;

/// <summary>A statement, and its text and position in the script.</summary>
internal sealed record ParsedStatement(Statement Statement, ScriptPart Part);

/// <summary>Sends one user's statements to the SQL server. It checks the user's role and the masking rules, and audits changes.</summary>
internal sealed class SqlCommands(
    DashboardOptions options, Viewer viewer, SqlAccess access, SqlConnection connection, SqlWatch watch, ClusterCommands cluster, AuditTrail audit)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    private readonly Attempts<IOException> _attempts = new(SqlConnection.Server, RequestTimeout, options.TimeProvider);

    public bool IsConfigured => options.Sql is not null;

    /// <summary>The CLI command that shows a query.</summary>
    public string ExplainCommand(string queryId) =>
        $"platform sql {ShellWord.Quote(connection.Client.Url)} "
        + $"-e {ShellWord.Quote($"EXPLAIN {Identifiers.Quote(queryId)};")}";

    /// <summary>Pauses, resumes or terminates a query. Returns an error message, or null. After a change, the list of queries is current.</summary>
    public async Task<string?> ControlAsync(QueryAction action, string queryId)
    {
        var (change, name, what) = SqlAccess.ChangeOf(action, queryId);
        var text = $"{action.ToString().ToUpperInvariant()} {Identifiers.Quote(queryId)};";
        var error = viewer.WhyNot(change, name)
            ?? await _attempts.ChangeAsync(what, cancellation => connection.Client.ExecuteAsync(text, new ClientSession(), cancellation));
        audit.Add(viewer.Actor, what, name, error);
        if (error is not null)
            return error;
        // A poll that is in flight may have started before the change.
        await watch.Overview.LookAsync(cluster);
        watch.Forget();
        await watch.Overview.LookAsync(cluster);
        return null;
    }

    /// <summary>Parses a whole script and checks the user's role for it, so that a late syntax error or denial leaves nothing half done.</summary>
    public async Task<IReadOnlyList<ParsedStatement>> ParseAsync(string script, CancellationToken cancellation)
    {
        // The parser needs only the names of the custom types.
        var listed = await connection.Client.ExecuteAsync("SHOW TYPES;", new ClientSession(), cancellation);
        var types = (listed.FirstOrDefault()?["types"] as JsonObject ?? []).ToDictionary(static type => type.Key, static _ => SqlType.String);
        var session = new ClientSession();
        var statements = new List<ParsedStatement>();
        foreach (var part in Script.Split(script))
        {
            var statement = StatementParser.Parse(part, types, session.Variables);
            session.Apply(statement);
            if (statement is CreateType created)
                types[created.Name] = SqlType.String;
            statements.Add(new ParsedStatement(statement, part));
        }
        foreach (var parsed in statements)
            ThrowIfDenied(parsed, access.WhyNot(parsed.Statement));
        return statements;
    }

    /// <summary>Runs a statement other than SELECT and PRINT.</summary>
    public async Task<JsonArray> ExecuteAsync(ParsedStatement parsed, ClientSession session, CancellationToken cancellation)
    {
        await AuthorizeAsync(parsed, cancellation);
        var failure = "The request was cancelled. The change may still have been applied.";
        try
        {
            var entities = await connection.Client.ExecuteAsync(parsed.Part.PaddedText, session, cancellation);
            failure = null;
            return entities;
        }
        catch (IOException error)
        {
            failure = error.Message;
            throw;
        }
        finally
        {
            if (Audit(parsed, failure))
                watch.Forget();
        }
    }

    /// <summary>Returns the client with which the user may run this SELECT or PRINT.</summary>
    public async Task<SqlHttpClient> OpenReadAsync(ParsedStatement parsed, CancellationToken cancellation)
    {
        await AuthorizeAsync(parsed, cancellation);
        return connection.Client;
    }

    /// <summary>The topic of a stream or table, or null if it does not exist.</summary>
    public async Task<string?> TopicOfAsync(string source, CancellationToken cancellation)
    {
        var entities = await connection.Client.ExecuteAsync("SHOW STREAMS; SHOW TABLES;", new ClientSession(), cancellation);
        return entities.ListOf<SqlSource>("streams").Concat(entities.ListOf<SqlSource>("tables")).FirstOrDefault(one => one.Name == source)?.Topic;
    }

    public async Task<IReadOnlyList<SqlQuery>> PersistentQueriesAsync(CancellationToken cancellation)
    {
        var entities = await connection.Client.ExecuteAsync("SHOW QUERIES;", new ClientSession(), cancellation);
        return [.. entities.ListOf<SqlQuery>("queries").Where(static query => query.IsPersistent)];
    }

    // The role may have changed since the script was parsed, and an earlier statement may have defined a source.
    private async Task AuthorizeAsync(ParsedStatement parsed, CancellationToken cancellation)
    {
        ThrowIfDenied(parsed, access.WhyNot(parsed.Statement));
        if (parsed.Statement is Explain { Statement: SelectStatement { Query.Emit: EmitMode.None } explained }
            && (explained.Query.Subqueries().Any()
                || await DeclaredTopicOfAsync(explained.Query.From, cancellation) is null))
        {
            // The columns of a topic come from its records.
            await AuthorizeAsync(parsed with { Statement = explained }, cancellation);
        }
        if (!access.HasMaskingRules)
            return;
        if (parsed.Statement is PrintTopic print)
            ThrowIfDenied(parsed, access.WhyMasked(print.Topic));
        foreach (var source in SqlAccess.SourcesOf(parsed.Statement))
        {
            var topic = await DeclaredTopicOfAsync(source, cancellation) ?? source.Topic;
            ThrowIfDenied(parsed, access.WhyMasked(topic));
        }
    }

    private async Task<string?> DeclaredTopicOfAsync(SourceReference source, CancellationToken cancellation) =>
        source.IsTopic ? null : await TopicOfAsync(source.Name, cancellation);

    private void ThrowIfDenied(ParsedStatement parsed, string? denial)
    {
        if (denial is null)
            return;
        Audit(parsed, denial);
        throw new SqlException(denial, parsed.Part.Position);
    }

    // The text of a statement can have secrets and records, so the entry has only the action and the name. Returns whether it is a change.
    private bool Audit(ParsedStatement parsed, string? failure)
    {
        if (SqlAccess.ChangeOf(parsed.Statement) is not { } change)
            return false;
        // Every role sees the audit log, and the error of an INSERT can quote its values.
        var isRecordError = failure is not null && parsed.Statement is InsertValues && access.WhyNot(parsed.Statement) is null;
        audit.Add(viewer.Actor, change.What, change.Name, isRecordError ? "The request failed or was cancelled." : failure);
        return true;
    }
}
