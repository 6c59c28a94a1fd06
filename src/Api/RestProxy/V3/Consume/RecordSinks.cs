using System.Buffers;
using System.IO.Pipelines;
using System.Net.WebSockets;
using System.Text;
using Platform.Api.RestProxy.Reading;
using Platform.Api.Serialization;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>The framing of a stream of records.</summary>
internal interface IRecordSink : IDisposable
{
    void WriteStart(PositionVector position);

    ValueTask WriteAsync(ConsumeResult record, PositionVector position, CancellationToken cancellation);

    /// <summary>Keeps reverse proxies from closing a quiet stream.</summary>
    void WriteKeepalive(PositionVector position);

    ValueTask FlushAsync(CancellationToken cancellation);

    /// <summary>Sends the JSON of the error that ends the stream.</summary>
    ValueTask FailAsync(byte[] error, CancellationToken cancellation);
}

/// <summary>Server-Sent Events or newline-delimited JSON.</summary>
internal sealed class LineSink(PipeWriter output, SchemaSerializer serializer, ConsumeQuery query, string mediaType)
    : IRecordSink
{
    private readonly bool _isEvents = mediaType == ConsumeEndpoints.EventStream;
    private readonly RecordWriter _writer = new(output, serializer, query.Keys, query.Values);

    // An event without data sets the client's last event id, and is not dispatched.
    public void WriteStart(PositionVector position) => WriteText(_isEvents ? $"id: {position}\n\n" : "");

    public async ValueTask WriteAsync(ConsumeResult record, PositionVector position, CancellationToken cancellation)
    {
        if (_isEvents)
            WriteText($"id: {position}\ndata: ");
        // A line has no id, and a group member needs the position for its commits.
        _writer.Write(record, !_isEvents && query.Group is not null ? position.ToString() : null);
        output.Write(_isEvents ? "\n\n"u8 : "\n"u8);
        if (output.UnflushedBytes > query.MaxBytes)
            await output.FlushAsync(cancellation);
    }

    public void WriteKeepalive(PositionVector position) => WriteText(_isEvents ? $": still here\nid: {position}\n\n" : "\n");

    public async ValueTask FlushAsync(CancellationToken cancellation) => await output.FlushAsync(cancellation);

    public ValueTask FailAsync(byte[] error, CancellationToken cancellation)
    {
        output.Write(_isEvents ? "event: error\ndata: "u8 : ""u8);
        output.Write(error);
        output.Write(_isEvents ? "\n\n"u8 : "\n"u8);
        return FlushAsync(cancellation);
    }

    public void Dispose() => _writer.Dispose();

    private void WriteText(string text) => output.Write(Encoding.ASCII.GetBytes(text));
}

/// <summary>WebSocket messages of the form <c>{"position":"…","record":{…}}</c>.</summary>
internal sealed class SocketSink : IRecordSink
{
    private readonly WebSocket _socket;
    private readonly ArrayBufferWriter<byte> _message = new();
    private readonly RecordWriter _writer;

    public SocketSink(WebSocket socket, SchemaSerializer serializer, ConsumeQuery query)
    {
        _socket = socket;
        _writer = new RecordWriter(_message, serializer, query.Keys, query.Values);
    }

    public WebSocketCloseStatus CloseStatus { get; private set; } = WebSocketCloseStatus.EndpointUnavailable;

    public void WriteStart(PositionVector position)
    {
        // Clients expect a record in every message.
    }

    public ValueTask WriteAsync(ConsumeResult record, PositionVector position, CancellationToken cancellation)
    {
        _message.ResetWrittenCount();
        _message.Write(Encoding.ASCII.GetBytes($"{{\"position\":\"{position}\",\"record\":"));
        _writer.Write(record);
        _message.Write("}"u8);
        return _socket.SendAsync(_message.WrittenMemory, WebSocketMessageType.Text, endOfMessage: true, cancellation);
    }

    public void WriteKeepalive(PositionVector position)
    {
        // A WebSocket has its own pings.
    }

    public ValueTask FlushAsync(CancellationToken cancellation) => ValueTask.CompletedTask;

    // A close frame holds only 123 bytes, so the error is a message.
    public ValueTask FailAsync(byte[] error, CancellationToken cancellation)
    {
        CloseStatus = WebSocketCloseStatus.InternalServerError;
        return _socket.SendAsync(error.AsMemory(), WebSocketMessageType.Text, endOfMessage: true, cancellation);
    }

    public void Dispose() => _writer.Dispose();
}
