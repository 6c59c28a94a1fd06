using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace Platform.Api.Tests.Hosting;

/// <summary>A call as Swagger UI sends it when nobody changes anything: the example of each parameter and of the body.</summary>
internal sealed partial record DocumentedCall(string Id, HttpMethod Method, Uri Address, string? MediaType, string? Body, string? Accept)
{
    private const string DefaultRegistry = "http://127.0.0.1:8081";

    /// <summary>Calls of a document, one for each media type that the operation takes.</summary>
    public static async Task<IReadOnlyList<DocumentedCall>> ReadAsync(HttpClient server, string name)
    {
        using var document = JsonDocument.Parse(await server.GetStringAsync($"/openapi/{name}.json"));
        var root = document.RootElement;
        var own = new Uri(root.GetProperty("servers")[0].GetProperty("url").GetString()!);
        return
        [
            .. from path in root.GetProperty("paths").EnumerateObject()
               from operation in path.Value.EnumerateObject()
               where operation.Name is "get" or "put" or "post" or "delete" or "patch"
               from body in Bodies(operation.Value)
               select Of(own, path.Name, operation, body),
        ];
    }

    /// <summary>The answer, as soon as it begins: some never end.</summary>
    public async Task<(int Status, string Error)> SendAsync(HttpClient client)
    {
        using var request = new HttpRequestMessage(Method, Address);
        if (Accept is not null)
            request.Headers.Accept.ParseAdd(Accept);
        if (Body is not null)
        {
            request.Content = new StringContent(Body, Encoding.UTF8);
            request.Content.Headers.ContentType = new MediaTypeHeaderValue(MediaType!);
        }
        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return ((int)response.StatusCode, response.IsSuccessStatusCode ? "" : await response.Content.ReadAsStringAsync());
    }

    public override string ToString() => $"{Id} {Method} {Address} {MediaType} {Body}";

    private static DocumentedCall Of(Uri own, string path, JsonProperty operation, (string? MediaType, string? Body) body)
    {
        var parameters = operation.Value.TryGetProperty("parameters", out var given) ? given.EnumerateArray().ToList() : [];
        var filled = Placeholder().Replace(path, hole => Example(parameters.Single(one => one.GetProperty("name").ValueEquals(hole.Groups[1].Value))));
        var query = string.Join('&', parameters.Where(one => one.GetProperty("in").ValueEquals("query") && one.TryGetProperty("example", out _))
            .Select(one => $"{one.GetProperty("name")}={Example(one)}"));
        // Schemas are not copied to whoever has the usual port on this machine.
        return new DocumentedCall(operation.Value.GetProperty("operationId").GetString()!, new HttpMethod(operation.Name.ToUpperInvariant()),
            new Uri(own, query.Length == 0 ? filled : $"{filled}?{query}"), body.MediaType,
            body.Body?.Replace(DefaultRegistry, own.GetLeftPart(UriPartial.Authority), StringComparison.Ordinal), AcceptOf(operation.Value));
    }

    private static IEnumerable<(string? MediaType, string? Body)> Bodies(JsonElement operation) =>
        operation.TryGetProperty("requestBody", out var body)
            ? body.GetProperty("content").EnumerateObject().Select(content => (
                (string?)content.Name, content.Value.TryGetProperty("example", out var example) ? example.ToString() : null))
            : [(null, null)];

    private static string? AcceptOf(JsonElement operation) => operation.GetProperty("responses").EnumerateObject()
        .Where(answer => answer.Name[0] == '2' && answer.Value.TryGetProperty("content", out _))
        .SelectMany(answer => answer.Value.GetProperty("content").EnumerateObject()).Select(content => content.Name).FirstOrDefault();

    private static string Example(JsonElement parameter) =>
        Uri.EscapeDataString(parameter.TryGetProperty("example", out var example) ? example.ToString() : $"no example of {parameter.GetProperty("name")}");

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();
}
