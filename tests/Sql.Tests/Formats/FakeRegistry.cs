using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Platform.Serialization.Registry;

namespace Platform.Sql.Tests.Formats;

/// <summary>The part of a schema registry's HTTP API that SQL uses, on a loopback port. It compares schemas by their text.</summary>
internal sealed class FakeRegistry : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<RegistrySchema> _versions = [];
    private readonly Dictionary<int, SchemaDraft> _byId = [];
    private readonly Lock _lock = new();

    public FakeRegistry()
    {
        _listener.Start();
        Client = new SchemaRegistryClient(new SchemaRegistryOptions($"http://{_listener.LocalEndpoint}") { MaxRetries = 0 });
        _ = AcceptAsync();
    }

    public SchemaRegistryClient Client { get; }

    /// <summary>Whether every request fails with the status 503.</summary>
    public bool IsDown { get; set; }

    /// <summary>Whether a subject that has a version rejects every other schema as incompatible.</summary>
    public bool RejectsChanges { get; set; }

    /// <summary>Adds a version unless the subject has the schema. Without an id, a new schema gets the lowest free one.</summary>
    public int Register(string subject, SchemaDraft schema, int? id = null)
    {
        lock (_lock)
        {
            if (id is null && Find(subject, schema) is { } existing)
                return existing.Id!.Value;
            id ??= _byId.Where(known => AreEqual(known.Value, schema)).Select(known => (int?)known.Key).FirstOrDefault()
                ?? Enumerable.Range(1, _byId.Count + 1).First(free => !_byId.ContainsKey(free));
            _byId[id.Value] = schema;
            _versions.Add(new RegistrySchema(schema.Schema, schema.SchemaType, schema.References, subject, id, VersionsOf(subject).Count + 1));
            return id.Value;
        }
    }

    public RegistrySchema? Latest(string subject)
    {
        lock (_lock)
            return VersionsOf(subject).LastOrDefault();
    }

    public void Dispose()
    {
        Client.Dispose();
        _listener.Dispose();
    }

    private static bool AreEqual(SchemaDraft left, SchemaDraft right) =>
        left.Schema == right.Schema && left.SchemaType == right.SchemaType && left.References.SequenceEqual(right.References);

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static Response Error(int status, string message) => new(status, new { error_code = (status * 100) + 1, message });

    private static Response Found(object? body) => body is null ? Error(404, "Not found") : new Response(200, body);

    private List<RegistrySchema> VersionsOf(string subject) => _versions.FindAll(version => version.Subject == subject);

    private RegistrySchema? Find(string subject, SchemaDraft schema) => VersionsOf(subject).Find(version => AreEqual(_byId[version.Id!.Value], schema));

    private bool Accepts(string subject, SchemaDraft schema) => !RejectsChanges || Latest(subject) is null || Find(subject, schema) is not null;

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
                _ = ServeAsync(await _listener.AcceptTcpClientAsync().ConfigureAwait(false));
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // The registry was disposed.
        }
    }

    private async Task ServeAsync(TcpClient connection)
    {
        using var stream = connection.GetStream();
        // Latin-1 keeps one character for each byte, so that Content-Length counts characters.
        using var reader = new StreamReader(stream, Encoding.Latin1);
        while (await reader.ReadLineAsync().ConfigureAwait(false) is { } request)
        {
            var body = Array.Empty<char>();
            while (await reader.ReadLineAsync().ConfigureAwait(false) is { Length: > 0 } header)
            {
                if (header.Split(':') is ["Content-Length", var length])
                    body = new char[Number(length)];
            }
            if (body.Length > 0)
                await reader.ReadBlockAsync(body).ConfigureAwait(false);
            var response = Handle(request.Split(' '), Encoding.Latin1.GetBytes(body));
            var json = JsonSerializer.Serialize(response.Body, JsonSerializerOptions.Web);
            var message = $"HTTP/1.1 {response.Status} Status\r\nContent-Type: application/json\r\nContent-Length: {json.Length}\r\n\r\n{json}";
            await stream.WriteAsync(Encoding.ASCII.GetBytes(message)).ConfigureAwait(false);
        }
    }

    private Response Handle(string[] request, byte[] body)
    {
        string[] path = [.. request[1].Split('?')[0].Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString)];
        var draft = body.Length == 0 ? null! : JsonSerializer.Deserialize<SchemaDraft>(body, JsonSerializerOptions.Web)!;
        lock (_lock)
        {
            return (request[0], path) switch
            {
                _ when IsDown => Error(503, "Unavailable"),
                ("GET", ["schemas", "ids", var id]) => Found(_byId.GetValueOrDefault(Number(id))),
                ("GET", ["subjects"]) => Found(_versions.Select(version => version.Subject).Distinct().ToList()),
                ("GET", ["subjects", var subject, "versions", "latest"]) => Found(Latest(subject)),
                ("GET", ["subjects", var subject, "versions", var version]) => Found(VersionsOf(subject).ElementAtOrDefault(Number(version) - 1)),
                ("POST", ["subjects", var subject]) => Found(Find(subject, draft)),
                ("POST", ["subjects", var subject, "versions"]) =>
                    Accepts(subject, draft) ? Found(new { id = Register(subject, draft) }) : Error(409, "The schema is incompatible"),
                ("POST", ["compatibility", "subjects", var subject, ..]) => Found(new { is_compatible = Accepts(subject, draft) }),
                ("DELETE", ["subjects", var subject]) => Found(_versions.RemoveAll(version => version.Subject == subject) > 0 ? Array.Empty<int>() : null),
                _ => Found(null),
            };
        }
    }

    private sealed record Response(int Status, object Body);
}
