using System.Net.Sockets;
using Platform.Client.Network;

namespace Platform.Simulation.Nodes;

/// <summary>
/// Connections as TCP makes them: bytes arrive in order or not at all. A lost segment and a cut link only delay, until the
/// link is whole again or somebody loses patience. Whose process is killed is missed at once; whose power is cut, later.
/// </summary>
internal sealed class SimWire(SimScheduler scheduler, ulong seed)
{
    private const int RetransmissionMs = 200;
    private readonly Dictionary<(string Host, int Port), SimServer> _servers = [];
    private readonly SortedSet<(int From, int To)> _cut = [];
    private readonly SortedSet<(int From, int To)> _rejected = [];
    private readonly List<SimConnection> _connections = [];
    private readonly Random _random = SimRandom.Stream(seed, "wire");

    /// <summary>Probability that a segment must be sent again.</summary>
    public double Loss { get; set; }

    /// <summary>Longest delay of a segment, in ms.</summary>
    public int MaxDelayMs { get; set; } = 3;

    /// <summary>Everything that arrived, in its order.</summary>
    public TraceHash Trace { get; } = new();

    public void Cut(int from, int to) => _cut.Add((from, to));

    /// <summary>Resets the connections that one machine opened to another, and refuses new ones, as a proxy that is down or a firewall does.</summary>
    public void Reject(int from, int to)
    {
        _rejected.Add((from, to));
        foreach (var connection in _connections.Where(connection => connection.Requests.Route == (from, to)))
            scheduler.After(DelayMs(), connection.Break);
    }

    public void Admit(int from, int to) => _rejected.Remove((from, to));

    public void Heal()
    {
        _rejected.Clear();
        _cut.Clear();
        (Loss, MaxDelayMs) = (0, 3);
    }

    public bool IsCut(int from, int to) => _cut.Contains((from, to));

    /// <summary>How long the next segment travels.</summary>
    public int DelayMs() => 1 + _random.Next(MaxDelayMs) + (_random.Chance(Loss) ? RetransmissionMs : 0);

    internal void Listen(string host, int port, SimServer server) => _servers[(host, port)] = server;

    /// <summary>Nobody listens there any more; connections stay.</summary>
    internal void Deafen(SimServer server)
    {
        foreach (var (address, _) in _servers.Where(known => known.Value == server).ToList())
            _servers.Remove(address);
    }

    /// <summary>A process has ended; nobody listens where it did, and its connections end.</summary>
    public void Drop(SimProcess process, bool isSilent)
    {
        foreach (var (address, _) in _servers.Where(server => server.Value.Process == process).ToList())
            _servers.Remove(address);
        foreach (var connection in _connections.Where(connection => connection.Joins(process)).ToList())
        {
            _connections.Remove(connection);
            scheduler.After(isSilent ? 1_000 + _random.Next(2_000) : DelayMs(), connection.Break);
        }
    }

    /// <summary>Opens a connection, as a client of a node or a node itself.</summary>
    public async Task<IBrokerTransport> ConnectAsync(
        int from, SimProcess process, BrokerEndpoint to, CancellationToken cancellation)
    {
        var opened = new TaskCompletionSource<IBrokerTransport>();
        await using var giveUp = cancellation.Register(() => opened.TrySetCanceled(cancellation));
        Knock(from, process, to, opened);
        return await opened.Task;
    }

    private void Knock(int from, SimProcess process, BrokerEndpoint to, TaskCompletionSource<IBrokerTransport> opened) =>
        process.After(DelayMs() * 2, () =>
        {
            if (opened.Task.IsCompleted)
                return;
            var host = SimMachine.IdOf(to.Host);
            if (IsCut(from, host) || IsCut(host, from))
                Knock(from, process, to, opened);
            else if (!_rejected.Contains((from, host)) && _servers.TryGetValue((to.Host, to.Port), out var server))
                opened.TrySetResult(Open(from, process, server, to.Port));
            else
                opened.TrySetException(new SocketException((int)SocketError.ConnectionRefused));
        });

    private SimTransport Open(int from, SimProcess process, SimServer server, int port)
    {
        var connection = new SimConnection(
            new SimPipe(this, scheduler, from, server.NodeId, server.Process),
            new SimPipe(this, scheduler, server.NodeId, from, process));
        _connections.RemoveAll(static known => known.IsClosed);
        _connections.Add(connection);
        server.Process.After(0, () => server.Serve(from, port, new SimTransport(connection.Requests, connection.Responses)));
        return new SimTransport(connection.Responses, connection.Requests);
    }
}

/// <summary>Both directions of a connection.</summary>
internal sealed record SimConnection(SimPipe Requests, SimPipe Responses)
{
    public bool IsClosed => Requests.IsClosed && Responses.IsClosed;

    public bool Joins(SimProcess process) => Requests.Reader == process || Responses.Reader == process;

    public void Break()
    {
        Requests.Break();
        Responses.Break();
    }
}

/// <summary>One end of a connection.</summary>
internal sealed class SimTransport(SimPipe incoming, SimPipe outgoing) : IBrokerTransport
{
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => incoming.ReadAsync(buffer);

    public ValueTask SendAsync(ReadOnlyMemory<byte> bytes)
    {
        outgoing.Write(bytes);
        return default;
    }

    public void Dispose()
    {
        incoming.Break();
        outgoing.Write(default);
    }
}

/// <summary>One direction of a connection.</summary>
internal sealed class SimPipe(SimWire wire, SimScheduler scheduler, int from, int to, SimProcess reader)
{
    private readonly Queue<byte[]> _travelling = new();
    private readonly Queue<ReadOnlyMemory<byte>> _arrived = new();
    private TaskCompletionSource? _awaited;
    private long _lastArrivalMs;
    private bool _isBroken;

    public SimProcess Reader { get; } = reader;

    public (int From, int To) Route => (from, to);

    public bool IsClosed { get; private set; }

    /// <summary>Sends bytes; none for the end.</summary>
    public void Write(ReadOnlyMemory<byte> bytes)
    {
        if (IsClosed || _isBroken)
        {
            if (bytes.IsEmpty)
                return;
            throw new SocketException((int)SocketError.ConnectionReset);
        }
        IsClosed = bytes.IsEmpty;
        _travelling.Enqueue(bytes.ToArray());
        _lastArrivalMs = Math.Max(_lastArrivalMs, scheduler.NowMs + wire.DelayMs());
        scheduler.At(_lastArrivalMs, Arrive);
    }

    /// <summary>The connection is lost; what travels is lost, too.</summary>
    public void Break()
    {
        _isBroken = IsClosed = true;
        Wake();
    }

    public async ValueTask<int> ReadAsync(Memory<byte> buffer)
    {
        while (_arrived.Count == 0 && !_isBroken)
        {
            _awaited = new TaskCompletionSource();
            await _awaited.Task;
        }
        if (_isBroken)
            throw new SocketException((int)SocketError.ConnectionReset);
        var next = _arrived.Dequeue();
        var count = Math.Min(buffer.Length, next.Length);
        next[..count].CopyTo(buffer);
        if (count < next.Length || next.Length == 0)
            PutBack(next[count..]);
        return count;
    }

    private void PutBack(ReadOnlyMemory<byte> rest)
    {
        var others = _arrived.ToArray();
        _arrived.Clear();
        _arrived.Enqueue(rest);
        foreach (var other in others)
            _arrived.Enqueue(other);
    }

    private void Arrive()
    {
        if (_isBroken)
            return;
        if (wire.IsCut(from, to))
        {
            scheduler.After(100, Arrive);
            return;
        }
        var bytes = _travelling.Dequeue();
        wire.Trace.Add(scheduler.NowMs, from, to, bytes.Length);
        _arrived.Enqueue(bytes);
        Wake();
    }

    private void Wake()
    {
        var awaited = _awaited;
        _awaited = null;
        Reader.Run(() => awaited?.TrySetResult());
    }
}
