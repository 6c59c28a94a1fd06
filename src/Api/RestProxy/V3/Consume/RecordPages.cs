using System.Buffers;
using System.Text;
using Platform.Api.Http;
using Platform.Api.RestProxy.Reading;
using Platform.Api.Serialization;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Fills and sends one page of records.</summary>
internal sealed class RecordPages(HttpContext context, ConsumeQuery query)
{
    /// <summary>How long records that exist are waited for, whatever wait_ms says. A first read would be empty otherwise.</summary>
    private static readonly TimeSpan FirstFetch = TimeSpan.FromSeconds(5);

    /// <summary>How soon a page notices that only aborted records and markers lay before the end.</summary>
    private static readonly TimeSpan HoleCheck = TimeSpan.FromMilliseconds(100);

    private readonly ArrayBufferWriter<byte> _records = new();
    private readonly SchemaSerializer _serializer = context.RequestServices.GetRequiredService<SchemaSerializer>();
    private readonly TimeProvider _time = context.RequestServices.GetRequiredService<TimeProvider>();
    private int _count;

    /// <summary>Returns with the first records that match, when the time is up, or when the proxy shuts down.</summary>
    public Task FillAsync(RecordReader reader, TimeSpan wait) =>
        context.RunUntilStoppingAsync(cancellation => FillAsync(reader, wait, cancellation));

    /// <param name="position">The position after the page.</param>
    /// <param name="self">The URL of the route.</param>
    /// <param name="next">The URL of the next page, or null if it has none.</param>
    public Task WriteAsync(PositionVector position, string self, string? next)
    {
        var links = $$"""{"self":"{{self}}","next":{{(next is null ? "null" : $"\"{next}\"")}}}""";
        var head = $$"""{"kind":"KafkaRecordList","metadata":{{links}},"position":"{{position}}","data":[""";
        context.Response.ContentType = MediaTypes.Json;
        byte[] body = [.. Encoding.UTF8.GetBytes(head), .. _records.WrittenSpan, .. "]}"u8];
        return AnswerBody.WriteAsync(context, body);
    }

    private static long SizeOf(in ConsumeResult record) => (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);

    private async Task FillAsync(RecordReader reader, TimeSpan wait, CancellationToken cancellation)
    {
        using var writer = new RecordWriter(_records, _serializer, query.Keys, query.Values);
        var started = _time.GetTimestamp();
        while (_count < query.MaxRecords)
        {
            var isAtEnd = reader.IsAtEnd;
            var left = (isAtEnd || wait > FirstFetch ? wait : FirstFetch) - _time.GetElapsedTime(started);
            if (left < TimeSpan.Zero)
                return;
            var timeout = isAtEnd || left < HoleCheck ? left : HoleCheck;
            var polled = await reader.PollAsync(_count > 0 ? TimeSpan.Zero : timeout, cancellation);
            if (!await AddAsync(polled, reader.Position, writer))
                return;
            reader.SkipHoles();
            if (polled.Count == 0 && _count > 0)
                return;
        }
    }

    // Returns false if the page is full before the last record.
    private async ValueTask<bool> AddAsync(IReadOnlyList<ConsumeResult> polled, PositionVector position, RecordWriter writer)
    {
        foreach (var record in polled)
        {
            await _serializer.AuthorizeAsync(record, context.RequestAborted);
            if (query.Filter.Matches(record, _serializer))
            {
                // One record larger than the limit is returned alone, or it could never be read.
                if (_count == query.MaxRecords || (_count > 0 && _records.WrittenCount + SizeOf(record) > query.MaxBytes))
                    return false;
                if (_count++ > 0)
                    _records.Write(","u8);
                writer.Write(record);
            }
            position.Advance(record.TopicPartition.Partition, record.Offset + 1);
        }
        return true;
    }
}
