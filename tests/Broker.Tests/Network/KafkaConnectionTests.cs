using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Network;

namespace Platform.Broker.Tests.Network;

/// <summary>Frames as clients send them, good and bad, over a real socket on loopback.</summary>
public sealed class KafkaConnectionTests : IAsyncLifetime
{
    private const int MaxConnections = 8;
    private const int MaxStallMs = 30_000;
    private readonly HeldHeartbeats _heartbeats = new();
    private readonly SweepClock _time = new() { Held = new() };
    private readonly LogLines _log = new();
    private readonly SocketServer _server;
    private readonly int _port;

    public KafkaConnectionTests()
    {
        var table = new ApiHandlerTable(_log).Add(_heartbeats);
        var limits = new ConnectionLimits
        {
            MaxRequestBytes = 64 * 1024,
            MaxInFlightPerConnection = 4,
            MaxConnections = () => MaxConnections,
            MaxIdleMs = -1,
            MaxStallMs = MaxStallMs,
        };
        _server = new SocketServer(new RequestDispatcher(table, _time), limits, _time, NullLogger.Instance);
        _port = Listen(new ListenerOptions("PLAINTEXT", "127.0.0.1", 0, IsController: false));
    }

    private int Listen(ListenerOptions options)
    {
        var listener = _server.Bind(options);
        _server.Accept(listener);
        return listener.Port;
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Fact]
    public async Task A_client_that_comes_before_the_node_is_ready_is_refused_at_once()
    {
        var listener = _server.Bind(new ListenerOptions("EARLY", "127.0.0.1", 0, IsController: false));
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var refused = await Assert.ThrowsAsync<SocketException>(() => client.ConnectAsync(IPAddress.Loopback, listener.Port));
        _server.Accept(listener);

        using var later = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await later.ConnectAsync(IPAddress.Loopback, listener.Port);

        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
    }

    [Fact]
    public async Task Connections_leave_descriptors_to_the_logs()
    {
        var limits = new ConnectionLimits { MaxDescriptors = 0 };
        await using var server = new SocketServer(new RequestDispatcher(new ApiHandlerTable(_log), _time), limits, _time, _log);
        var listener = server.Bind(new ListenerOptions("PLAINTEXT", "127.0.0.1", 0, IsController: false));
        server.Accept(listener);
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);

        await client.ConnectAsync(IPAddress.Loopback, listener.Port);

        Assert.True(await IsClosedAsync(client));
        Assert.Contains(_log.Lines, line => line.Contains("ulimit -n", StringComparison.Ordinal));
        Assert.Equal([("open_files", 1L)], server.Refused.Counts.Where(one => one.Count > 0));
    }

    [Fact]
    public async Task A_request_is_answered_with_its_correlation_id()
    {
        using var client = await ConnectAsync();

        await client.SendAsync(Heartbeat(correlationId: 7));

        Assert.Equal(7, await ReadCorrelationIdAsync(client));
    }

    [Fact]
    public async Task Responses_leave_in_the_order_of_their_requests_even_when_a_later_handler_is_done_first()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1, member: "held"));
        await client.SendAsync(Heartbeat(2));
        await _heartbeats.Seen(2);

        _heartbeats.Release();

        var answered = new[] { await ReadCorrelationIdAsync(client), await ReadCorrelationIdAsync(client) };
        Assert.Equal(new[] { 1, 2 }, answered);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4_000)]
    public async Task Requests_that_come_together_are_answered_together(int nameLength)
    {
        using var client = await ConnectAsync();
        var member = new string('m', nameLength);
        await client.SendAsync(Heartbeat(1, member).Concat(Heartbeat(2, member)).ToArray());

        var received = new byte[1024];
        var count = await client.ReceiveAsync(received);

        var first = sizeof(int) + BinaryPrimitives.ReadInt32BigEndian(received);
        Assert.Equal(2 * first, count);
        Assert.Equal(2, BinaryPrimitives.ReadInt32BigEndian(received.AsSpan(first + sizeof(int))));
    }

    [Fact]
    public async Task An_answer_does_not_wait_for_a_later_one_that_takes_time()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1).Concat(Heartbeat(2, member: "held")).ToArray());

        Assert.Equal(1, await ReadCorrelationIdAsync(client));

        _heartbeats.Release();
        Assert.Equal(2, await ReadCorrelationIdAsync(client));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(2_000)]
    public async Task An_answer_does_not_wait_for_the_rest_of_the_next_request(int bytesSent)
    {
        using var client = await ConnectAsync();
        var next = Heartbeat(2, member: new string('m', 4_000));
        await client.SendAsync(Heartbeat(1).Concat(next[..bytesSent]).ToArray());

        Assert.Equal(1, await ReadCorrelationIdAsync(client));

        await client.SendAsync(next[bytesSent..]);
        Assert.Equal(2, await ReadCorrelationIdAsync(client));
    }

    [Fact]
    public async Task Requests_in_one_packet_and_a_request_in_single_bytes_are_both_understood()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1).Concat(Heartbeat(2)).ToArray());
        foreach (var one in Heartbeat(3))
            await client.SendAsync(new[] { one });

        var answered = new List<int>();
        for (var i = 0; i < 3; i++)
            answered.Add(await ReadCorrelationIdAsync(client));
        Assert.Equal([1, 2, 3], answered);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(int.MinValue)]
    [InlineData(64 * 1024 + 1)]
    [InlineData(0x16030100)]
    [InlineData(0x47455420)]
    public async Task A_length_that_is_negative_too_large_or_of_another_protocol_closes_the_connection(int length)
    {
        using var client = await ConnectAsync();
        var frame = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(frame, length);

        await client.SendAsync(frame);

        Assert.True(await IsClosedAsync(client));
    }

    [Fact]
    public async Task Garbage_an_unknown_api_and_an_unknown_version_close_the_connection_and_others_are_served()
    {
        byte[][] bad =
        [
            Frame([1, 2, 3]),
            Frame([.. Enumerable.Repeat((byte)0xff, 40)]),
            Frame(Header(apiKey: 999, version: 0)),
            Frame(Header(apiKey: 12, version: 99)),
            Frame([.. Header(apiKey: 12, version: 4), 0, 0xff, 0xff, 0xff, 0xff, 0x0f]),
        ];
        foreach (var frame in bad)
        {
            using var client = await ConnectAsync();
            await client.SendAsync(frame);
            Assert.True(await IsClosedAsync(client));
        }

        using var other = await ConnectAsync();
        await other.SendAsync(Heartbeat(5));
        Assert.Equal(5, await ReadCorrelationIdAsync(other));
    }

    [Theory]
    [InlineData("throw", ErrorCode.UnknownServerError, 1)]
    [InlineData("elsewhere", ErrorCode.NotController, 0)]       // no fault of this node: it is not logged
    [InlineData("stopping", ErrorCode.BrokerNotAvailable, 0)]
    public async Task A_handler_that_throws_answers_with_an_error_and_the_connection_lives(string member, ErrorCode error, int logged)
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1, member));
        var failed = await ReadAsync(client);
        await client.SendAsync(Heartbeat(2));

        Assert.Equal(error, failed.ErrorCode);
        Assert.Equal(logged, _log.Lines.Count);
        Assert.Equal(2, await ReadCorrelationIdAsync(client));
    }

    [Fact]
    public async Task A_client_that_stops_within_a_request_is_given_up_and_an_idle_one_is_not()
    {
        using var idle = await ConnectAsync();
        using var stopped = await ConnectAsync();
        await stopped.SendAsync(Heartbeat(1).AsMemory(0, 20));

        var closed = IsClosedAsync(stopped);
        while (!closed.IsCompleted)
            await _time.SweepAfterAsync(MaxStallMs + 1);

        Assert.True(await closed);
        await idle.SendAsync(Heartbeat(2));
        Assert.Equal(2, await ReadCorrelationIdAsync(idle));
    }

    [Fact]
    public async Task Clients_that_take_all_connections_do_not_keep_brokers_out()
    {
        var forNodes = Listen(new ListenerOptions("INTERNAL", "127.0.0.1", 0, IsController: false) { IsForNodes = true });
        var clients = await Task.WhenAll(Enumerable.Range(0, MaxConnections).Select(async _ => await ConnectAsync()));
        foreach (var client in clients)
        {
            await client.SendAsync(Heartbeat(1));
            await ReadCorrelationIdAsync(client);
        }

        using var refused = await ConnectAsync();
        using var broker = await ConnectAsync(forNodes);
        await broker.SendAsync(Heartbeat(3));

        Assert.True(await IsClosedAsync(refused));
        Assert.Equal(3, await ReadCorrelationIdAsync(broker));
        Assert.All(clients, client => client.Dispose());
    }

    [Fact]
    public async Task A_response_that_fails_after_it_waited_closes_the_connection()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1, "unanswerable"));
        await _heartbeats.Seen(1);

        _heartbeats.Release();

        Assert.True(await IsClosedAsync(client).WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task A_long_poll_holds_no_request_memory()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1, "held"));
        await _heartbeats.Seen(1);

        await Eventually.TrueAsync(() => UsedMemory == 0);

        _heartbeats.Release();
        Assert.Equal(1, await ReadCorrelationIdAsync(client));
    }

    [Fact]
    public async Task A_connection_that_is_reset_within_a_request_releases_its_memory()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1).AsMemory(0, 20));
        await Eventually.TrueAsync(() => UsedMemory > 0);

        client.Close(timeout: 0);

        await Eventually.TrueAsync(() => UsedMemory == 0);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_throttled_client_is_delayed_only_if_it_did_not_wait_itself(bool waits)
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1));
        await ReadAsync(client);
        _heartbeats.LastConnection!.MuteFor(5000);

        _time.Pass(waits ? 5000 : 4000);
        await client.SendAsync(Heartbeat(2));
        var response = ReadCorrelationIdAsync(client);

        await Eventually.TrueAsync(() => response.IsCompleted || !_time.Held!.IsEmpty);
        Assert.Equal(!waits, _time.Held!.TryDequeue(out var endDelay));
        endDelay?.Invoke();
        Assert.Equal(2, await response);
    }

    [Fact]
    public async Task A_stuck_connection_is_closed_without_running_the_request_that_waits_for_its_turn()
    {
        using var client = await ConnectAsync();
        await client.SendAsync(Heartbeat(1, member: "held"));
        await _heartbeats.Seen(1);
        _heartbeats.LastConnection!.Order.Begun(ApiKey.Produce, version: 13);
        await client.SendAsync(Heartbeat(2));

        await Eventually.TrueAsync(() =>
        {
            _server.CloseStuckConnections();
            while (_time.Held!.TryDequeue(out var endDelay))
                endDelay();
            return client.Poll(0, SelectMode.SelectRead);
        });
        _heartbeats.Release();

        await Eventually.TrueAsync(() => _server.ConnectionCount == 0);
    }

    private long UsedMemory => _server.Memory.Pools.Sum(pool => pool.UsedBytes);

    private async Task<Socket> ConnectAsync(int? port = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port ?? _port);
        return socket;
    }

    private static byte[] Heartbeat(int correlationId, string member = "m")
    {
        using var writer = new ProtocolWriter();
        writer.WriteRaw(Header(apiKey: 12, version: 4, correlationId));
        writer.WriteUnsignedVarint(0);
        new HeartbeatRequest { GroupId = "g", MemberId = member }.Write(writer, 4);
        return Frame(writer.Written.ToArray());
    }

    private static byte[] Header(short apiKey, short version, int correlationId = 0)
    {
        using var writer = new ProtocolWriter();
        writer.WriteInt16(apiKey);
        writer.WriteInt16(version);
        writer.WriteInt32(correlationId);
        writer.WriteString("tests", compact: false);
        return writer.Written.ToArray();
    }

    private static byte[] Frame(byte[] body)
    {
        var frame = new byte[body.Length + 4];
        BinaryPrimitives.WriteInt32BigEndian(frame, body.Length);
        body.CopyTo(frame, 4);
        return frame;
    }

    private static async Task<int> ReadCorrelationIdAsync(Socket client) => (await ReadAsync(client)).CorrelationId;

    private static async Task<(int CorrelationId, ErrorCode ErrorCode)> ReadAsync(Socket client)
    {
        await using var stream = new NetworkStream(client, ownsSocket: false);
        var length = new byte[4];
        await stream.ReadExactlyAsync(length);
        var body = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(body);
        var response = new HeartbeatResponse();
        var reader = new ProtocolReader(body.AsMemory(5));
        response.Read(ref reader, 4);
        return (BinaryPrimitives.ReadInt32BigEndian(body), response.ErrorCode);
    }

    private static async Task<bool> IsClosedAsync(Socket client)
    {
        try
        {
            return await client.ReceiveAsync(new byte[1]) == 0;
        }
        catch (SocketException)
        {
            return true;
        }
    }
}
