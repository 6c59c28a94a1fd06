namespace Platform.Broker.Network;

/// <summary>Takes connections, by sockets or in the simulator, and has a <see cref="RequestDispatcher"/> answer what comes
/// by them.</summary>
internal interface IRequestServer : IAsyncDisposable
{
    /// <summary>Connections open now.</summary>
    int ConnectionCount { get; }

    /// <summary>Connections that were refused.</summary>
    RefusedConnections Refused { get; }

    /// <summary>The request memory of all its connections.</summary>
    RequestMemoryBudget Memory { get; }

    /// <summary>Soon closes the connections whose oldest request does not complete. Their clients then look for new leaders at once,
    /// instead of after their request timeout. Producers without transactions stay connected.</summary>
    void CloseStuckConnections()
    {
    }

    /// <summary>Completes the requests that wait for a blocked thread, although they no longer need its disk.</summary>
    void ReleaseBlockedRequests()
    {
    }

    /// <summary>Takes a port without accepting yet.</summary>
    BoundListener Bind(ListenerOptions options);

    /// <summary>Starts to accept on a bound listener.</summary>
    void Accept(BoundListener listener);
}

/// <summary>A listener that holds its port but does not accept yet.</summary>
internal record BoundListener(ListenerOptions Options, int Port);
