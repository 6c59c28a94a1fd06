using System.Diagnostics;
using System.Text;
using Platform.Client.Diagnostics;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Api.Kafka;

/// <summary>The W3C trace context of an HTTP request, as headers for the records that the request produces.</summary>
internal sealed class TraceHeaders
{
    /// <summary>The length that W3C Trace Context asks to propagate. A longer value is left out, because every record would repeat it.</summary>
    private const int MaxTraceStateLength = 512;

    private static readonly TraceHeaders None = new([]);

    private readonly RecordHeader[] _headers;

    private TraceHeaders(RecordHeader[] headers) => _headers = headers;

    /// <summary>The request's span if this process traces, and otherwise the caller's. A missing or invalid context gives no headers.</summary>
    public static TraceHeaders Of(HttpContext context)
    {
        if (Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id } span)
            return From(span.ParentId is null ? WithSampledFlagOnly(id, span.Recorded) : id, span.TraceStateString);
        var request = context.Request.Headers;
        var parent = request.TraceParent.ToString();
        return ActivityContext.TryParse(parent, traceState: null, out _) ? From(parent, request.TraceState) : None;
    }

    /// <summary>Appends the headers. A record that has its own <c>traceparent</c> stays unchanged.</summary>
    public ProducerRecord AddTo(in ProducerRecord record)
    {
        if (_headers.Length == 0)
            return record;
        foreach (var header in record.Headers.Span)
        {
            if (header.Key == KafkaTelemetry.TraceParentHeader)
                return record;
        }
        RecordHeader[] headers = [.. record.Headers.Span, .. _headers];
        return record with { Headers = headers };
    }

    // The SDK sets the optional "random" flag on a new trace. Older versions of opentelemetry-go discard a header that has it.
    private static string WithSampledFlagOnly(string parent, bool isSampled) => parent[..^2] + (isSampled ? "01" : "00");

    private static TraceHeaders From(string parent, string? state)
    {
        var parentHeader = new RecordHeader(KafkaTelemetry.TraceParentHeader, Encoding.UTF8.GetBytes(parent));
        if (state is not { Length: > 0 and <= MaxTraceStateLength })
            return new([parentHeader]);
        return new([parentHeader, new RecordHeader(KafkaTelemetry.TraceStateHeader, Encoding.UTF8.GetBytes(state))]);
    }
}
