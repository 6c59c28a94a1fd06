using System.Net.Http.Json;
using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Sql.Engine;

namespace Platform.Sql.Server;

/// <summary>Exchanges the states and counters of persistent queries between servers. The request carries the caller's credentials.</summary>
internal sealed class PeerStatuses(ListenerTls tls) : IDisposable
{
    public const string Path = "/query-statuses";

    private readonly Lazy<HttpClient> _http = new(() => ForwardedRequest.NewClient(TimeSpan.FromSeconds(3), tls.ForPeers()));

    public static async Task ServeAsync(HttpContext context)
    {
        var engine = await context.RequestServices.GetRequiredService<SqlEngineHost>().GetAsync(context.RequestAborted);
        var statuses = await QueryStatus.ListLocalAsync(engine, SqlRequests.CallerOf(context), context.RequestAborted);
        await context.Response.WriteAsJsonAsync(statuses, JsonSerializerOptions.Web, context.RequestAborted);
    }

    public RemoteStatuses For(HttpContext context) => async (url, cancellation) =>
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, url + Path);
            if (context.Features.Get<LoggedInAs>() is { } caller)
                ForwardedRequest.AddLogin(request, caller.Header);
            using var response = await _http.Value.SendAsync(request, cancellation);
            return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Dictionary<string, QueryStatus>>(cancellation);
        }
        catch (Exception error) when (
            error is HttpRequestException or JsonException or ProblemException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    };

    public void Dispose()
    {
        if (_http.IsValueCreated)
            _http.Value.Dispose();
    }
}
