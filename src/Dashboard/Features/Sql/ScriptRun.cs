using System.Text.Json;
using System.Text.Json.Nodes;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Monitoring;
using Platform.Sql.Remote;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Dashboard.Features.Sql;

/// <summary>Why a script has stopped. The line is 0 if the error has no position.</summary>
/// <param name="Message">The reason, without the position.</param>
/// <param name="Line">Counts from 1.</param>
/// <param name="Column">Counts from 1.</param>
/// <param name="Excerpt">The text around the position, and a second line that points to it.</param>
internal sealed record ScriptError(string Message, int Line = 0, int Column = 0, string? Excerpt = null)
{
    private const int ExcerptRadius = 60;

    public static ScriptError At(TextPosition position, string message, string script)
    {
        if (position.Line == 0 || script.Split('\n').ElementAtOrDefault(position.Line - 1) is not { } line)
            return new(message);
        var index = Math.Clamp(position.Column - 1, 0, line.Length);
        var start = Math.Max(0, index - ExcerptRadius);
        var text = line[start..Math.Min(line.Length, index + ExcerptRadius)].Replace('\t', ' ');
        var prefix = string.Create(CultureInfo.InvariantCulture, $"line {position.Line}:{position.Column}: ");
        var reason = message.StartsWith(prefix, StringComparison.Ordinal) ? message[prefix.Length..] : message;
        return new(reason, position.Line, position.Column, $"{text}\n{new string(' ', index - start)}^");
    }
}

/// <summary>One run of the editor's script. Its statements run in order, until one fails or the run is stopped.</summary>
/// <param name="commands">Authorizes and sends the statements.</param>
/// <param name="access">Decides which errors the user may see.</param>
/// <param name="onProgress">Asks for a rendering. It is called on any thread, but not for each row.</param>
/// <param name="confirm">Asks the user to confirm an irreversible statement.</param>
internal sealed class ScriptRun(SqlCommands commands, SqlAccess access, Action onProgress, Func<Confirmation, Task<bool>> confirm) : IDisposable
{
    internal const int MaxResults = 20;

    private readonly CancellationTokenSource _stop = new();
    private readonly List<StatementResult> _results = [];
    private readonly ClientSession _session = new();
    private Statement? _current;
    private string? _stopReason;

    /// <summary>The results of the last statements, the latest first.</summary>
    public IReadOnlyList<StatementResult> Results => _results;

    /// <summary>The number of statements that have succeeded.</summary>
    public int Completed { get; private set; }

    public bool IsRunning { get; private set; } = true;

    public ScriptError? Error { get; private set; }

    public string Status => _stopReason ?? (Error is null ? "Finished." : "Failed.");

    public async Task RunAsync(string script, bool isFromBeginning)
    {
        if (isFromBeginning)
            _session.Properties["auto.offset.reset"] = "earliest";
        try
        {
            var statements = await commands.ParseAsync(script, _stop.Token);
            Check(statements);
            foreach (var parsed in statements)
            {
                await RunAsync(parsed, isFromBeginning);
                Completed++;
            }
        }
        catch (Exception error) when (error is OperationCanceledException or IOException && _stop.IsCancellationRequested)
        {
            // The status has the reason.
        }
        catch (Exception error) when (error is SqlException or IOException or JsonException)
        {
            var position = (error as SqlException)?.Position ?? (error as SqlRequestException)?.Position ?? default;
            Error = ScriptError.At(position, MessageOf(error), script);
        }
        finally
        {
            IsRunning = false;
        }
    }

    /// <summary>Closes the request, which ends a push query on the server.</summary>
    public void Stop(string reason)
    {
        if (!IsRunning)
            return;
        _stopReason ??= reason;
        _ = _stop.CancelAsync();
    }

    /// <summary>Stops a query whose user has lost the role for it.</summary>
    public void CheckAccess()
    {
        if (_current is SelectStatement or PrintTopic && access.WhyNot(_current) is { } denial)
            Stop(denial);
    }

    public void Dispose() => Stop("Stopped.");

    private static string MessageOf(Exception error) => error is SqlException or SqlRequestException
        ? error.Message
        : $"The connection to {SqlConnection.Server} was lost: {error.Message}";

    private static void Check(IReadOnlyList<ParsedStatement> statements)
    {
        if (statements.Count == 0)
            throw new SqlException("Enter a statement, such as SHOW STREAMS;");
        var endless = statements.SkipLast(1).FirstOrDefault(static parsed =>
            parsed.Statement is SelectStatement { Query: { Emit: not EmitMode.None, Limit: null } } or PrintTopic { Limit: null });
        if (endless is not null)
        {
            throw new SqlException("This query has no end, so the statements after it would never run. Add a LIMIT, or select the text that you want to run.",
                endless.Part.Position);
        }
    }

    private async Task RunAsync(ParsedStatement parsed, bool isFromBeginning)
    {
        _current = parsed.Statement;
        if (await SqlConfirmations.ForStatementAsync(_current, commands, _stop.Token) is { } confirmation && !await confirm(confirmation))
            Stop("Stopped, because the deletion was not confirmed.");
        _stop.Token.ThrowIfCancellationRequested();
        // The text of a connector has its secrets.
        var result = new StatementResult(_current is CreateConnector connector ? $"CREATE CONNECTOR {connector.Name}" : parsed.Part.Text);
        if (_current is SelectStatement or PrintTopic)
        {
            await ReadAsync(parsed, result, isFromBeginning);
            return;
        }
        var entities = await commands.ExecuteAsync(parsed, _session, _stop.Token);
        _session.Apply(parsed.Statement);
        foreach (var entity in entities.OfType<JsonObject>())
            result.Show(entity, access.WhyErrorsHidden([]));
        if (entities.Count == 0)
            result.Message = _current is InsertValues ? "The row was inserted." : "This applies to the remaining statements of this run.";
        Add(result);
    }

    private async Task ReadAsync(ParsedStatement parsed, StatementResult result, bool isFromBeginning)
    {
        var reader = new RowReader(await commands.OpenReadAsync(parsed, _stop.Token), _session, result, onProgress);
        result.IsLive = true;
        result.IsFromBeginning = isFromBeginning;
        Add(result);
        try
        {
            // A fast query must not keep the page from handling a click on Stop.
            await Task.Run(() => parsed.Statement is SelectStatement select
                ? reader.SelectAsync(select, parsed.Part.PaddedText, _stop.Token)
                : reader.PrintAsync((PrintTopic)parsed.Statement, isFromBeginning, _stop.Token));
        }
        catch (Exception) when (result.Rows is { Mode: ResultMode.List })
        {
            result.Warning = $"The query did not finish, so this result is incomplete. {result.Warning}";
            throw;
        }
        finally
        {
            result.IsLive = false;
            if (result.Rows is null)
                _results.Remove(result);
        }
    }

    private void Add(StatementResult result)
    {
        _results.Insert(0, result);
        if (_results.Count > MaxResults)
            _results.RemoveAt(MaxResults);
    }
}
