using System.Text.Json;
using Platform.Connectors.Http;

namespace Platform.Connectors.Search;

/// <summary>The server's result for one action of a bulk request.</summary>
internal readonly record struct BulkItem(int Status, string ErrorType, string Reason)
{
    public override string ToString() => $"{ErrorType}: {Reason}";
}

/// <summary>Sends requests to one node at a time. The worker does the retries.</summary>
internal sealed class SearchClient : IDisposable
{
    private const int TooLarge = 413;

    private readonly (Uri Url, HttpTarget Target)[] _nodes;
    private readonly Config _config;
    private int _current;

    /// <exception cref="ConfigException">A TLS config is invalid.</exception>
    public SearchClient(PluginContext context)
    {
        _config = context.Config;
        var timeout = TimeSpan.FromMilliseconds(_config.Get(SearchKeys.TimeoutMs));
        _nodes = [.. _config.Get(SearchKeys.Urls).Select(url => (url, new HttpTarget(context, url, SearchKeys.TlsPrefix, timeout)))];
        _current = context.TaskId % _nodes.Length;
    }

    public string Origin => _nodes[_current].Target.Origin;

    /// <summary>Creates a missing index, and adds the mapping unless the index or its template has one.</summary>
    public async Task EnsureIndexAsync(string index, ReadOnlyMemory<byte> mapping, CancellationToken cancellation)
    {
        const string Advice = "Create it yourself, or set schema.ignore=true.";
        var path = Uri.EscapeDataString(index);
        if (!(await SendAsync(HttpMethod.Head, path, null, cancellation)).IsSuccess)
        {
            var created = await SendAsync(HttpMethod.Put, path, null, cancellation);
            var error = created.IsSuccess ? "" : Parse(created, root => ItemOf(root).ErrorType);
            // The bulk response reports an invalid name for each record.
            if (error == "invalid_index_name_exception")
                return;
            // Another task may have been faster.
            if (error is not ("" or "resource_already_exists_exception"))
                throw new ConnectException($"{Origin} did not create the index '{index}': {created}. {Advice}");
        }
        path += "/_mapping";
        if (Parse(await SendAsync(HttpMethod.Get, path, null, cancellation), HasMapping))
            return;
        var added = await SendAsync(HttpMethod.Put, path, ContentOf(mapping, "application/json"), cancellation);
        if (!added.IsSuccess && !Parse(await SendAsync(HttpMethod.Get, path, null, cancellation), HasMapping))
            throw new ConnectException($"{Origin} rejected the mapping of the index '{index}': {added}. {Advice}");
    }

    /// <summary>Returns a result for each action, or null if the request is too large.</summary>
    public async Task<BulkItem[]?> BulkAsync(ReadOnlyMemory<byte> actions, int count, CancellationToken cancellation)
    {
        const string Path = "_bulk?filter_path=items.*.status,items.*.error";
        var result = await SendAsync(HttpMethod.Post, Path, ContentOf(actions, "application/x-ndjson"), cancellation);
        if (result.Status == TooLarge)
            return null;
        var items = result.IsSuccess ? Parse(result, ItemsOf) : null;
        return items?.Length == count ? items : throw Unexpected(result);
    }

    public void Dispose()
    {
        foreach (var (_, target) in _nodes)
            target.Dispose();
    }

    private static ReadOnlyMemoryContent ContentOf(ReadOnlyMemory<byte> body, string type) => new(body) { Headers = { ContentType = new(type) } };

    private static bool HasMapping(JsonElement indexes) =>
        indexes.EnumerateObject().Any(index => index.Value.GetProperty("mappings").GetPropertyCount() > 0);

    private static BulkItem[] ItemsOf(JsonElement response) =>
        [.. response.GetProperty("items").EnumerateArray().Select(item => ItemOf(item.EnumerateObject().First().Value))];

    private static BulkItem ItemOf(JsonElement item)
    {
        var status = item.GetProperty("status").GetInt32();
        if (!item.TryGetProperty("error", out var error))
            return new(status, "", "");
        var reason = error.TryGetProperty("reason", out var text) ? $"{text}" : "";
        if (error.TryGetProperty("caused_by", out var cause) && cause.TryGetProperty("reason", out var detail))
            reason += $" ({detail})";
        return new(status, $"{error.GetProperty("type")}", reason);
    }

    private T Parse<T>(HttpResult result, Func<JsonElement, T> read)
    {
        try
        {
            using var json = JsonDocument.Parse(result.Body);
            return read(json.RootElement);
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw Unexpected(result);
        }
    }

    private ConnectException Unexpected(HttpResult result) =>
        new($"{Origin} responded with {result}. Check that {SearchKeys.Urls.Name} is the HTTP port of Elasticsearch or OpenSearch.");

    private async Task<HttpResult> SendAsync(HttpMethod method, string path, HttpContent? content, CancellationToken cancellation)
    {
        var (url, target) = _nodes[_current];
        using var request = new HttpRequestMessage(method, $"{target.Origin}{url.AbsolutePath.TrimEnd('/')}/{path}") { Content = content };
        request.Headers.Authorization = HttpTarget.Basic(_config.Get(SearchKeys.User), _config.Get(SearchKeys.Password), url);
        try
        {
            var result = await target.SendAsync(request, cancellation);
            if (result.Status is 401 or 403)
                throw new ConnectException($"{Origin} responded with {result}. Check {SearchKeys.User.Name}, its password and its privileges.");
            return result.Status is 408 or 429 or >= 500 ? throw new RetriableException($"{Origin} responded with {result}.") : result;
        }
        catch (RetriableException)
        {
            _current = (_current + 1) % _nodes.Length;
            throw;
        }
    }
}
