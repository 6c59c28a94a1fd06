using System.Text;
using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Sql.Engine;
using Platform.Sql.Formats;
using Platform.Sql.Planning;
using Platform.Sql.Types;

namespace Platform.Api.Sql;

/// <summary>The three forms in which ksqlDB streams rows. In each, a row is one line.</summary>
internal enum ResultFormat
{
    /// <summary>A JSON array of objects with the fields header, row, finalMessage or errorMessage.</summary>
    Ksql,

    /// <summary>An object with the columns, and then an array for each row. It has no tombstones.</summary>
    Delimited,

    /// <summary>The same, as the items of one JSON array.</summary>
    Json,
}

/// <summary>Writes a result to an HTTP response, and flushes each batch.</summary>
internal sealed class ResultSink(HttpResponse response, ResultFormat format) : IResultSink
{
    private readonly StreamedItems _items = new(response.BodyWriter, isArray: format != ResultFormat.Delimited);
    private IReadOnlyList<Column>? _columns;

    public static void WriteRow(Utf8JsonWriter json, IReadOnlyList<Column> columns, ResultRow row, ResultFormat format)
    {
        if (format == ResultFormat.Ksql)
        {
            json.WriteStartObject();
            json.WriteStartObject("row"u8);
            json.WritePropertyName("columns"u8);
        }
        json.WriteStartArray();
        for (var index = 0; index < row.Columns.Length; index++)
            JsonValues.Write(json, columns[index].Type, row.Columns[index], timesAsText: true);
        json.WriteEndArray();
        if (format != ResultFormat.Ksql)
            return;
        if (row.IsTombstone)
            json.WriteBoolean("tombstone"u8, true);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    public Task BeginAsync(string queryId, IReadOnlyList<Column> columns, CancellationToken cancellation)
    {
        _columns = columns;
        response.ContentType = format switch
        {
            ResultFormat.Ksql => SqlMediaTypes.Ksql,
            ResultFormat.Delimited => SqlMediaTypes.Delimited,
            _ => MediaTypes.Json,
        };
        _items.Write(format == ResultFormat.Ksql
            ? new JsonObject { ["header"] = new JsonObject { ["queryId"] = queryId, ["schema"] = ColumnText.Of(columns) } }
            : new JsonObject
            {
                ["queryId"] = queryId,
                ["columnNames"] = Entities.ArrayOf(columns.Select(static column => column.Name)),
                ["columnTypes"] = Entities.ArrayOf(columns.Select(static column => column.Type.ToString())),
            });
        return FlushAsync(cancellation);
    }

    public Task WriteAsync(IReadOnlyList<ResultRow> rows, CancellationToken cancellation)
    {
        using var json = new Utf8JsonWriter(response.BodyWriter, JsonValues.Compact);
        foreach (var row in rows.Where(row => format == ResultFormat.Ksql || !row.IsTombstone))
        {
            _items.BeginItem();
            WriteRow(json, _columns!, row, format);
            json.Flush();
            json.Reset();
            _items.EndItem();
        }
        return FlushAsync(cancellation);
    }

    public Task WriteTextAsync(string text, CancellationToken cancellation)
    {
        if (!response.HasStarted)
            response.ContentType = "text/plain; charset=utf-8";
        Encoding.UTF8.GetBytes(text, response.BodyWriter);
        return FlushAsync(cancellation);
    }

    public Task WarnAsync(string message, CancellationToken cancellation)
    {
        if (response.HttpContext.Request.Query["warnings"] != "true")
            return Task.CompletedTask;
        _items.Write(new JsonObject { ["warning"] = message });
        return FlushAsync(cancellation);
    }

    public Task EndAsync(string? finalMessage, CancellationToken cancellation) =>
        EndAsync(finalMessage is not null && format == ResultFormat.Ksql ? new JsonObject { ["finalMessage"] = finalMessage } : null, cancellation);

    /// <summary>Reports an error after the status was sent.</summary>
    public Task FailAsync(JsonObject error, CancellationToken cancellation) =>
        _columns is null ? WriteTextAsync($"error: {error["message"]}\n", cancellation)
            : EndAsync(format == ResultFormat.Ksql ? new JsonObject { ["errorMessage"] = error } : error, cancellation);

    private Task EndAsync(JsonObject? last, CancellationToken cancellation)
    {
        if (_columns is null)
            return Task.CompletedTask;
        if (last is not null)
            _items.Write(last);
        _items.Close();
        return FlushAsync(cancellation);
    }

    private async Task FlushAsync(CancellationToken cancellation) => await response.BodyWriter.FlushAsync(cancellation);
}
