using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Platform.Chaos.Nodes;
using Platform.Protocol.Messages;

namespace Platform.Chaos.Faults;

/// <summary>Connections to one broker that misbehave. Disposing resets those that are still open.</summary>
public sealed class RudeClients(string address) : IDisposable
{
    private const int MiB = 1024 * 1024;
    private const int Connections = 50;
    private const int FetchesPerConnection = 100;
    private const short FetchVersion = 11;
    private static readonly TimeSpan SendLimit = TimeSpan.FromSeconds(3);
    private static readonly byte[] Zeros = new byte[MiB];

    private readonly List<Socket> _sockets = [];

    /// <summary>Fetches a partition from its start many times, and reads no response.</summary>
    public async Task StopReadingAsync()
    {
        var fetches = Enumerable.Repeat(Fetch(), FetchesPerConnection).SelectMany(static frame => frame).ToArray();
        for (var count = 0; count < Connections; count++)
            await (await ConnectAsync()).SendAsync(fetches);
    }

    /// <summary>Sends parts of produce requests. Half of the connections are reset at once, and the others stay silent.</summary>
    public Task ResetAsync() => Task.WhenAll(Enumerable.Range(1, Connections).Select(async number =>
    {
        var size = number * number * 4_096;
        var socket = await SendProduceAsync(size, sentBytes: size / 2);
        if (number % 2 == 0)
            socket.Dispose();
    }));

    /// <summary>Sends requests below and above the request memory of a node with 512 MiB, and above socket.request.max.bytes.</summary>
    public Task SendOversizedAsync() =>
        Task.WhenAll(new[] { 30, 45, 45, 50, 99, 200 }.Select(size => SendProduceAsync(size * MiB, size * MiB)));

    /// <inheritdoc/>
    public void Dispose() => _sockets.ForEach(static socket => socket.Dispose());

    private static byte[] Fetch()
    {
        var request = new FetchRequest
        {
            MaxBytes = 50 * MiB,
            Topics = [new() { Topic = Nemesis.Prey.Topic, Partitions = [new() { Partition = Nemesis.Prey.Partition, PartitionMaxBytes = 50 * MiB }] }],
        };
        using var writer = new ProtocolWriter();
        writer.WriteInt32(0);
        writer.WriteInt16((short)ApiKey.Fetch);
        writer.WriteInt16(FetchVersion);
        // The correlation id, and a null client id.
        writer.WriteInt32(0);
        writer.WriteInt16(-1);
        request.Write(writer, FetchVersion);
        BinaryPrimitives.WriteInt32BigEndian(writer.WrittenSpan, writer.WrittenSpan.Length - sizeof(int));
        return writer.WrittenSpan.ToArray();
    }

    // Zeros are the API key of Produce.
    private async Task<Socket> SendProduceAsync(int size, int sentBytes)
    {
        var socket = await ConnectAsync();
        using var limit = new CancellationTokenSource(SendLimit);
        try
        {
            await socket.SendAsync(BitConverter.GetBytes(IPAddress.HostToNetworkOrder(size)), limit.Token);
            for (var left = sentBytes; left > 0; left -= MiB)
                await socket.SendAsync(Zeros.AsMemory(0, Math.Min(left, MiB)), limit.Token);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The broker has rejected the request, or has no memory for it yet.
        }
        return socket;
    }

    private async Task<Socket> ConnectAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new LingerOption(true, 0), ReceiveBufferSize = 4_096 };
        lock (_sockets)
            _sockets.Add(socket);
        await socket.ConnectAsync(IPAddress.Parse(address), ChaosCluster.KafkaPort);
        return socket;
    }
}
