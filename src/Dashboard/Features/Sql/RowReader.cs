using System.Text.Json.Nodes;
using Platform.Sql.Remote;
using Platform.Sql.Syntax;

namespace Platform.Dashboard.Features.Sql;

/// <summary>
/// Reads a SELECT or PRINT into a result. <paramref name="onStart"/> is called for the columns, progress, warnings and
/// the first row.
/// </summary>
internal sealed class RowReader(SqlHttpClient client, ClientSession session, StatementResult result, Action onStart)
{
    public async Task SelectAsync(SelectStatement select, string text, CancellationToken cancellation)
    {
        await foreach (var item in client.QueryAsync(text, session, cancellation))
        {
            if (item["header"] is { } header)
            {
                result.Rows = select.Query.Emit == EmitMode.None
                    ? ListOf((string)header["schema"]!)
                    : await DescribeAsync(text, cancellation);
                onStart();
            }
            else if (item["row"] is JsonObject row && row["columns"] is JsonArray values && result.Rows is { } rows)
            {
                Add(rows, values, isTombstone: row["tombstone"] is not null);
                // The remaining rows of a pull query would only be discarded.
                if (rows is { Mode: ResultMode.List, IsTruncated: true })
                    return;
            }
            else if (item["warning"] is { } warning)
            {
                result.Warning = $"{result.Warning} {(string?)warning}".TrimStart();
                onStart();
            }
            else if (QueryProgress.Of(item) is { } progress)
            {
                result.Progress = progress;
                onStart();
            }
            else
            {
                // The final message repeats the warnings.
                result.Message = result.Warning is null ? (string?)item["finalMessage"] : null;
            }
        }
    }

    public Task PrintAsync(PrintTopic print, bool isFromBeginning, CancellationToken cancellation)
    {
        var rows = result.Rows = new ResultRows([new ResultColumn("RECORD")], ResultMode.Stream);
        onStart();
        // PRINT ignores auto.offset.reset.
        var text = $"PRINT '{print.Topic.Replace("'", "''", StringComparison.Ordinal)}'"
            + (print.FromBeginning || isFromBeginning ? " FROM BEGINNING" : "")
            + string.Create(CultureInfo.InvariantCulture, $" INTERVAL {print.Interval}{(print.Limit is null ? "" : " LIMIT ")}{print.Limit};");
        // The variables are replaced already. A second pass could select another topic than the one that was authorized.
        return client.ReadLinesAsync(text, new ClientSession(), line => Add(rows, [line], isTombstone: false), cancellation);
    }

    // EXPLAIN would sample a topic again, and could find other columns than the query has.
    private static ResultRows ListOf(string schema)
    {
        var columns = HeaderSchema.Split(schema).Select(static one => new ResultColumn(one.Name, one.Type, one.IsKey));
        return new ResultRows([.. columns], ResultMode.List);
    }

    private void Add(ResultRows rows, IList<JsonNode?> values, bool isTombstone)
    {
        rows.Add(values, isTombstone);
        if (rows.Received == 1)
            onStart();
    }

    // The header of a result does not tell whether it is a table, or which columns are its key.
    private async Task<ResultRows> DescribeAsync(string text, CancellationToken cancellation)
    {
        var entities = await client.ExecuteAsync($"EXPLAIN {text}", session, cancellation);
        var plan = SqlEntities.Read<Plan>(entities.FirstOrDefault()?["queryDescription"]) ?? new Plan([]);
        var keys = plan.KeyColumns ?? [];
        var mode = ResultMode.Stream;
        if (plan.ResultType == "TABLE")
            mode = keys.Count > 0 ? ResultMode.Table : ResultMode.Changelog;
        return new ResultRows([.. plan.Fields.Select(field => new ResultColumn(field.Name, field.DataType, keys.Contains(field.Name)))], mode);
    }

    private sealed record Plan(IReadOnlyList<SqlColumn> Fields, string? ResultType = null, IReadOnlyList<string>? KeyColumns = null);
}
