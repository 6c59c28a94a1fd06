using Platform.Broker.Network;
using Platform.Client;
using Platform.Client.Network;
using Platform.Storage;

namespace Platform.Simulation.Nodes;

/// <summary>In the place of the sockets: cuts what arrives into frames, gives each to the dispatcher, and sends the answers in
/// order, by the queue that real connections use.</summary>
internal sealed class SimServer(
    SimWire wire, int nodeId, SimProcess process, RequestDispatcher dispatcher, ConnectionLimits limits) : IRequestServer
{
    private readonly Dictionary<int, BoundListener> _listeners = [];
    private readonly Dictionary<SimConnectionEnd, Task> _connections = [];
    private long _nextId;
    private bool _isStopping;

    public int NodeId { get; } = nodeId;

    public SimProcess Process { get; } = process;

    public int ConnectionCount => _connections.Count;

    public RefusedConnections Refused { get; } = new();

    public RequestMemoryBudget Memory { get; } = new(limits.MaxQueuedBytes, MemoryLimit.OfProcess);

    public BoundListener Bind(ListenerOptions options) => new(options, options.Port);

    public void Accept(BoundListener listener)
    {
        _listeners[listener.Port] = listener;
        wire.Listen(listener.Options.Host, listener.Port, this);
    }

    /// <summary>Listens no more, closes every connection and waits for what its handlers are at, as with sockets.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        wire.Deafen(this);
        var open = _connections.ToList();
        open.ForEach(static connection => connection.Key.Close());
        await Task.WhenAll(open.Select(static connection => connection.Value));
    }

    /// <summary>Serves a connection until it ends.</summary>
    internal void Serve(int from, int port, SimTransport transport)
    {
        if (_isStopping)
        {
            transport.Dispose();
            return;
        }
        var (end, listener) = (new SimConnectionEnd(transport), _listeners[port].Options);
        _connections[end] = Task.CompletedTask;
        var serving = ServeAsync(end, new ConnectionContext
        {
            Id = ++_nextId,
            ListenerName = listener.Name,
            IsController = listener.IsController,
            ClientHost = SimMachine.HostOf(from),
            Aborted = end.Closing,
            Disconnect = _ => Background.Queue(Process, end.Close),
            Order = new RequestOrder(Process),
        });
        if (!serving.IsCompleted)
            _connections[end] = serving;
    }

    private async Task ServeAsync(SimConnectionEnd end, ConnectionContext context)
    {
        var transport = end.Transport;
        var responses = new ResponseQueue(limits.MaxInFlightPerConnection, response => SendAsync(transport, response), end.Close);
        try
        {
            var frames = new FrameReader(transport, limits.MaxRequestBytes);
            while (true)
            {
                while (!frames.HasHead)
                    frames.OnReceived(await frames.ReceiveHeadAsync());
                var frame = new byte[frames.TakeHead().Size];
                await frames.ReadIntoAsync(frame);
                if (RequestDispatcher.TurnOf(frame, context) is { } turn)
                    await turn;
                await responses.EnqueueAsync(dispatcher.DispatchAsync(frame, context));
            }
        }
        catch (Exception ended) when (ended is IOException or System.Net.Sockets.SocketException or ProtocolException
            or UnansweredRequestException or System.Threading.Channels.ChannelClosedException)
        {
            end.Close();
        }
        responses.Complete();
        await Background.WhenEnded(responses.Completion);
        _connections.Remove(end);
    }

    private static async ValueTask SendAsync(SimTransport transport, ProtocolWriter response)
    {
        var (bytes, sent) = (new MemoryStream(), 0);
        foreach (var place in response.Slices)
        {
            bytes.Write(response.Written.Span[sent..place.Position]);
            sent = place.Position;
            var copy = new byte[place.Slice.SizeInBytes];
            place.Slice.CopyTo(copy);
            bytes.Write(copy);
        }
        bytes.Write(response.Written.Span[sent..]);
        await transport.SendAsync(bytes.ToArray());
    }
}

/// <summary>The server's end of a connection, which either side may close.</summary>
internal sealed class SimConnectionEnd(SimTransport transport)
{
    private readonly CancellationTokenSource _closing = new();

    public SimTransport Transport { get; } = transport;

    /// <summary>Tells handlers that nobody waits for them any more.</summary>
    public CancellationToken Closing => _closing.Token;

    public void Close()
    {
        _closing.Cancel();
        Transport.Dispose();
    }
}
