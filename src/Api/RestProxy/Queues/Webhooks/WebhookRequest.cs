using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using Platform.Api.Http;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Client.Consuming;
using Platform.Client.Diagnostics;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>The parts of a webhook's request that depend on its message.</summary>
internal sealed record WebhookRequest(string Id, byte[] Body, string ContentType, List<(string Name, string Value)> Headers)
{
    /// <summary>Servers reject requests with long headers, so a longer key or trace state is left out.</summary>
    public const int MaxHeaderBytes = 512;

    // The message adds two levels to the deepest value that can be decoded.
    private static readonly JsonDocumentOptions DeepJson = new() { MaxDepth = 1_002 };

    private static readonly SearchValues<byte> Printable = SearchValues.Create([.. Enumerable.Range(' ', '~' - ' ' + 1).Select(one => (byte)one)]);

    /// <param name="id">The message's id.</param>
    /// <param name="record">Its record, without secrets.</param>
    /// <param name="message">The message as JSON.</param>
    /// <param name="sendsValue">Whether the body is the value alone.</param>
    public static WebhookRequest Of(string id, in ConsumeResult record, ReadOnlySpan<byte> message, bool sendsValue)
    {
        var headers = new List<(string, string)>();
        foreach (var header in record.Headers)
        {
            var isTrace = header.Key is KafkaTelemetry.TraceParentHeader or KafkaTelemetry.TraceStateHeader;
            if (isTrace && header.Value is { Length: <= MaxHeaderBytes } value && !value.Span.ContainsAnyExcept(Printable))
                headers.Add((header.Key, Encoding.ASCII.GetString(value.Span)));
        }
        if (!sendsValue)
            return new(id, message.ToArray(), MediaTypes.Json, headers);
        headers.Add(("Kafka-Topic", record.TopicPartition.Topic));
        headers.Add(("Kafka-Partition", record.TopicPartition.Partition.ToString(CultureInfo.InvariantCulture)));
        headers.Add(("Kafka-Offset", record.Offset.ToString(CultureInfo.InvariantCulture)));
        if (record.Key is { Length: <= MaxHeaderBytes } key)
            headers.Add(("Kafka-Key", PercentEncode(key.Span)));
        var (body, contentType) = ValueOf(record, message);
        return new(id, body, contentType, headers);
    }

    private static (byte[] Body, string ContentType) ValueOf(in ConsumeResult record, ReadOnlySpan<byte> message)
    {
        if (record.Value is not { } bytes)
            return ([], MediaTypes.OctetStream);
        var value = JsonElement.Parse(message, DeepJson).GetProperty("value");
        if (value.TryGetProperty("schema_id", out _))
            return (JsonMarshal.GetRawUtf8Value(value.GetProperty("data")).ToArray(), MediaTypes.Json);
        // A value that its schema cannot decode must not look like a valid one.
        var format = value.TryGetProperty("error", out _) ? RecordFormat.Binary : RecordFormat.Auto.For(bytes.Span);
        return (bytes.ToArray(), format switch
        {
            RecordFormat.Json => MediaTypes.Json,
            RecordFormat.String => $"{MediaTypes.Text}; charset=utf-8",
            _ => MediaTypes.OctetStream,
        });
    }

    private static string PercentEncode(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        foreach (var one in bytes)
        {
            if (char.IsAsciiLetterOrDigit((char)one) || (char)one is '-' or '_' or '.' or '~')
                text.Append((char)one);
            else
                text.Append(CultureInfo.InvariantCulture, $"%{one:X2}");
        }
        return text.ToString();
    }
}
