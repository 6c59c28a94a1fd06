using System.Text;
using Platform.Api.Http;
using Platform.Api.RestProxy.Reading;
using Platform.Api.Serialization;
using Platform.Client.Consuming;
using Platform.Protocol.Compression;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Fills and sends one page of records.</summary>
internal sealed class RecordPages(HttpContext context, ConsumeQuery query) : IDisposable
{
    private readonly PooledBuffer _records = new();
    private readonly SchemaSerializer _serializer = context.RequestServices.GetRequiredService<SchemaSerializer>();
    private int _count;
    private int _filteredOut;

    /// <summary>Returns with the first records that match, when the time is up, or when the proxy shuts down.</summary>
    public async Task FillAsync(TopicOffsets offsets, PositionVector position, TimeSpan wait)
    {
        var readers = context.RequestServices.GetRequiredService<PageReaders>();
        using var reader = await readers.OpenAsync(offsets, position, wait, query.MaxBytes, context.RequestAborted);
        await context.RunUntilStoppingAsync(cancellation => FillAsync(reader, cancellation));
    }

    /// <param name="position">The position after the page.</param>
    /// <param name="self">The URL of the route.</param>
    /// <param name="next">The URL of the next page, or null if it has none.</param>
    public async Task WriteAsync(PositionVector position, string self, string? next)
    {
        var links = $$"""{"self":"{{self}}","next":{{(next is null ? "null" : $"\"{next}\"")}}}""";
        var head = $$"""{"kind":"KafkaRecordList","metadata":{{links}},"position":"{{position}}","data":[""";
        context.Response.ContentType = MediaTypes.Json;
        using var body = new PooledBuffer(Encoding.UTF8.GetByteCount(head) + _records.Length + "]}"u8.Length);
        Encoding.UTF8.GetBytes(head, body);
        body.Write(_records.WrittenSpan);
        body.Write("]}"u8);
        _records.Dispose();
        await AnswerBody.WriteAsync(context, body.Written);
    }

    public void Dispose() => _records.Dispose();

    private static long SizeOf(in ConsumeResult record) => (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);

    private async Task FillAsync(PageReader reader, CancellationToken cancellation)
    {
        using var writer = new RecordWriter(_records, _serializer, query.Keys, query.Values);
        // A filter gets larger fetches the more it rejects. Its first matches do not wait for a long scan.
        while (_count < query.MaxRecords && (_count == 0 || _filteredOut < RecordReader.MostRecords))
        {
            var wanted = query.MaxRecords - _count + _filteredOut;
            var records = await reader.ReadAsync(wanted, hasRecords: _count > 0, cancellation);
            if (records is null || !await AddAsync(records, reader, writer))
                return;
            reader.SkipRest();
        }
    }

    // Returns false if the page is full before the last record.
    private async ValueTask<bool> AddAsync(IReadOnlyList<ConsumeResult> records, PageReader reader, RecordWriter writer)
    {
        foreach (var record in records)
        {
            await _serializer.AuthorizeAsync(record, context.RequestAborted);
            if (!query.Filter.Matches(record, _serializer))
            {
                _filteredOut++;
                reader.Advance(record);
                continue;
            }
            // One record larger than the limit is returned alone, or it could never be read.
            if (_count == query.MaxRecords || (_count > 0 && _records.Length + SizeOf(record) > query.MaxBytes))
                return false;
            if (_count++ > 0)
                _records.Write(","u8);
            writer.Write(record);
            reader.Advance(record);
        }
        return true;
    }
}
