using System.Net;
using Platform.Client.Network;

namespace Platform.Api.Queues;

/// <summary>A client of the REST proxy's queue API, for the CLI, the dashboard and the demo.</summary>
/// <remarks>Each method throws <see cref="QueueRequestException"/> if the request fails.</remarks>
internal sealed class QueueClient(ServiceConnection proxy)
{
    /// <summary>The prefix of the client properties.</summary>
    public const string Prefix = "rest.proxy.";
    public const string UrlProperty = Prefix + "url";
    public const string UserInfoProperty = Prefix + "basic.auth.user.info";
    public const string DefaultUrl = "http://localhost:8082";

    public static readonly HttpService Service = new(
        "the REST proxy", Prefix, DefaultUrl, (message, cause) => new QueueRequestException(message, cause));

    private readonly QueueHttp _http = new(proxy);

    public async Task<IReadOnlyList<QueueDescription>> ListAsync(CancellationToken cancellation)
    {
        try
        {
            var list = await _http.SendAsync<QueueList>(HttpMethod.Get, "v3/queues", null, cancellation);
            return list.Data ?? throw _http.NotAProxy();
        }
        catch (QueueRequestException error) when (error.Status == HttpStatusCode.NotFound)
        {
            throw _http.NotAProxy();
        }
    }

    public async Task<QueueDescription> DescribeAsync(string queue, CancellationToken cancellation)
    {
        var description = await _http.SendAsync<QueueDescription>(HttpMethod.Get, PathOf(queue), null, cancellation);
        return description.Status is null ? throw _http.NotAProxy() : description;
    }

    public async Task<bool> ExistsAsync(string queue, CancellationToken cancellation)
    {
        try
        {
            await DescribeAsync(queue, cancellation);
            return true;
        }
        catch (QueueRequestException error) when (error.Status == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    /// <summary>Creates a queue, or replaces its whole configuration.</summary>
    public Task<QueueDescription> PutAsync(string queue, PutQueueRequest request, CancellationToken cancellation) =>
        _http.SendAsync<QueueDescription>(HttpMethod.Put, PathOf(queue), request, cancellation);

    public Task DeleteAsync(string queue, CancellationToken cancellation) =>
        _http.SendAsync(HttpMethod.Delete, PathOf(queue), null, cancellation);

    public Task<WebhookDescription> PutWebhookAsync(
        string queue, PutWebhookRequest request, CancellationToken cancellation) =>
        _http.SendAsync<WebhookDescription>(HttpMethod.Put, $"{PathOf(queue)}/webhook", request, cancellation);

    public Task<WebhookTestResult> TestWebhookAsync(string queue, CancellationToken cancellation) =>
        _http.SendAsync<WebhookTestResult>(HttpMethod.Post, $"{PathOf(queue)}/webhook:test", null, cancellation);

    public Task DeleteWebhookAsync(string queue, CancellationToken cancellation) =>
        _http.SendAsync(HttpMethod.Delete, $"{PathOf(queue)}/webhook", null, cancellation);

    public async Task<IReadOnlyList<ReceivedMessage>> ReceiveAsync(
        string queue, ReceiveRequest request, CancellationToken cancellation) =>
        (await PostAsync<ReceivedMessages>(queue, "messages:receive", request, cancellation)).Data;

    public Task<ReceiptResults> AcknowledgeAsync(
        string queue, AcknowledgeRequest request, CancellationToken cancellation) =>
        PostAsync<ReceiptResults>(queue, "messages:acknowledge", request, cancellation);

    public Task<ReceiptResults> RetryAsync(string queue, RetryRequest request, CancellationToken cancellation) =>
        PostAsync<ReceiptResults>(queue, "messages:retry", request, cancellation);

    public Task<ReceiptResults> RejectAsync(string queue, RejectRequest request, CancellationToken cancellation) =>
        PostAsync<ReceiptResults>(queue, "messages:reject", request, cancellation);

    /// <summary>Requests pages until it has <paramref name="maxRecords"/> dead letters or the last page.</summary>
    public async Task<DeadLetterList> ListDeadLettersAsync(
        string queue, long fromOffset, int maxRecords, CancellationToken cancellation)
    {
        const int MaxPageRecords = 100;
        var deadLetters = new List<DeadLetter>();
        long? next = fromOffset;
        while (next is not null && deadLetters.Count < maxRecords)
        {
            var count = Math.Min(MaxPageRecords, maxRecords - deadLetters.Count);
            var path = $"{PathOf(queue)}/dead-letters?from_offset={next}&max_records={count}";
            var page = await _http.SendAsync<DeadLetterList>(HttpMethod.Get, path, null, cancellation);
            deadLetters.AddRange(page.Data ?? throw _http.NotAProxy());
            next = page.NextOffset;
        }
        return new DeadLetterList(deadLetters, next);
    }

    /// <summary>Repeats the request until the redrive or its preview is complete, and returns the totals.</summary>
    public async Task<RedriveResponse> RedriveAsync(
        string queue, RedriveRequest request, CancellationToken cancellation)
    {
        var count = 0;
        var skipped = 0;
        while (true)
        {
            var step = await PostAsync<RedriveResponse>(queue, "dead-letters:redrive", request, cancellation);
            count += step.Count;
            skipped += step.Skipped;
            if (step.NextOffset is null)
                return new RedriveResponse(count, skipped, step.EndOffset);
            // The fixed end excludes messages that fail again during the redrive.
            request = request with { FromOffset = step.NextOffset, EndOffset = step.EndOffset };
        }
    }

    private static string PathOf(string queue)
    {
        // These names would select another route.
        if (queue is "" or "." or "..")
            throw new QueueRequestException($"'{queue}' is not a valid queue name");
        return $"v3/queues/{Uri.EscapeDataString(queue)}";
    }

    private Task<T> PostAsync<T>(string queue, string action, object request, CancellationToken cancellation)
        where T : class =>
        _http.SendAsync<T>(HttpMethod.Post, $"{PathOf(queue)}/{action}", request, cancellation);
}
