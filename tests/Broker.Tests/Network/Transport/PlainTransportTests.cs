using System.Net;
using System.Net.Sockets;
using Platform.Broker.Network.Sockets;
using Platform.Broker.Network.Transport;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Manager;

namespace Platform.Broker.Tests.Network.Transport;

/// <summary>Responses over a real socket, to clients that read slowly or not at all.</summary>
public sealed class PlainTransportTests : IAsyncLifetime
{
    private const int MoreThanAnySocketBuffer = 32 * 1024 * 1024;

    private readonly Socket _client = new(SocketType.Stream, ProtocolType.Tcp);
    private Socket _server = null!;

    public async Task InitializeAsync()
    {
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(1);
        await _client.ConnectAsync(listener.LocalEndPoint!);
        _server = await listener.AcceptAsync();
    }

    public Task DisposeAsync()
    {
        _client.Dispose();
        _server.Dispose();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_small_response_is_with_the_socket_before_the_call_returns()
    {
        using var writer = new PlainTransport(ClientSocket.Of(_server));
        using var response = Response(100);

        var sending = writer.SendAsync(response);

        Assert.True(sending.IsCompletedSuccessfully);
        await sending;
        Assert.Equal(response.Written.ToArray(), await ReadAsync(100));
    }

    [Fact]
    public async Task A_response_that_the_socket_cannot_take_at_once_waits_for_the_client_and_arrives_whole()
    {
        using var writer = new PlainTransport(ClientSocket.Of(_server));
        using var response = Response(MoreThanAnySocketBuffer);

        var sending = writer.SendAsync(response);

        Assert.False(sending.IsCompleted);
        var received = await ReadAsync(MoreThanAnySocketBuffer);
        await sending;
        Assert.True(response.Written.Span.SequenceEqual(received));
    }

    [Fact]
    public async Task A_client_that_has_gone_fails_the_response()
    {
        using var writer = new PlainTransport(ClientSocket.Of(_server));
        using var response = Response(MoreThanAnySocketBuffer);
        var sending = writer.SendAsync(response);

        _client.Close(timeout: 0);

        await Assert.ThrowsAsync<IOException>(async () => await sending);
        await Assert.ThrowsAsync<IOException>(async () => await writer.SendAsync(response));
    }

    [Fact]
    public async Task Records_that_are_cut_while_they_are_sent_fail_the_response()
    {
        var directory = Directory.CreateTempSubdirectory("platform-cut-").FullName;
        try
        {
            new MetaProperties("cluster", 1, new Uuid(0, 1)).Write(new PosixFileSystem(), directory);
            using var logs = new LogManager(new PosixFileSystem(), new LogManagerOptions { LogDirectories = [directory], NodeId = 1 });
            logs.LoadLogs(nowMs: 0);
            var log = logs.GetOrCreate(new TopicIdPartition(Uuid.Zero, new TopicPartition("t", 0)), LogConfig.Default);
            while (log.SizeInBytes < MoreThanAnySocketBuffer)
                log.AppendAsLeader(TestBatches.OfSize(1_000_000), 0, AppendOrigin.Client, nowMs: 1);
            using var response = new ProtocolWriter();
            response.WriteRecords(log.Read(0, int.MaxValue, FetchIsolation.LogEnd, minOneMessage: true).Records, compact: true);
            using var writer = new PlainTransport(ClientSocket.Of(_server));

            var sending = writer.SendAsync(response).AsTask();
            var segment = Path.Combine(directory, "t-0", "00000000000000000000.log");
            using (var file = File.OpenHandle(segment, access: FileAccess.ReadWrite, share: FileShare.ReadWrite))
                RandomAccess.SetLength(file, MoreThanAnySocketBuffer - 1_000_000);

            _ = ReadAsync(MoreThanAnySocketBuffer);
            await Assert.ThrowsAsync<EndOfStreamException>(() => sending);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private static ProtocolWriter Response(int size)
    {
        var bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        var writer = new ProtocolWriter();
        writer.WriteRaw(bytes);
        return writer;
    }

    private async Task<byte[]> ReadAsync(int count)
    {
        var bytes = new byte[count];
        await using var stream = new NetworkStream(_client, ownsSocket: false);
        await stream.ReadExactlyAsync(bytes);
        return bytes;
    }
}
