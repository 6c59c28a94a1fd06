using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Platform.Protocol;
using Platform.Protocol.Messages;

namespace Platform.Load.Dashboard;

/// <summary>Passes one connection's requests for the dashboard's own topics to a real broker.</summary>
internal sealed class StorageRelay(string broker) : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private FrameReceiver? _receiver;

    /// <summary>The partition counts. The history of _full is filled, and that of _empty is not.</summary>
    public static IReadOnlyDictionary<string, int> Topics { get; } = new Dictionary<string, int>
    {
        ["_full"] = 1,
        ["_full-history"] = 4,
        ["_empty"] = 1,
        ["_empty-history"] = 4,
    };

    public static bool Handles(IRequest request) => request is ListOffsetsRequest list
        ? list.Topics.TrueForAll(topic => Topics.ContainsKey(topic.Name))
        : request is ProduceRequest or FetchRequest or InitProducerIdRequest or CreateTopicsRequest;

    /// <summary>Takes a request without its length, and returns the response with its length.</summary>
    public async Task<ReadOnlyMemory<byte>> SendAsync(ReadOnlyMemory<byte> request)
    {
        if (_receiver is null)
        {
            await _socket.ConnectAsync(IPEndPoint.Parse(broker));
            _receiver = new FrameReceiver(_socket);
        }
        await _socket.SendAsync(WithLength(request.Span));
        var response = await _receiver.ReceiveAsync() ?? throw new IOException($"{broker} closed the connection");
        return WithLength(response.Span);
    }

    public void Dispose() => _socket.Dispose();

    private static byte[] WithLength(ReadOnlySpan<byte> frame)
    {
        byte[] framed = [0, 0, 0, 0, .. frame];
        BinaryPrimitives.WriteInt32BigEndian(framed, frame.Length);
        return framed;
    }
}
