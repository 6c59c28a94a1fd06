using System.Net;
using System.Text.Json.Nodes;
using Platform.Serialization.Codecs;

namespace Platform.Connectors.Tests.Registry;

/// <summary>The part of a schema registry that converters use. It parses each schema as the real registry does.</summary>
internal sealed class FakeRegistry : IDisposable
{
    private readonly HttpListener _listener = new();

    public FakeRegistry()
    {
        _listener.Prefixes.Add(Url + "/");
        _listener.Start();
        _ = ServeAsync();
    }

    public string Url { get; } = $"http://127.0.0.1:{Ports.Free()}";

    /// <summary>The schemas, in the order of their ids, which start at 1.</summary>
    public List<(string Subject, string Type, string Text)> Schemas { get; } = [];

    public HttpStatusCode? Failure { get; set; }

    public string? Authorization { get; private set; }

    public int Register(string subject, string type, string text)
    {
        SchemaCodec.Parse(type, text);
        if (!Schemas.Contains((subject, type, text)))
            Schemas.Add((subject, type, text));
        return Schemas.IndexOf((subject, type, text)) + 1;
    }

    public void Dispose() => _listener.Close();

    private async Task ServeAsync()
    {
        while (true)
        {
            var call = await _listener.GetContextAsync();
            Authorization = call.Request.Headers["Authorization"];
            JsonNode? body;
            try
            {
                body = Failure is null ? Respond(call.Request) : null;
                call.Response.StatusCode = (int)(Failure ?? (body is null ? HttpStatusCode.NotFound : HttpStatusCode.OK));
            }
            catch (Serialization.Schemas.SchemaParseException error)
            {
                body = new JsonObject { ["error_code"] = 42201, ["message"] = error.Message };
                call.Response.StatusCode = (int)HttpStatusCode.UnprocessableEntity;
            }
            body ??= new JsonObject { ["error_code"] = (call.Response.StatusCode * 100) + 3, ["message"] = "failed" };
            call.Response.Close(Encoding.UTF8.GetBytes(body.ToJsonString()), willBlock: false);
        }
    }

    private JsonObject? Respond(HttpListenerRequest request)
    {
        var draft = request.HasEntityBody ? JsonNode.Parse(request.InputStream) : null;
        var id = request.Url!.AbsolutePath.Split('/') switch
        {
            [_, "subjects", var subject, "versions"] => Register(subject, (string?)draft!["schemaType"] ?? "AVRO", (string)draft["schema"]!),
            [_, "subjects", var subject, "versions", _] => Schemas.FindLastIndex(schema => schema.Subject == subject) + 1,
            [_, "schemas", "ids", var number] => int.Parse(number, provider: null),
            _ => 0,
        };
        return id < 1 || id > Schemas.Count ? null : new() { ["id"] = id, ["schemaType"] = Schemas[id - 1].Type, ["schema"] = Schemas[id - 1].Text };
    }
}
