using Platform.Operations.Records;

namespace Platform.Dashboard.History;

/// <summary>The read requests to the history topic. Each error is thrown, so that none is taken for a gap.</summary>
internal sealed class HistoryLog(string topic, AdminClient admin, IRecordSource source)
{
    private const int FetchBytes = 16 * 1024;

    public string Topic => topic;

    /// <summary>The history topic that belongs to <c>console.topic</c>; null if no history is stored.</summary>
    public static HistoryLog? Of(DashboardOptions options, AdminClient admin, IRecordSource source) =>
        TopicOf(options) is { } topic ? new HistoryLog(topic, admin, source) : null;

    public static string? TopicOf(DashboardOptions options) =>
        options is { ConsoleTopic: { } consoleTopic, StoresHistory: true } ? $"{consoleTopic}-history" : null;

    public async Task<ListOffsetsResult> FindAsync(HistoryLevel level, OffsetSpec spec, CancellationToken cancellation)
    {
        var partition = new TopicPartition(topic, level.Partition);
        var found = (await admin.ListOffsetsAsync([partition], spec, cancellation))[partition];
        KafkaException.ThrowIfError(found.Error, $"listing the offsets of {partition}");
        return found;
    }

    /// <summary>Returns at least one record batch, and the log start offset.</summary>
    public async Task<(byte[] Batches, long StartOffset)> FetchAsync(
        HistoryLevel level, long offset, CancellationToken cancellation)
    {
        FetchFrom[] from = [new(level.Partition, offset, IsStable: false)];
        using var response = await source.FetchAsync(topic, from, FetchBytes, cancellation);
        var data = response.Partitions.Single();
        KafkaException.ThrowIfError(data.Error, $"reading {topic}-{level.Partition}");
        return (data.Records.ToArray(), data.Start);
    }
}
