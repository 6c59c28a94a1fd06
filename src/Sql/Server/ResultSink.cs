using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Sql.Engine;
using Platform.Sql.Formats;
using Platform.Sql.Planning;
using Platform.Sql.Remote;
using Platform.Sql.Types;

namespace Platform.Sql.Server;

/// <summary>The forms in which ksqlDB streams rows. In each, a row is one line.</summary>
internal enum ResultFormat
{
    /// <summary>A JSON array of objects with the fields header, row, finalMessage or errorMessage.</summary>
    Ksql,

    /// <summary>The same, with a Protobuf schema in the header, and each row as a Protobuf message in base64.</summary>
    Protobuf,

    /// <summary>An object with the columns, and then an array for each row. It has no tombstones.</summary>
    Delimited,

    /// <summary>The same, as the items of one JSON array.</summary>
    Json,
}

/// <summary>Writes a result to an HTTP response, and flushes each batch.</summary>
internal sealed class ResultSink(HttpResponse response, ResultFormat format) : IResultSink
{
    private const string JavaClient = "ksqlDB Java Client v";

    private readonly StreamedItems _items = new(response.BodyWriter, isArray: format != ResultFormat.Delimited);
    private readonly bool _hasEnvelopes = format is ResultFormat.Ksql or ResultFormat.Protobuf;
    private IReadOnlyList<Column>? _columns;
    private IReadOnlyList<string> _headerWarnings = [];
    private ProtobufRows? _protobuf;

    public bool WantsProgress => response.HttpContext.Request.Query["progress"] == "true";

    /// <summary>Whether the format has no final message, and the client has not said how it wants warnings.</summary>
    private bool EmbedsWarnings =>
        !_hasEnvelopes && !IsJavaClient && response.HttpContext.Request.Query["warnings"] is not ["true" or "false"];

    private bool IsJavaClient =>
        response.HttpContext.Request.Headers.UserAgent.ToString().StartsWith(JavaClient, StringComparison.Ordinal);

    private string MediaType => format switch
    {
        ResultFormat.Ksql => SqlMediaTypes.Ksql,
        ResultFormat.Protobuf => SqlMediaTypes.Protobuf,
        ResultFormat.Delimited => SqlMediaTypes.Delimited,
        _ => MediaTypes.Json,
    };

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
        if (format == ResultFormat.Protobuf)
            _protobuf = ProtobufRows.ForResult(columns);
        _columns = columns;
        if (!response.HasStarted)
            response.ContentType = MediaType;
        _items.Write(HeaderOf(queryId, columns));
        return FlushAsync(cancellation);
    }

    public Task WriteAsync(IReadOnlyList<ResultRow> rows, CancellationToken cancellation)
    {
        // The writer reserves several times the size of a string, which the response would keep until the client reads.
        var line = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(line, JsonValues.Compact);
        foreach (var row in rows.Where(row => _hasEnvelopes || !row.IsTombstone))
        {
            // A row that cannot be encoded must fail before its line begins, so that the error is valid JSON.
            var message = _protobuf is null ? null : Encode(_protobuf, row);
            _items.BeginItem();
            if (message is null)
                WriteRow(json, _columns!, row, format);
            else
                WriteMessage(json, message, row.IsTombstone);
            json.Flush();
            json.Reset();
            response.BodyWriter.Write(line.WrittenSpan);
            line.ResetWrittenCount();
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
        var choice = response.HttpContext.Request.Query["warnings"];
        if (choice != "true" && (choice == "false" || !IsJavaClient))
            return Task.CompletedTask;
        var item = new JsonObject { ["warning"] = message };
        // The Java client has no API for warnings. It logs an item with this field, and fails at any other.
        if (IsJavaClient)
            item["consistencyToken"] = "";
        _items.Write(item);
        return FlushAsync(cancellation);
    }

    public void AddToHeader(IReadOnlyList<string> warnings) => _headerWarnings = warnings;

    public Task ReportWarningsAsync(string message, bool hasMoreThanHeader, CancellationToken cancellation)
    {
        if (!hasMoreThanHeader || !EmbedsWarnings)
            return Task.CompletedTask;
        // Many clients take any object after the header for an error, and show the field "message".
        _items.Write(new JsonObject { ["warning"] = message, ["message"] = message });
        return FlushAsync(cancellation);
    }

    public Task ReportProgressAsync(QueryProgress progress, CancellationToken cancellation)
    {
        if (!WantsProgress)
            return Task.CompletedTask;
        _items.Write(progress.ToItem());
        return FlushAsync(cancellation);
    }

    public Task EndAsync(string? finalMessage, CancellationToken cancellation) =>
        EndAsync(finalMessage is not null && _hasEnvelopes ? new JsonObject { ["finalMessage"] = finalMessage } : null, cancellation);

    /// <summary>Reports an error after the status was sent.</summary>
    public Task FailAsync(JsonObject error, CancellationToken cancellation) =>
        _columns is null ? WriteTextAsync($"error: {error["message"]}\n", cancellation)
            : EndAsync(_hasEnvelopes ? new JsonObject { ["errorMessage"] = error } : error, cancellation);

    private static byte[] Encode(ProtobufRows protobuf, ResultRow row)
    {
        try
        {
            return protobuf.Write(row.Columns);
        }
        catch (Exception error) when (LocalRows.IsDataError(error))
        {
            throw new SqlException($"A row cannot be written as Protobuf: {error.Message.TrimEnd('.')}. Accept {SqlMediaTypes.Ksql} instead.", inner: error);
        }
    }

    private static void WriteMessage(Utf8JsonWriter json, byte[] message, bool isTombstone)
    {
        json.WriteStartObject();
        json.WriteStartObject("row"u8);
        json.WriteBase64String("protobufBytes"u8, message);
        if (isTombstone)
            json.WriteBoolean("tombstone"u8, true);
        json.WriteEndObject();
        json.WriteEndObject();
    }

    private JsonObject HeaderOf(string queryId, IReadOnlyList<Column> columns)
    {
        var header = new JsonObject { ["queryId"] = queryId };
        if (!_hasEnvelopes)
        {
            header["columnNames"] = Entities.ArrayOf(columns.Select(static column => column.Name));
            header["columnTypes"] = Entities.ArrayOf(columns.Select(static column => column.Type.ToString()));
            if (EmbedsWarnings && _headerWarnings.Count > 0)
                header["warnings"] = Entities.ArrayOf(_headerWarnings);
            return header;
        }
        header["schema"] = ColumnText.Of(columns);
        if (_protobuf is not null)
            header["protoSchema"] = _protobuf.SchemaText;
        return new JsonObject { ["header"] = header };
    }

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
