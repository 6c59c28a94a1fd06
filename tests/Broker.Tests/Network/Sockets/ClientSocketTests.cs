using System.Net.Sockets;
using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Tests.Network.Sockets;

/// <summary>What a connection relies on, whoever waits for its socket.</summary>
public abstract class ClientSocketTests : IDisposable
{
    private const int MoreThanAnySocketBuffer = 32 * 1024 * 1024;

    private readonly SocketPair _pair;

    private ClientSocketTests(Func<Socket, ClientSocket> serve) => _pair = SocketPair.Connect(serve);

    private Socket Client => _pair.Client;

    private ClientSocket Server => _pair.Server;

    public void Dispose()
    {
        _pair.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task The_end_of_a_connection_is_seen_when_it_comes_together_with_the_last_bytes()
    {
        var buffer = new byte[16];
        var receiving = Server.ReceiveAsync(buffer);

        Client.Send([1, 2, 3]);
        Client.Shutdown(SocketShutdown.Send);

        Assert.Equal(3, await receiving);
        Assert.Equal(0, await Server.ReceiveAsync(buffer));
    }

    [Fact]
    public async Task An_empty_buffer_waits_for_bytes_and_leaves_them()
    {
        var waiting = Server.ReceiveAsync(Memory<byte>.Empty);
        Assert.False(waiting.IsCompleted);

        Client.Send([7]);

        Assert.Equal(0, await waiting);
        Assert.Equal(0, await Server.ReceiveAsync(Memory<byte>.Empty));
        Assert.Equal(1, await Server.ReceiveAsync(new byte[16]));
    }

    [Fact]
    public async Task Requests_are_received_while_a_response_waits_for_the_client()
    {
        var sending = Server.SendAsync(new byte[MoreThanAnySocketBuffer]);
        var receiving = Server.ReceiveAsync(new byte[16]);

        Client.Send([1]);

        Assert.Equal(1, await receiving);
        Assert.False(sending.IsCompleted);
        await new NetworkStream(Client).ReadExactlyAsync(new byte[MoreThanAnySocketBuffer]);
        await sending;
    }

    [Fact]
    public async Task Bytes_go_both_ways_at_once_whole_and_in_order()
    {
        var sent = new byte[MoreThanAnySocketBuffer / 4];
        new Random(1).NextBytes(sent);
        var (atClient, atServer, stream) = (new byte[sent.Length], new byte[sent.Length], new NetworkStream(Client));

        await Task.WhenAll(
            Server.SendAsync(sent).AsTask(), FillAsync(atServer), stream.WriteAsync(sent).AsTask(), stream.ReadExactlyAsync(atClient).AsTask());

        Assert.True(sent.AsSpan().SequenceEqual(atClient));
        Assert.True(sent.AsSpan().SequenceEqual(atServer));
    }

    [Fact]
    public async Task Closing_ends_the_receive_and_the_send_that_wait()
    {
        var (receiving, sending) = (Server.ReceiveAsync(new byte[16]).AsTask(), Server.SendAsync(new byte[MoreThanAnySocketBuffer]).AsTask());

        Server.Dispose();

        await EndsAsync(receiving);
        await EndsAsync(sending);
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await Server.ReceiveAsync(new byte[16]));
    }

    [Fact]
    public async Task A_client_that_resets_the_connection_ends_the_send_that_waits()
    {
        var sending = Server.SendAsync(new byte[MoreThanAnySocketBuffer]).AsTask();

        Client.Close(timeout: 0);

        await EndsAsync(sending);
    }

    // By one of the errors that a connection takes as its ordinary end.
    private static async Task EndsAsync(Task waiting) =>
        Assert.True(await Record.ExceptionAsync(() => waiting) is ObjectDisposedException or SocketException or IOException);

    private async Task FillAsync(byte[] buffer)
    {
        var sizes = new Random(2);
        for (var filled = 0; filled < buffer.Length;)
            filled += await Server.ReceiveAsync(buffer.AsMemory(filled, Math.Min(buffer.Length - filled, sizes.Next(1, 100_000))));
    }

    public sealed class OfThisSystem() : ClientSocketTests(socket => ClientSocket.Of(socket));

    public sealed class Portable() : ClientSocketTests(socket => new PortableSocket(socket));
}
