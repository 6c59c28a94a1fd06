using System.Net;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Connect.Workers;

namespace Platform.Connect.Server;

/// <summary>Limits the time of a request, adds the configured headers, and gives errors Connect's form, in which the code is the HTTP status.</summary>
internal sealed class ConnectMiddleware(RequestDelegate next, Config rest, TimeProvider time)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(90);

    private readonly IReadOnlyList<ResponseHeader> _headers = rest.Get(RestKeys.ResponseHeaders);
    private readonly IReadOnlyList<string> _crossOriginMethods = rest.Get(RestKeys.AllowedMethods);

    public static ProblemException UnsupportedMediaType => new(StatusCodes.Status415UnsupportedMediaType, "HTTP 415 Unsupported Media Type");

    public async Task InvokeAsync(HttpContext context)
    {
        foreach (var header in _headers)
            header.AddTo(context.Response.Headers, time.GetUtcNow());
        RequireAllowedMethod(context.Request);

        var aborted = context.RequestAborted;
        using var timeout = new CancellationTokenSource(RequestTimeout, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(aborted, timeout.Token);
        context.RequestAborted = limit.Token;
        try
        {
            await next(context);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new ProblemException(StatusCodes.Status500InternalServerError,
                "Request timed out. The change may still take effect. Check that the worker can reach its brokers.");
        }
        catch (Exception error) when (Explain(error) is { } problem)
        {
            throw problem;
        }
        finally
        {
            context.RequestAborted = aborted;
        }
        // The router rejects other media types without a body.
        if (context.Response is { StatusCode: StatusCodes.Status415UnsupportedMediaType, HasStarted: false })
            throw UnsupportedMediaType;
    }

    private static ProblemException? Explain(Exception error) => error switch
    {
        RequestException request => new((int)request.Status, request.Message),
        ProblemException { Status: (int)HttpStatusCode.UnprocessableEntity } invalid => new(StatusCodes.Status400BadRequest, invalid.Message),
        ProblemException problem => new(problem.Status, problem.Message),
        ConnectException => new(StatusCodes.Status500InternalServerError, error.Message),
        // The REST proxy answers 404 for a missing topic. Here that would mean a missing connector.
        KafkaException or TimeoutException when KafkaProblems.Explain(error) is { } kafka =>
            new(kafka.Status == StatusCodes.Status404NotFound ? StatusCodes.Status500InternalServerError : kafka.Status, kafka.Message),
        _ => null,
    };

    private void RequireAllowedMethod(HttpRequest request)
    {
        if (_crossOriginMethods.Count == 0 || HttpMethods.IsOptions(request.Method) || request.Headers.Origin is not [{ } origin])
            return;
        if (origin != $"{request.Scheme}://{request.Host}" && !_crossOriginMethods.Contains(request.Method, StringComparer.OrdinalIgnoreCase))
            throw new ProblemException(StatusCodes.Status403Forbidden, $"{RestKeys.AllowedMethods.Name} does not allow {request.Method} from other origins.");
    }
}
