using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Sql.Engine;
using Platform.Sql.Formats;

namespace Platform.Sql.Server;

/// <summary>
/// Pull queries between servers. The request carries the caller's credentials. The response has a line with the partitions that the server has,
/// a line in base64 for each row, and a last line that proves it complete.
/// </summary>
internal sealed class PeerPulls(ListenerTls tls) : IDisposable
{
    public const string Path = "/query-partitions";

    private const string LastLine = ".";

    private readonly HttpClient _http = ForwardedRequest.NewClient(TimeSpan.FromSeconds(5), tls.ForPeers());

    public static async Task ServeAsync(HttpContext context)
    {
        var request = await SqlRequests.ReadAsync<PartitionRequest>(context);
        var (engine, session) = await SqlRequests.OpenAsync(context, request.Query);
        var found = await new SelectRunner(engine, session).ReadLocalAsync(request.Query.Ksql, request.Partitions, context.RequestAborted);
        context.Response.ContentType = "text/plain";
        await using var body = new StreamWriter(context.Response.Body) { NewLine = "\n" };
        await body.WriteLineAsync(string.Join(',', found.Partitions));
        await body.FlushAsync(context.RequestAborted);
        await foreach (var row in found.Rows.WithCancellation(context.RequestAborted))
            await body.WriteLineAsync(Convert.ToBase64String(BinaryRows.Instance.Write(row)).AsMemory(), context.RequestAborted);
        await body.WriteLineAsync(LastLine);
    }

    public RemotePull For(HttpContext context, KsqlRequest query) => async (url, partitions, cancellation) =>
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url + Path)
        {
            Content = JsonContent.Create(new PartitionRequest(query, [.. partitions]), SqlJson.Default.PartitionRequest),
        };
        if (context.Features.Get<LoggedInAs>() is { } caller)
            ForwardedRequest.AddLogin(request, caller.Header);
        try
        {
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            context.Response.RegisterForDispose(response);
            var lines = new StreamReader(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(cancellation));
            var served = (await lines.ReadLineAsync(cancellation) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);
            return new([.. served.Select(static partition => int.Parse(partition, CultureInfo.InvariantCulture))], ReadRowsAsync(url, lines, cancellation));
        }
        catch (HttpRequestException error) when (error.InnerException is System.Security.Authentication.AuthenticationException)
        {
            // Unlike a server that is down, this does not pass by waiting.
            throw new SqlServiceException(SqlErrorCodes.ServerError, $"The TLS handshake with the server {url} failed. "
                + "Each server's certificate must name its advertised.host, and ssl.truststore.location must have the CA of all servers.");
        }
        catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    };

    public void Dispose() => _http.Dispose();

    private static async IAsyncEnumerable<Value[]> ReadRowsAsync(string url, StreamReader lines, [EnumeratorCancellation] CancellationToken cancellation)
    {
        while (await ReadLineAsync(url, lines, cancellation) is not LastLine and var line)
            yield return BinaryRows.Instance.Read(Convert.FromBase64String(line));
    }

    private static async Task<string> ReadLineAsync(string url, StreamReader lines, CancellationToken cancellation)
    {
        try
        {
            return await lines.ReadLineAsync(cancellation) ?? throw new EndOfStreamException();
        }
        catch (IOException)
        {
            throw new SqlServiceException(SqlErrorCodes.Unavailable, $"The server {url} stopped during the query, so the result is incomplete. Retry.");
        }
    }
}
