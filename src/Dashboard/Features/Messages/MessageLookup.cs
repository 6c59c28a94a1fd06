using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Features.Messages;

/// <summary>Fetches one message, or returns an error for the page.</summary>
internal static class MessageLookup
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Fetches the message at a position such as 3-42 (partition and offset) and converts it with <paramref name="shape"/>.</summary>
    public static async Task<(T? Message, string? Error)> FindAsync<T>(
        RecordScanner scanner, string topic, string place, ContentFormats formats, Func<RecordView, T> shape)
    {
        var dash = place.IndexOf('-', StringComparison.Ordinal);
        if (dash < 0 || !int.TryParse(place.AsSpan(0, dash), NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            || !long.TryParse(place.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var offset))
            return (default, "The URL does not contain a valid partition and offset.");
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            return await scanner.FindAsync(topic, partition, offset, formats, shape, timeout.Token) is [var found] ? (found, null)
                : (default, "No message has this offset. Retention or compaction may have deleted it, or it has not been produced yet.");
        }
        catch (KafkaException error)
        {
            return (default, error.Message);
        }
        catch (OperationCanceledException)
        {
            return (default, $"The broker did not respond within {Timeout.TotalSeconds:0} seconds.");
        }
    }
}
