using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Platform.Broker.Network.Sockets;
using Platform.Broker.Network.Transport;
using Platform.Storage;

namespace Platform.Broker.Network;

/// <summary>Listens, admits connections within the limits and runs each until it ends.</summary>
internal sealed class SocketServer(
    RequestDispatcher dispatcher, ConnectionLimits limits, TimeProvider time, ILogger logger,
    ConnectionRates? rates = null) : IConnectionOwner, IRequestServer
{
    /// <summary>Connections over their quota that are kept open until their time is over.</summary>
    private const int MaxTurnedAway = 1_000;

    /// <summary>Twice the default max wait of a fetch.</summary>
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<KafkaConnection, Task> _connections = new();
    private readonly ConcurrentDictionary<string, int> _perIp = new();
    private readonly AddressLimits _addressLimits = new(limits, logger);
    private readonly List<Task> _acceptLoops = [];
    private readonly List<Socket> _bound = [];
    private readonly ConcurrentDictionary<string, ListenerLimits?> _listenerLimits = new();
    private readonly List<IListenerSecurity> _securities = [];
    private readonly ClosingLog _closing = new(logger, time);
    private readonly CancellationTokenSource _stopping = new();
    private ITimer? _idleSweep;
    private long _nextId;
    private int _turnedAway;

    /// <summary>Connections open now.</summary>
    public int ConnectionCount => _connections.Count;

    /// <inheritdoc/>
    public RefusedConnections Refused { get; } = new();

    /// <inheritdoc/>
    public RequestMemoryBudget Memory { get; } = new(limits.MaxQueuedBytes, MemoryLimit.OfProcess);

    /// <summary>Takes the port of a listener, which matters when 0 was asked for. Until <see cref="Accept"/> clients are refused at once,
    /// so that they go to another node and do not wait for this one.</summary>
    /// <exception cref="KafkaListenerException">The port is taken or the host is none of this machine's.</exception>
    public BoundListener Bind(ListenerOptions options)
    {
        if (options.Security is { } security)
            _securities.Add(security);
        var address = Resolve(options.Host);
        var socket = options.Socket ?? new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (address.Equals(IPAddress.IPv6Any))
                socket.DualMode = true;
            LoopbackPacing.TurnOff(socket, address);
            limits.Sockets.ApplyTo(socket);
            if (!socket.IsBound)
                socket.Bind(new IPEndPoint(address, options.Port));
            AddressReuse.Set(socket, isAllowed: false);
        }
        catch (SocketException error)
        {
            socket.Dispose();
            throw CannotUse(options, error);
        }
        _bound.Add(socket);
        return new BoundSocket(options, ((IPEndPoint)socket.LocalEndPoint!).Port, socket);
    }

    private static KafkaListenerException CannotUse(ListenerOptions options, SocketException error) => new(
        $"listener {options.Name} cannot bind to {options.Host}:{options.Port}: {error.Message}. "
        + "Stop the process that uses the port (ss -ltnp shows it), or choose another port in 'listeners'. Port 0 selects a free port", error);

    /// <summary>Starts to accept on a bound listener.</summary>
    /// <exception cref="KafkaListenerException">Another process took the port since it was bound.</exception>
    public void Accept(BoundListener bound)
    {
        var listener = (BoundSocket)bound;
        try
        {
            AddressReuse.Set(listener.Socket, isAllowed: true);
            listener.Socket.Listen(limits.Sockets.Backlog);
        }
        catch (SocketException error)
        {
            listener.Socket.Dispose();
            throw CannotUse(listener.Options, error);
        }
        logger.Listening(listener.Options.Name, listener.Socket.LocalEndPoint!.ToString()!);
        _listenerLimits[listener.Options.Name] = listener.Options.Limits;
        _acceptLoops.Add(AcceptLoopAsync(listener));
        _idleSweep ??= time.CreateTimer(_ => CloseIdle(), null, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10));
    }

    /// <inheritdoc/>
    public void CloseStuckConnections() => _ = CloseStuckConnectionsAsync();

    /// <inheritdoc/>
    public void ReleaseBlockedRequests()
    {
        TurnQueue.MoveAllToThreadPool();
        foreach (var (connection, _) in _connections)
        {
            if (connection.Context.HasPendingProduce)
                Background.Queue(time, connection.Context.Produces.FailLostPartitions);
        }
    }

    /// <summary>Stops accepting, closes every connection and waits for their loops.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _idleSweep?.Dispose();
        // A start that has failed or was canceled leaves sockets that never listened.
        _bound.ForEach(static socket => socket.Dispose());
        await Task.WhenAll(_acceptLoops);
        var open = _connections.ToArray();
        foreach (var (connection, _) in open)
            connection.Abort();
        await Task.WhenAll(open.Select(c => c.Value));
        _securities.ForEach(static security => security.Dispose());
        _stopping.Dispose();
    }

    private sealed record BoundSocket(ListenerOptions Options, int Port, Socket Socket) : BoundListener(Options, Port);

    private static IPAddress Resolve(string host) => host switch
    {
        "" or "0.0.0.0" or "[::]" or "::" => Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any,
        "localhost" => IPAddress.Loopback,
        _ when IPAddress.TryParse(host.Trim('[', ']'), out var parsed) => parsed,
        _ => ResolveName(host),
    };

    private static IPAddress ResolveName(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host).OrderBy(a => a.AddressFamily).First();
        }
        catch (SocketException error)
        {
            throw new KafkaListenerException($"the host '{host}' in 'listeners' cannot be resolved: {error.Message}", error);
        }
    }

    private async Task AcceptLoopAsync(BoundSocket listener)
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                Admit(await listener.Socket.AcceptAsync(_stopping.Token), listener.Options);
                var pauseMs = Math.Max(rates?.PauseMs() ?? 0, listener.Options.Limits?.RecordAccept() ?? 0);
                if (pauseMs > 0)
                    await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time, _stopping.Token);
            }
            catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException error)
            {
                if (_stopping.IsCancellationRequested)
                    return;
                logger.AcceptFailed(listener.Options.Name, error.Message);
                await Task.Delay(AcceptRetryDelay, time);
            }
        }
    }

    private void Admit(Socket socket, ListenerOptions listener)
    {
        var client = socket.RemoteEndPoint as IPEndPoint;
        var host = client is null ? "unknown" : AddressLimits.TextOf(client.Address);
        var fromIp = _perIp.AddOrUpdate(host, 1, static (_, count) => count + 1);
        if (Refusal(socket, host, fromIp, listener) is var (reason, refusal))
        {
            Refuse(host, listener, reason, refusal);
            socket.Dispose();
            return;
        }
        if (rates?.RefusedForMs(host) is > 0 and var waitMs)
        {
            Refuse(host, listener, RefusalReason.CreationRate, "it exceeds its connection_creation_rate quota");
            _ = CloseLaterAsync(socket, waitMs);
            return;
        }
        socket.NoDelay = true;
        var context = new ConnectionContext
        {
            Id = Interlocked.Increment(ref _nextId),
            ListenerName = listener.Name,
            IsController = listener.IsController,
            ClientHost = host,
            ClientPort = client?.Port ?? 0,
            Time = time,
            Order = new RequestOrder(time),
        };
        var connection = new KafkaConnection(
            ClientSocket.Of(socket, listener.IsController, readsAhead: true), context, dispatcher, Memory, limits, time);
        _connections[connection] = Task.CompletedTask;
        listener.Limits?.OnOpened();
        var serving = connection.RunAsync(logger, this, _closing, listener.Security);
        _connections.TryUpdate(connection, serving, Task.CompletedTask);
    }

    private void Refuse(string host, ListenerOptions listener, RefusalReason reason, string refusal)
    {
        Refused.Add(reason);
        logger.RefusingConnection(host, listener.Name, refusal);
        Forget(host);
    }

    private (RefusalReason Reason, string Text)? Refusal(Socket socket, string host, int fromIp, ListenerOptions listener)
    {
        if (listener.Limits?.WhyFull() is { } full)
            return (RefusalReason.MaxConnections, full);
        var most = limits.MaxConnections();
        var (mostFromIp, setting) = _addressLimits.Of(host);
        return _connections.Count >= most && !listener.IsForNodes
                ? (RefusalReason.MaxConnections, $"{most} connections are open (max.connections)")
            : fromIp > mostFromIp
                ? (RefusalReason.MaxConnectionsPerIp, $"its IP address has reached the limit of {mostFromIp} ({setting})")
            : socket.Handle >= limits.MaxDescriptors && !listener.IsForNodes
                ? (RefusalReason.OpenFiles, TooManyFiles(limits.MaxDescriptors))
            : null;
    }

    /// <summary>Why nobody is let in who would need a descriptor beyond <paramref name="max"/>.</summary>
    public static string TooManyFiles(int max) =>
        $"{max} file descriptors are in use, and the rest are reserved for logs (raise 'ulimit -n', or LimitNOFILE of the service)";

    // Kept waiting, so that a client that tries again at once slows down; not too many of them.
    private async Task CloseLaterAsync(Socket socket, int waitMs)
    {
        using (socket)
        {
            if (Interlocked.Increment(ref _turnedAway) <= MaxTurnedAway)
                await Task.Delay(TimeSpan.FromMilliseconds(waitMs), time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Decrement(ref _turnedAway);
        }
    }

    /// <inheritdoc/>
    void IConnectionOwner.Ended(KafkaConnection connection)
    {
        connection.Dispose();
        _connections.TryRemove(connection, out _);
        _listenerLimits[connection.Context.ListenerName]?.OnClosed();
        Forget(connection.Context.ClientHost);
    }

    private void Forget(string host)
    {
        if (_perIp.AddOrUpdate(host, 0, static (_, count) => count - 1) <= 0)
            _perIp.TryRemove(new KeyValuePair<string, int>(host, 0));
    }

    private async Task CloseStuckConnectionsAsync()
    {
        var waiting = _connections.Keys.Select(static connection => (connection, connection.OldestRequest)).ToList();
        await Task.Delay(StuckAfter, time);
        foreach (var (connection, request) in waiting)
        {
            var isStuck = request is not null && connection.OldestRequest == request;
            if (isStuck && !connection.Context.ProducesOutsideTransactions)
                connection.Abort();
        }
    }

    private void CloseIdle()
    {
        _closing.TellHeld();
        var nowMs = time.SteadyMs();
        foreach (var connection in _connections.Keys)
        {
            if (connection.IsReceiving && connection.TryContinueReceiving())
                continue;
            var isOwed = connection.IsReceiving || connection.Context.Login is { IsDone: false };
            var maxMs = isOwed ? limits.MaxStallMs : limits.MaxIdleMs;
            if (maxMs >= 0 && nowMs - connection.LastActiveMs > maxMs)
                connection.Abort();
        }
    }
}

/// <summary>A listener cannot be opened; the message says why and what to do.</summary>
internal sealed class KafkaListenerException(string message, Exception cause) : Exception(message, cause);
