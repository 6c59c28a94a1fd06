using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Operations.Records;

namespace Platform.Dashboard.Tests.Records;

/// <summary>Short ways to read a <see cref="FakeTopic"/>.</summary>
internal static class Scans
{
    public static RecordScanner Scanner(this IRecordSource source, params MaskingRule[] masks) =>
        new(source, new RecordDecoder(null), masks, TimeProvider.System);

    public static Task<ScanPage<string>> ReadAsync(
        this FakeTopic topic, ScanStart start, int maxRecords = 100, Func<ScanRequest, ScanRequest>? change = null,
        CancellationToken cancellation = default)
    {
        var request = new ScanRequest("orders", start) { MaxRecords = maxRecords };
        return topic.Scanner().ReadAsync(change?.Invoke(request) ?? request, Text, cancellation: cancellation);
    }

    /// <summary>Every page up to the last one.</summary>
    public static async Task<List<T>> ReadAllAsync<T>(this RecordScanner scanner, ScanRequest request, Func<RecordView, T> shape)
    {
        var all = new List<T>();
        while (true)
        {
            var page = await scanner.ReadAsync(request, shape);
            all.AddRange(page.Items);
            if (page.Next is null || page.Report.End == ScanEnd.EndOfLog)
                return all;
            // As it comes back from an address.
            request = request with { Start = ScanStart.After(ScanPosition.TryParse(page.Next.ToString())!) };
        }
    }

    private static string Text(RecordView record) => record.Value.RawBytes is { } value ? Encoding.UTF8.GetString(value.Span) : "null";
}
