using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Platform.Broker.Security.Authentication;
using Platform.Broker.Tests.Network;

namespace Platform.Broker.Tests.Security.Authentication;

/// <content>Requests that arrive in many packets.</content>
public sealed partial class TlsServerTests
{
    [Theory, InlineData(700), InlineData(9_000), InlineData(16_400)]
    public async Task Large_and_small_requests_are_served_when_packets_end_within_records(int packetBytes)
    {
        await using var listener = Listen("", new SweepClock());
        using var client = await ConnectInPacketsAsync(listener.Port, packetBytes);

        foreach (var bytes in new[] { 30_000, 1, 17_000, 200 })
            await client.AskAsync(new HeartbeatRequest { GroupId = new string('g', bytes) }, 4);

        Assert.Equal(4, listener.Served.Count);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("170303", 3)]
    [InlineData("1703030002AA", 6)]
    [InlineData("1703030002AABB", 0)]
    [InlineData("1603030000" + "1703030100AABB", 7)]
    [InlineData("802E0100", null)]
    public void The_incomplete_record_is_found_wherever_the_stream_is_split(string hex, int? incompleteBytes)
    {
        var bytes = Convert.FromHexString(hex);
        for (var split = 0; split <= bytes.Length; split++)
        {
            var position = default(TlsRecordPosition);

            position.Advance(bytes.AsSpan(..split));
            position.Advance(bytes.AsSpan(split..));

            Assert.Equal(incompleteBytes, position.IncompleteBytes);
        }
    }

    private static async Task<WireClient> ConnectInPacketsAsync(int port, int packetBytes)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port);
        var stream = new SslStream(new PacketStream(socket, packetBytes), false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync("localhost");
        return new WireClient(stream);
    }

    private sealed class PacketStream(Socket socket, int packetBytes) : NetworkStream(socket, ownsSocket: true)
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
        {
            foreach (var packet in buffer.ToArray().Chunk(packetBytes))
            {
                // The broker should wait for each packet.
                await Task.Delay(1, cancellationToken);
                await base.WriteAsync(packet, cancellationToken);
            }
        }
    }
}
