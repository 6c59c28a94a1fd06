using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Platform.Bench.Load;

/// <summary>
/// Sends produce requests at even intervals, from one connection after the other, whether or not earlier ones are answered. Latency counts from
/// when a request was due. One thread does it without timers: theirs would send in bursts, and the bursts would be all that is measured.
/// </summary>
internal sealed class PacedRun(LoadPlan plan)
{
    private readonly LatencyHistogram _latencies = new();
    private readonly List<Connection> _waiting = [];
    private long _measureFrom;

    public LoadResult Run()
    {
        var connections = Enumerable.Range(0, plan.Connections).Select(number => new Connection(plan, number)).ToList();
        var start = Stopwatch.GetTimestamp();
        _measureFrom = start + (long)(plan.WarmupSeconds * Stopwatch.Frequency);
        for (var sent = 0; sent < (plan.WarmupSeconds + plan.Seconds) * plan.Rate; sent++)
            SendWhenDue(connections[sent % connections.Count], start + (sent * Stopwatch.Frequency / plan.Rate));
        while (_waiting.Count > 0)
            ReadAnswers();
        var seconds = Stopwatch.GetElapsedTime(_measureFrom).TotalSeconds;
        connections.ForEach(static connection => connection.Dispose());
        return ResultAfter(seconds);
    }

    private void SendWhenDue(Connection connection, long dueAt)
    {
        do
            ReadAnswers();
        while (Stopwatch.GetTimestamp() < dueAt);
        connection.Send(dueAt);
        _waiting.Add(connection);
    }

    private void ReadAnswers()
    {
        for (var i = _waiting.Count - 1; i >= 0; i--)
        {
            if (_waiting[i].TryReadAnswer() is not { } dueAt)
                continue;
            if (dueAt >= _measureFrom)
                _latencies.Record((long)Stopwatch.GetElapsedTime(dueAt).TotalNanoseconds);
            _waiting.RemoveAt(i);
        }
        // The server may be waiting for this processor.
        Thread.Yield();
    }

    private LoadResult ResultAfter(double seconds) => new()
    {
        Mode = plan.Mode,
        RequestsPerSecond = plan.Seconds * plan.Rate / seconds,
        P50Us = _latencies.Percentile(0.50) / 1000,
        P99Us = _latencies.Percentile(0.99) / 1000,
        MaxUs = _latencies.Max / 1000.0,
    };

    private sealed class Connection : IDisposable
    {
        private const int MaxResponseBytes = 256;

        private readonly NetworkStream _stream;
        private readonly ProduceConnection _load;
        private readonly Queue<long> _dueAt = new();
        private readonly byte[] _response = new byte[MaxResponseBytes];

        public Connection(LoadPlan plan, int number)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            socket.Connect(IPEndPoint.Parse(plan.Server));
            _stream = new NetworkStream(socket, ownsSocket: true);
            _load = new ProduceConnection(plan, number);
        }

        public void Send(long dueAt)
        {
            _dueAt.Enqueue(dueAt);
            _stream.Write(_load.NextRequest().Span);
        }

        /// <summary>When the request was due whose answer has come; null while none has.</summary>
        public long? TryReadAnswer()
        {
            if (!_stream.Socket.Poll(TimeSpan.Zero, SelectMode.SelectRead))
                return null;
            _stream.ReadExactly(_response, 0, sizeof(int));
            var length = BinaryPrimitives.ReadInt32BigEndian(_response);
            _stream.ReadExactly(_response, 0, length);
            _load.Accept(_response.AsMemory(0, length));
            return _dueAt.Dequeue();
        }

        public void Dispose() => _stream.Dispose();
    }
}
