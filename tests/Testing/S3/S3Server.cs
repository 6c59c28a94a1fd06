using System.Net.Http.Headers;

namespace Platform.Testing.S3;

/// <summary>OpenStack Swift with its S3 API, a real service that checks signatures, digests and parts: one process on
/// loopback with its disks in a temporary folder, from Debian's python3-swift.</summary>
public sealed class S3Server : IAsyncDisposable
{
    private const string Account = "platform:tester";

    private readonly HttpClient _http = new();
    private readonly string _root;
    private TestProcess? _process;
    private int _port;

    private S3Server(string root) => _root = root;

    /// <summary>Id of the access key.</summary>
    public string AccessKeyId => Account;

    /// <summary>Secret of the access key.</summary>
    public string Secret => "a-secret-of-the-tests";

    /// <summary>Where it serves.</summary>
    public Uri Endpoint => new($"http://127.0.0.1:{_port}");

    /// <summary>Port on loopback.</summary>
    public int Port => _port;

    /// <summary>Starts a service with empty disks.</summary>
    public static async Task<S3Server> StartAsync()
    {
        var server = new S3Server(Directory.CreateTempSubdirectory("s3-").FullName) { _port = Ports.Free() };
        await server.StartAgainAsync();
        return server;
    }

    /// <summary>Starts the service on the port and the disks that it had.</summary>
    public async Task StartAgainAsync()
    {
        var script = Repository.PathOf("tests/Testing/S3/swift_s3.py");
        _process = new TestCommand(Tools.Python, "-u", script, _root, Secret, $"{_port}").Start();
        await _process.UntilAsync(() => _process.Output.Lines.Length > 0);
    }

    /// <summary>Ends it at once, in the middle of whatever it does.</summary>
    public Task KillAsync() => _process!.KillAsync();

    /// <summary>Makes a bucket, by Swift's own interface.</summary>
    public Task CreateBucketAsync(string bucket) => SendAsync(HttpMethod.Put, bucket);

    /// <summary>Keys of a bucket, by Swift's own interface: what others see.</summary>
    public async Task<string[]> KeysAsync(string bucket) =>
        (await SendAsync(HttpMethod.Get, bucket)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The bytes of an object, by Swift's own interface.</summary>
    public async Task<byte[]> ReadAsync(string bucket, string key)
    {
        using var request = await RequestAsync(HttpMethod.Get, $"{bucket}/{key}");
        using var response = await _http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
    }

    /// <summary>Replaces an object, as a careless colleague does.</summary>
    public async Task WriteAsync(string bucket, string key, byte[] content)
    {
        using var request = await RequestAsync(HttpMethod.Put, $"{bucket}/{key}");
        request.Content = new ByteArrayContent(content);
        using var response = await _http.SendAsync(request);
        response.EnsureSuccessStatusCode();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _http.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    private async Task<string> SendAsync(HttpMethod method, string path)
    {
        using var request = await RequestAsync(method, path);
        using var response = await _http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    private async Task<HttpRequestMessage> RequestAsync(HttpMethod method, string path)
    {
        using var login = new HttpRequestMessage(HttpMethod.Get, new Uri(Endpoint, "/auth/v1.0"));
        login.Headers.Add("X-Auth-User", Account);
        login.Headers.Add("X-Auth-Key", Secret);
        using var answer = await _http.SendAsync(login);
        answer.EnsureSuccessStatusCode();
        var request = new HttpRequestMessage(method, $"{answer.Headers.GetValues("X-Storage-Url").Single()}/{path}");
        request.Headers.Add("X-Auth-Token", answer.Headers.GetValues("X-Auth-Token").Single());
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("text/plain"));
        return request;
    }
}
