using System.Runtime.ExceptionServices;
using Platform.Storage;

namespace Platform.Broker.Network;

/// <summary>One row of <see cref="ApiHandlerTable"/>: an API, the versions that are served, and its handler.</summary>
internal abstract class ApiEntry(ApiKeyInfo info, short lowest, short highest)
{
    /// <summary>The schema's view of the API.</summary>
    public ApiKeyInfo Info { get; } = info;

    /// <summary>The oldest version that is advertised.</summary>
    public short LowestVersion { get; } = lowest;

    /// <summary>The newest version that is advertised.</summary>
    public short HighestVersion { get; } = highest;

    /// <summary>Decodes the body and runs the handler.</summary>
    public abstract HandlerCall Invoke(ref ProtocolReader reader, RequestContext context);

    /// <summary>The response of a call whose pending task has completed.</summary>
    public abstract IResponse? ResponseOf(HandlerCall call, RequestContext context);
}

/// <summary>A handler's response, or its pending task. The task is untyped, because generic async methods are slow for reference types.</summary>
internal readonly record struct HandlerCall(IRequest Request, IResponse? Response, Task? Pending = null);

/// <inheritdoc/>
internal sealed class ApiEntry<TRequest, TResponse>(
    IApiHandler<TRequest, TResponse> handler, ApiKeyInfo info, short lowest, short highest, Action<RequestContext, Exception> onError)
    : ApiEntry(info, lowest, highest)
    where TRequest : IRequest<TResponse>, new()
    where TResponse : class, IResponse, new()
{
    /// <inheritdoc/>
    public override HandlerCall Invoke(ref ProtocolReader reader, RequestContext context)
    {
        var request = new TRequest();
        request.Read(ref reader, context.ApiVersion);
        try
        {
            var pending = handler.HandleAsync(request, context);
            return pending.IsCompletedSuccessfully ? new(request, pending.Result) : new(request, Response: null, pending.AsTask());
        }
        catch (Exception error) when (error is not (ProtocolException or DisconnectException))
        {
            return new(request, Fail(request, context, error));
        }
    }

    /// <inheritdoc/>
    public override IResponse? ResponseOf(HandlerCall call, RequestContext context)
    {
        try
        {
            return ((Task<TResponse?>)call.Pending!).GetAwaiter().GetResult();
        }
        catch (Exception error) when (error is not DisconnectException)
        {
            return Fail((TRequest)call.Request, context, error);
        }
    }

    // The client gets an answer in the usual place. A handler that throws is our mistake, and the log gets the stack, unless the client
    // shall only ask again, perhaps another node: so ends what a node is asked while it stops.
    private TResponse Fail(TRequest request, RequestContext context, Exception error)
    {
        if (context.Connection.IsForwarded && error is Client.KafkaException { Code: ErrorCode.NotController })
            ExceptionDispatchInfo.Throw(error);
        if (error is not Client.KafkaException { IsRetriable: true } and not Client.KafkaException { Code: ErrorCode.BrokerNotAvailable })
            onError(context, error);
        var code = error switch
        {
            Client.KafkaException known => known.Code,
            KafkaStorageException => ErrorCode.KafkaStorageError,
            _ => ErrorCode.UnknownServerError,
        };
        return handler.Fail(request, code, error.Message)
            ?? throw new UnansweredRequestException($"{context.ApiKey} failed, and its response has no error field", error);
    }
}

/// <summary>A request that cannot be answered, so that its connection must close.</summary>
internal class UnansweredRequestException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>A handler closes the connection on purpose, so that the client asks another broker.</summary>
internal sealed class DisconnectException(string message) : UnansweredRequestException(message);
