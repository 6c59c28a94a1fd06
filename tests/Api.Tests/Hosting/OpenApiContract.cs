using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Json.Schema;
using Platform.Api.Http;

namespace Platform.Api.Tests.Hosting;

/// <summary>A response of the API. The operation id is null if no documented endpoint was selected.</summary>
internal sealed record RecordedResponse(string? OperationId, string Path, int Status, string? MediaType, string Body)
{
    public bool IsAborted { get; init; }
}

/// <summary>Validates responses against an OpenAPI 3.1 document.</summary>
internal sealed class OpenApiContract
{
    private const int MaxDepth = 1_000;

    private static readonly Lazy<Task<OpenApiContract>> Downloaded = new(DownloadAsync);

    private static readonly string[] DocumentPaths = ["/openapi/", "/swagger"];

    private readonly Dictionary<string, JsonNode> _responses;
    private readonly ConcurrentDictionary<(string Schema, bool IsClosed), JsonSchema> _schemas = new();
    private readonly JsonObject _components;
    private readonly Lock _lock = new();

    // Tests read the same 20,000 records many times, and each validation takes half a millisecond.
    private readonly HashSet<(JsonSchema Schema, string Body)> _valid = [];

    // With new options, the library would analyze the schema again.
    private readonly EvaluationOptions _flagOptions = Options(OutputFormat.Flag);

    public OpenApiContract(string text)
    {
        var document = JsonNode.Parse(text.Replace(OpenApiJson.SchemaPrefix, "#/$defs/", StringComparison.Ordinal))!;
        _components = document["components"]!["schemas"]!.AsObject();
        _responses = document["paths"]!.AsObject().SelectMany(path => path.Value!.AsObject())
            .ToDictionary(operation => (string)operation.Value!["operationId"]!, operation => operation.Value!["responses"]!);
    }

    /// <summary>The contract of <c>/openapi/v1.json</c>.</summary>
    public static Task<OpenApiContract> Served => Downloaded.Value;

    /// <summary>Whether a successful response may have members that the document does not declare.</summary>
    public bool AllowsUndeclaredMembers { get; init; }

    /// <summary>Returns the ways in which the response differs from the document.</summary>
    public IReadOnlyList<string> Check(RecordedResponse response)
    {
        // JsonNode is not thread-safe, even for reading.
        lock (_lock)
            return [.. Violations(response).Select(problem => $"{response.OperationId ?? response.Path} {response.Status} {response.MediaType}: {problem}")];
    }

    private static async Task<OpenApiContract> DownloadAsync()
    {
        var api = new UncheckedApi();
        await api.InitializeAsync();
        try
        {
            return new OpenApiContract(await api.Rest.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative)));
        }
        finally
        {
            await api.DisposeAsync();
        }
    }

    private IEnumerable<string> Violations(RecordedResponse response)
    {
        if (response.OperationId is null)
        {
            if (response.Status >= 400)
                return Validate(Component(nameof(ErrorResponse)), response.Body, isClosed: false);
            return DocumentPaths.Any(path => response.Path.Contains(path, StringComparison.Ordinal)) ? [] : ["the operation is not documented"];
        }
        var responses = _responses[response.OperationId];
        var described = response.MediaType == ProblemDetails.MediaType ? null : responses[$"{response.Status}"];
        if (described is null && response.Status < 400)
            return ["the status is not documented"];
        if ((described ?? responses["default"]!)["content"] is not { } content)
            return response.Body.Length == 0 ? [] : ["the body is not documented"];
        if (response.OperationId is "consumeRecords" or "consumePartitionRecords" && response.MediaType is "text/event-stream" or "application/x-ndjson")
            return StreamedRecords(response).SelectMany(record => Validate(ComponentOfLine(record), record, isClosed: true));
        if (response.MediaType is null || content[response.MediaType]?["schema"] is not { } schema)
            return response is { IsAborted: true, Body: "" } ? [] : ["the media type is not documented"];
        if ((string?)schema["format"] == "binary" || !response.MediaType.EndsWith("json", StringComparison.Ordinal) || response.OperationId == "exportSchemas")
            return [];
        // produceRecord returns one line for each record of the request.
        string[] values = response.OperationId == "produceRecord" ? response.Body.Split("\r\n", StringSplitOptions.RemoveEmptyEntries) : [response.Body];
        return values.SelectMany(value => Validate(schema.ToJsonString(), value, isClosed: response.Status < 400 && !AllowsUndeclaredMembers));
    }

    // The last line is incomplete or empty.
    private static IEnumerable<string> StreamedRecords(RecordedResponse response) => response.Body.Split('\n').SkipLast(1)
        .Select(line => line.StartsWith("data: ", StringComparison.Ordinal) ? line["data: ".Length..] : line).Where(line => line.StartsWith('{'));

    private static string ComponentOfLine(string line) =>
        Component(line.StartsWith("{\"error_code\"", StringComparison.Ordinal) ? nameof(ErrorResponse) : "KafkaRecord");

    private static string Component(string name) => $$"""{"$ref":"#/$defs/{{name}}"}""";

    private IEnumerable<string> Validate(string schemaText, string body, bool isClosed)
    {
        var schema = _schemas.GetOrAdd((schemaText, isClosed), key => Compile(key.Schema, key.IsClosed));
        if (_valid.Contains((schema, body)))
            return [];
        var value = JsonElement.Parse(body, new JsonDocumentOptions { MaxDepth = MaxDepth });
        if (schema.Evaluate(value, _flagOptions).IsValid)
        {
            _valid.Add((schema, body));
            return [];
        }
        var errors = schema.Evaluate(value, Options(OutputFormat.List)).Details!
            .Where(detail => detail.Errors is { Count: > 0 })
            .Where(detail => !detail.EvaluationPath.ToString().EndsWith("/oneOf/0", StringComparison.Ordinal))
            .Select(detail => $"{detail.InstanceLocation} {string.Join(", ", detail.Errors!.Values)}");
        return [string.Join("; ", errors.Take(5))];
    }

    private static EvaluationOptions Options(OutputFormat format) => new() { OutputFormat = format, RequireFormatValidation = true };

    // The document leaves objects open so that clients survive new members. Closing them here finds members that are not documented.
    private JsonSchema Compile(string schemaText, bool isClosed)
    {
        var schema = JsonNode.Parse(schemaText)!.AsObject();
        var definitions = new JsonObject();
        var pending = new Queue<JsonNode>([schema.DeepClone()]);
        while (pending.TryDequeue(out var next))
        {
            foreach (var reference in Api.Hosting.OpenApiSchemas.ObjectsIn(next).Select(part => (string?)part["$ref"]).OfType<string>())
            {
                var name = reference["#/$defs/".Length..];
                if (definitions.TryAdd(name, _components[name]!.DeepClone()))
                    pending.Enqueue(_components[name]!);
                if (isClosed && definitions[name]!["properties"] is not null)
                    definitions[name]!["additionalProperties"] = false;
            }
        }
        schema["$defs"] = definitions;
        var options = new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() };
        return JsonSchema.FromText(schema.ToJsonString(), options);
    }

    private sealed class UncheckedApi : ApiFixture
    {
        protected override bool ChecksResponses => false;
    }
}
