using System.Buffers;
using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Platform.Api;
using Platform.Api.Http;
using Platform.Sql.Catalog;
using Platform.Sql.Engine;
using Platform.Sql.Types;

namespace Platform.Sql.Server;

/// <summary>/inserts-stream: a line with the target, and then a JSON object on each line. Each row is acknowledged once a broker has it.</summary>
internal sealed class InsertsEndpoint(HttpContext context, SqlEngine engine, RowWriter writer, bool isArray)
{
    private readonly int _maxLineBytes = context.RequestServices.GetRequiredService<ApiOptions>().MaxBodyBytes;
    private readonly StreamedItems _acknowledgements = new(context.Response.BodyWriter, isArray);
    private readonly List<Task> _sent = [];
    private SourceDefinition? _target;
    private long _acknowledged;

    public static async Task ServeAsync(HttpContext context)
    {
        var (engine, session) = await SqlRequests.OpenAsync(context, new KsqlRequest(""));
        await using var writer = new RowWriter(engine, session);
        // The stream stays open for as long as the client likes.
        if (context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
            rate.MinDataRate = null;
        var endpoint = new InsertsEndpoint(context, engine, writer, SqlMediaTypes.PrefersJson(context));
        await endpoint.RunAsync(endpoint.InsertLinesAsync);
    }

    /// <summary>/inserts, for generated clients: the request and the response are each one JSON value.</summary>
    public static async Task ServeAllAtOnceAsync(HttpContext context)
    {
        var request = await SqlRequests.ReadAsync<InsertRowsRequest>(context);
        var (engine, session) = await SqlRequests.OpenAsync(context, new KsqlRequest(""));
        await using var writer = new RowWriter(engine, session);
        var endpoint = new InsertsEndpoint(context, engine, writer, isArray: true);
        await endpoint.RunAsync(() => endpoint.InsertAllAsync(request));
    }

    private async Task InsertLinesAsync()
    {
        while (await ReadSomeAsync(context.Request.BodyReader))
            await AcknowledgeAsync();
    }

    private async Task InsertAllAsync(InsertRowsRequest request)
    {
        var target = await OpenTargetAsync(request.Target);
        foreach (var row in request.Rows)
            _sent.Add(await writer.InsertAsync(target, JsonSerializer.SerializeToElement(row, SqlErrorMiddleware.Json), context.RequestAborted));
    }

    private async Task<SourceDefinition> OpenTargetAsync(string name)
    {
        var catalog = (await engine.Commands.CatchUpAsync(context.RequestAborted)).Catalog;
        var target = catalog.GetSource(name is ['`' or '"', .. var quoted, '`' or '"'] ? quoted : name.ToUpperInvariant(), default);
        await writer.InserterOfAsync(target, context.RequestAborted);
        return _target = target;
    }

    private async Task RunAsync(Func<Task> insertRows)
    {
        context.Response.ContentType = isArray ? MediaTypes.Json : SqlMediaTypes.Delimited;
        try
        {
            await insertRows();
            await AcknowledgeAsync();
        }
        catch (Exception error) when (_target is not null && SqlErrorMiddleware.Describe(error) is { } description)
        {
            // The rows before an invalid one are still acknowledged.
            await Client.Background.WhenEnded(AcknowledgeAsync());
            description.Remove("@type");
            description["status"] = "error";
            description["seq"] = _acknowledged;
            _acknowledgements.Write(description);
        }
        _acknowledgements.Close();
    }

    // Returns false at the end of the body.
    private async Task<bool> ReadSomeAsync(PipeReader body)
    {
        var read = await body.ReadAsync(context.RequestAborted);
        var rest = read.Buffer;
        try
        {
            while (rest.PositionOf((byte)'\n') is { } end)
            {
                await TakeAsync(rest.Slice(0, end).ToArray());
                rest = rest.Slice(rest.GetPosition(1, end));
            }
            if (rest.Length > _maxLineBytes)
                throw new SqlServiceException(SqlErrorCodes.BadRequest, $"A line is longer than {_maxLineBytes} bytes. Send one row on each line.");
            if (read.IsCompleted)
                await TakeAsync(rest.ToArray());
            return !read.IsCompleted;
        }
        finally
        {
            body.AdvanceTo(rest.Start, rest.End);
        }
    }

    private async Task TakeAsync(byte[] line)
    {
        if (line.AsSpan().Trim(" \t\r"u8).IsEmpty)
            return;
        if (_target is null)
        {
            await OpenTargetAsync(SqlRequests.Parse<InsertsHeader>(line).Target);
            return;
        }
        try
        {
            using var row = JsonDocument.Parse(line);
            _sent.Add(await writer.InsertAsync(_target, row.RootElement, context.RequestAborted));
        }
        catch (JsonException error)
        {
            throw new SqlException($"The row is not valid JSON: {error.Message}");
        }
    }

    private async Task AcknowledgeAsync()
    {
        if (_target is null)
            return;
        Task[] sent = [.. _sent];
        _sent.Clear();
        foreach (var row in sent)
        {
            await row;
            _acknowledgements.Write(new JsonObject { ["status"] = "ok", ["seq"] = _acknowledged++ });
        }
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }
}
