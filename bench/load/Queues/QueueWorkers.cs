using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Platform.Load.Http;

namespace Platform.Load.Queues;

/// <summary>
/// Workers that receive messages and acknowledge or delay them. Each input line is a number of messages to handle, and
/// its output line is the seconds that they took. java/ShareWorkers.java is the counterpart.
/// </summary>
internal sealed class QueueWorkers(Arguments options)
{
    private const int MaxMessageBytes = 4096;

    private readonly string _server = options.Text("rest", "");
    private readonly string _queue = options.Text("queue", "");
    private readonly int _workers = options.Number("workers", 4);
    private readonly int _batch = options.Number("batch", 100);
    private readonly int _delayMs = options.Number("delay-ms", 0);
    private long _remaining;
    private long _finishedAt;

    private static ReadOnlySpan<byte> ReceiptField => "\"receipt\":"u8;

    public async Task RunAsync()
    {
        while (Console.ReadLine() is { } line)
        {
            _remaining = long.Parse(line, CultureInfo.InvariantCulture);
            var started = Stopwatch.GetTimestamp();
            var workers = Enumerable.Range(0, _workers)
                .Select(_ => Task.Factory.StartNew(Work, TaskCreationOptions.LongRunning));
            // The first failure ends the process, because the other workers would wait for its messages.
            await foreach (var worker in Task.WhenEach(workers))
                await worker;
            if (_remaining != 0)
                throw new InvalidDataException("The queue delivered more messages than were produced.");
            Console.WriteLine(Stopwatch.GetElapsedTime(started, _finishedAt).TotalSeconds);
        }
    }

    private void Work()
    {
        using var http = new BlockingHttp(_server, _batch * MaxMessageBytes);
        var receive = Request("receive", $$"""{"max_records":{{_batch}},"wait_ms":100}""");
        var receipts = new ArrayBufferWriter<byte>();
        var (action, delay) = _delayMs > 0 ? ("retry", $",\"delay_ms\":{_delayMs}") : ("acknowledge", "");
        while (Volatile.Read(ref _remaining) > 0)
        {
            var count = CopyReceipts(http.Exchange(receive), receipts);
            if (count == 0)
                continue;
            var list = Encoding.ASCII.GetString(receipts.WrittenSpan);
            var results = http.Exchange(Request(action, $$"""{"receipts":[{{list}}]{{delay}}}"""));
            if (results.Count("\"error_code\":200"u8) != count)
                throw new InvalidDataException($"messages:{action} failed: {Encoding.UTF8.GetString(results)}");
            if (Interlocked.Add(ref _remaining, -count) == 0)
                _finishedAt = Stopwatch.GetTimestamp();
        }
    }

    // A search is much cheaper than parsing the values, which contain no quotes.
    private static int CopyReceipts(ReadOnlySpan<byte> json, ArrayBufferWriter<byte> receipts)
    {
        receipts.ResetWrittenCount();
        var count = 0;
        while (json.IndexOf(ReceiptField) is >= 0 and var field)
        {
            json = json[(field + ReceiptField.Length)..];
            var closingQuote = json[1..].IndexOf((byte)'"') + 1;
            receipts.Write(count++ > 0 ? ","u8 : ""u8);
            receipts.Write(json[..(closingQuote + 1)]);
        }
        return count;
    }

    private byte[] Request(string action, string body) =>
        RawHttp.Request("POST", _server, $"/v3/queues/{_queue}/messages:{action}", "application/json", body);
}
