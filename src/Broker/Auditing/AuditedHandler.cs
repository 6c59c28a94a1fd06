using Platform.Broker.Network;

namespace Platform.Broker.Auditing;

/// <summary>Records the changes of a request with their outcomes, before the client gets the response.</summary>
internal sealed class AuditedHandler<TRequest, TResponse>(
    IApiHandler<TRequest, TResponse> next, AuditRule<TRequest, TResponse> rule, NodeAuditLog log)
    : IApiHandler<TRequest, TResponse>
    where TRequest : IRequest<TResponse>, new()
    where TResponse : class, IResponse, new()
{
    // The changes are listed first, because guards remove denied items and a deleted topic's id loses its name.
    public ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) =>
        rule.Changes(request, context) is { } changes
            ? RecordAsync(request, context, [.. changes.Take(NodeAuditLog.MaxItemsPerRequest + 1)])
            : next.HandleAsync(request, context);

    public TResponse? Fail(TRequest request, ErrorCode error, string message) => next.Fail(request, error, message);

    private async ValueTask<TResponse?> RecordAsync(
        TRequest request, RequestContext context, List<AuditedChange> changes)
    {
        TResponse? response;
        try
        {
            response = await next.HandleAsync(request, context);
        }
        catch (Exception error)
        {
            var code = (error as KafkaException)?.Code ?? ErrorCode.UnknownServerError;
            log.Record(context, changes, [new(ChangeOutcome.Whole, code)]);
            throw;
        }
        log.Record(context, changes, response is null ? [] : rule.Outcomes(response));
        if (response is not null)
            rule.OnResponse?.Invoke(response, context.Connection);
        return response;
    }
}
