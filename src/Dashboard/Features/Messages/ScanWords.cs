using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Messages;

/// <summary>What was read, in words.</summary>
internal static class ScanWords
{
    /// <summary>While it goes on.</summary>
    public static string Progress(ScanReport report) =>
        $"Found {Fmt.Count(report.Found)} of {Words.Count(report.Records, "message")} scanned so far ({Fmt.Bytes(report.Bytes)})";

    /// <summary>When it has ended.</summary>
    public static string Summary(ScanReport report, bool isSearch)
    {
        var seconds = report.Elapsed.TotalSeconds < 1 ? "in less than a second" : $"in {Fmt.Duration((long)report.Elapsed.TotalMilliseconds)}";
        var scanned = isSearch ? $"· scanned {Words.Count(report.Records, "message")} ({Fmt.Bytes(report.Bytes)}) {seconds} " : "";
        return $"{scanned}· {End(report.End)}";
    }

    private static string End(ScanEnd? end) => end switch
    {
        ScanEnd.Full => "more may be available",
        ScanEnd.TimeUp => "the scan timed out",
        ScanEnd.Cancelled => "the scan was stopped",
        _ => "no more messages",
    };
}
