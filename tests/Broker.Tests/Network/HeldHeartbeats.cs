using Platform.Broker.Network;

namespace Platform.Broker.Tests.Network;

/// <summary>Answers at once, except for the member "held", who waits for <see cref="Release"/>.</summary>
internal sealed class HeldHeartbeats : IApiHandler<HeartbeatRequest, HeartbeatResponse>
{
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _seen = new(0);

    public ConnectionContext? LastConnection { get; private set; }

    public void Release() => _held.SetResult();

    public async Task Seen(int count)
    {
        for (var i = 0; i < count; i++)
            await _seen.WaitAsync();
    }

    public async ValueTask<HeartbeatResponse?> HandleAsync(HeartbeatRequest request, RequestContext context)
    {
        LastConnection = context.Connection;
        _seen.Release();
        if (request.MemberId == "throw")
            throw new InvalidOperationException("as asked");
        if (request.MemberId == "elsewhere")
            throw new KafkaException(ErrorCode.NotController);
        if (request.MemberId == "stopping")
            throw new KafkaException(ErrorCode.BrokerNotAvailable);
        if (request.MemberId is "held" or "unanswerable")
            await _held.Task;
        if (request.MemberId == "unanswerable")
            throw new InvalidOperationException("as asked");
        return new HeartbeatResponse();
    }

    public HeartbeatResponse? Fail(HeartbeatRequest request, ErrorCode error, string message) =>
        request.MemberId == "unanswerable" ? null : new() { ErrorCode = error };
}
