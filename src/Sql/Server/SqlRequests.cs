using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Sql.Engine;

namespace Platform.Sql.Server;

/// <summary>The body of /ksql and /query.</summary>
/// <param name="Ksql">The statements, each with a semicolon.</param>
/// <param name="StreamsProperties">Properties for this request, such as auto.offset.reset.</param>
/// <param name="SessionVariables">The values of the variables in the statements.</param>
/// <param name="CommandSequenceNumber">The server first waits until it has applied the command with this number.</param>
internal sealed record KsqlRequest(
    string Ksql, Dictionary<string, JsonElement>? StreamsProperties = null, Dictionary<string, JsonElement>? SessionVariables = null,
    long? CommandSequenceNumber = null);

/// <summary>The body of /query-stream.</summary>
/// <param name="Sql">A SELECT or PRINT statement.</param>
/// <param name="Properties">Properties for this request, such as auto.offset.reset.</param>
/// <param name="SessionVariables">The values of the variables in the statement.</param>
internal sealed record QueryStreamRequest(
    string Sql, Dictionary<string, JsonElement>? Properties = null, Dictionary<string, JsonElement>? SessionVariables = null);

/// <summary>The body of /close-query.</summary>
/// <param name="QueryId">The id from the header of the query's result.</param>
internal sealed record CloseQueryRequest(string QueryId);

/// <summary>The body of /ksql/terminate.</summary>
/// <param name="DeleteTopicList">Regular expressions for the topics of queries that are deleted too.</param>
internal sealed record TerminateRequest(string?[]? DeleteTopicList = null);

/// <summary>The first line of /inserts-stream.</summary>
/// <param name="Target">The name of a stream or table.</param>
internal sealed record InsertsHeader(string Target);

/// <summary>The body of /inserts.</summary>
/// <param name="Target">The name of a stream or table.</param>
/// <param name="Rows">Each row has its values by column name.</param>
internal sealed record InsertRowsRequest(string Target, JsonObject[] Rows);

/// <summary>The result for a row. No row after an error is inserted.</summary>
/// <param name="Status">ok or error.</param>
/// <param name="Seq">The index of the row.</param>
/// <param name="ErrorCode">The code of an error.</param>
/// <param name="Message">The cause of an error.</param>
internal sealed record InsertAcknowledgement(string Status, long Seq, [property: JsonPropertyName("error_code")] int? ErrorCode, string? Message);

/// <summary>A pull query that one server sends to another.</summary>
internal sealed record PartitionRequest(KsqlRequest Query, int[] Partitions);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(KsqlRequest))]
[JsonSerializable(typeof(QueryStreamRequest))]
[JsonSerializable(typeof(CloseQueryRequest))]
[JsonSerializable(typeof(TerminateRequest))]
[JsonSerializable(typeof(InsertsHeader))]
[JsonSerializable(typeof(InsertRowsRequest))]
[JsonSerializable(typeof(PartitionRequest))]
internal sealed partial class SqlJson : JsonSerializerContext;

/// <summary>Reads the requests of the SQL API.</summary>
internal static class SqlRequests
{
    public static async Task<T> ReadAsync<T>(HttpContext context) => Parse<T>((await JsonBody.ReadAllAsync(context)).Span);

    public static T Parse<T>(ReadOnlySpan<byte> json)
    {
        try
        {
            return (T?)JsonSerializer.Deserialize(json.StartsWith("\ufeff"u8) ? json["\ufeff"u8.Length..] : json, typeof(T), SqlJson.Default)
                ?? throw new JsonException("It is null.");
        }
        catch (JsonException error)
        {
            throw new SqlServiceException(SqlErrorCodes.BadRequest, $"The request body is not the expected JSON object: {error.Message}");
        }
    }

    public static SqlCaller CallerOf(HttpContext context) =>
        new(context.RequestServices.GetRequiredService<ClusterGateway>().Admin, LoggedInAs.NameOf(context))
        {
            Principal = LoggedInAs.PrincipalOf(context),
        };

    public static async Task<(SqlEngine Engine, SqlSession Session)> OpenAsync(HttpContext context, KsqlRequest request)
    {
        var engine = await context.RequestServices.GetRequiredService<SqlEngineHost>().GetAsync(context.RequestAborted);
        if (request.CommandSequenceNumber is { } sequence)
            await engine.Commands.WaitForSequenceAsync(sequence, context.RequestAborted);
        var variables = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in TextOf(request.SessionVariables))
            variables[name] = value;
        return (engine, new(CallerOf(context), engine.Services.Options.Settings.With(TextOf(request.StreamsProperties)), variables)
        {
            RemoteStatuses = context.RequestServices.GetRequiredService<PeerStatuses>().For(context),
        });
    }

    private static IEnumerable<KeyValuePair<string, string>> TextOf(Dictionary<string, JsonElement>? values) => (values ?? [])
        .Where(static value => value.Value.ValueKind != JsonValueKind.Null)
        .Select(static value =>
            KeyValuePair.Create(value.Key, value.Value.ValueKind == JsonValueKind.String ? value.Value.GetString()! : value.Value.GetRawText()));
}
