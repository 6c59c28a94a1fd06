using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Platform.Protocol;
using Platform.Protocol.Messages;

namespace Platform.Load.Dashboard;

/// <summary>The APIs that are answered, each in the newest version that still has names of topics.</summary>
internal static class SimulatedApis
{
    private static readonly Dictionary<ApiKey, short> Newest = new()
    {
        [ApiKey.ApiVersions] = 3,
        [ApiKey.Metadata] = 12,
        [ApiKey.DescribeCluster] = 1,
        [ApiKey.DescribeQuorum] = 1,
        [ApiKey.FindCoordinator] = 4,
        [ApiKey.ListGroups] = 5,
        [ApiKey.DescribeGroups] = 5,
        [ApiKey.OffsetFetch] = 9,
        [ApiKey.ListOffsets] = 7,
        [ApiKey.DescribeLogDirs] = 4,
        [ApiKey.DescribeConfigs] = 4,
        [ApiKey.ListPartitionReassignments] = 0,
        [ApiKey.CreateTopics] = 7,
        [ApiKey.InitProducerId] = 4,
        [ApiKey.Produce] = 9,
        [ApiKey.Fetch] = 12,
    };

    public static ApiVersionsResponse Offered { get; } = new()
    {
        ApiKeys = [.. Newest.Select(api => new ApiVersionsResponse.ApiVersion
        {
            ApiKey = (short)api.Key, MinVersion = ApiKeys.Get(api.Key).LowestVersion, MaxVersion = api.Value,
        })],
    };
}

/// <summary>A port on loopback that answers for one broker of a <see cref="SimulatedCluster"/>.</summary>
internal sealed class SimulatedBroker : IDisposable
{
    private readonly SimulatedCluster _cluster;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public SimulatedBroker(SimulatedCluster cluster, int id)
    {
        (_cluster, Id) = (cluster, id);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Id { get; }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
            _ = ServeAsync(await _listener.AcceptSocketAsync());
    }

    private async Task ServeAsync(Socket socket)
    {
        using (socket)
        {
            using var relay = new StorageRelay(_cluster.Storage);
            var receiver = new FrameReceiver(socket);
            while (await receiver.ReceiveAsync() is { } frame)
                await socket.SendAsync(await AnswerAsync(frame, relay));
        }
    }

    private async Task<ReadOnlyMemory<byte>> AnswerAsync(ReadOnlyMemory<byte> frame, StorageRelay relay)
    {
        var api = ApiKeys.Get((ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame.Span));
        var version = BinaryPrimitives.ReadInt16BigEndian(frame.Span[2..]);
        var reader = new ProtocolReader(frame);
        var header = new RequestHeader();
        header.Read(ref reader, api.RequestHeaderVersion(version));
        var request = api.NewRequest();
        request.Read(ref reader, version);
        if (StorageRelay.Handles(request))
            return await relay.SendAsync(frame);

        using var writer = new ProtocolWriter();
        writer.WriteInt32(0);
        new ResponseHeader { CorrelationId = header.CorrelationId }.Write(writer, api.ResponseHeaderVersion(version));
        _cluster.Answer(request, Id).Write(writer, version);
        BinaryPrimitives.WriteInt32BigEndian(writer.WrittenSpan, writer.Position - sizeof(int));
        return writer.Written.ToArray();
    }
}
