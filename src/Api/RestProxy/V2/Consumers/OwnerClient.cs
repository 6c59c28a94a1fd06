using Platform.Api.Http;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.Security;

namespace Platform.Api.RestProxy.V2.Consumers;

/// <summary>Outcome of a call that was forwarded to the owner of its instance.</summary>
internal enum ForwardOutcome
{
    /// <summary>The client has the owner's answer.</summary>
    Answered,
    /// <summary>The one who was asked does not own the instance.</summary>
    NotOwner,
    /// <summary>Nobody answered.</summary>
    NoAnswer,
}

/// <summary>Forwards calls to the replica that owns their instance, and streams its answers back.</summary>
internal sealed class OwnerClient(ApiOptions options, ListenerTls tls) : IDisposable
{
    /// <summary>Marks forwarded calls; they are not forwarded again.</summary>
    public const string ForwardHeader = ForwardedRequest.Header;

    /// <summary>How long the owner may take, besides the time that a read waits for records: it may have to wait for the
    /// group.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(20);

    /// <summary>An owner that says nothing for so long is asked whether it is there, and has as long to say so.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);

    private const string LivenessPath = "/health/live";

    private readonly HttpClient _http = ForwardedRequest.NewClient(Timeout.InfiniteTimeSpan, tls.ForPeers());

    /// <summary>Asks the owner, and answers the client with what it says.</summary>
    public async Task<ForwardOutcome> TrySendAsync(InstanceState state, HttpContext context, ReadOnlyMemory<byte> body)
    {
        using var request = ForwardedRequest.Create(state.Owner.Url, context, body);
        using var limit = new CancellationTokenSource(AnswerTimeout + WaitOf(state, context), options.Time);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, limit.Token);
        try
        {
            using var answer = await AnswerAsync(state.Owner, request, ends);
            // The owner has stopped, and another server has its address now.
            if (state.Owner.MarksResponses && !answer.Headers.Contains(ForwardHeader))
                return ForwardOutcome.NoAnswer;
            if (answer.StatusCode == System.Net.HttpStatusCode.MisdirectedRequest)
                return ForwardOutcome.NotOwner;
            await CopyAsync(answer, context);
            return ForwardOutcome.Answered;
        }
        catch (Exception error) when (!context.Response.HasStarted && !context.RequestAborted.IsCancellationRequested
            && error is HttpRequestException or OperationCanceledException)
        {
            return ForwardOutcome.NoAnswer;
        }
    }

    public void Dispose() => _http.Dispose();

    // A process that hangs takes connections and says nothing; reads may be long without anything being wrong.
    private async Task<HttpResponseMessage> AnswerAsync(
        InstanceOwner owner, HttpRequestMessage request, CancellationTokenSource ends)
    {
        var answer = _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ends.Token);
        while (true)
        {
            try
            {
                return await answer.WaitAsync(Silence, options.Time, ends.Token);
            }
            catch (TimeoutException)
            {
                if (!await IsAliveAsync(owner, ends.Token))
                    await ends.CancelAsync();
            }
        }
    }

    private async Task<bool> IsAliveAsync(InstanceOwner owner, CancellationToken cancellation)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(owner.Url + LivenessPath), cancellation)
                .WaitAsync(Silence, options.Time, cancellation);
            return true;
        }
        catch (Exception error) when (error is HttpRequestException or TimeoutException)
        {
            return false;
        }
    }

    private static async Task CopyAsync(HttpResponseMessage answer, HttpContext context)
    {
        var response = context.Response;
        response.StatusCode = (int)answer.StatusCode;
        response.ContentType = answer.Content.Headers.ContentType?.ToString();
        if (answer.StatusCode != System.Net.HttpStatusCode.NoContent)
        {
            response.ContentLength = answer.Content.Headers.ContentLength;
            await answer.Content.CopyToAsync(response.Body, context.RequestAborted);
        }
        // Starts an answer without a body, too: it must not be taken for none.
        await response.StartAsync(context.RequestAborted);
    }

    private TimeSpan WaitOf(InstanceState state, HttpContext context) =>
        TimeSpan.FromMilliseconds(ConsumeEndpoints.TimeoutOf(
            int.TryParse(context.Request.Query["timeout"], CultureInfo.InvariantCulture, out var asked) ? asked : null,
            state.Settings.RequestTimeoutMs, options));
}
