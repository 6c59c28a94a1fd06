using Platform.Dashboard.Shared;
using Platform.Operations.Records;

namespace Platform.Dashboard.Features.Messages;

/// <summary>The records of a cluster for one person: each question is refused when that person may not read messages.</summary>
internal sealed class GuardedRecords(IRecordSource records, Viewer viewer) : IRecordSource
{
    public Task<IReadOnlyDictionary<int, LogRange?>> RangesAsync(string topic, IReadOnlyCollection<int>? partitions, CancellationToken cancellation) =>
        Allowed().RangesAsync(topic, partitions, cancellation);

    public Task<IReadOnlyDictionary<int, long>> OffsetsAtAsync(
        string topic, IReadOnlyCollection<int> partitions, long timestampMs, CancellationToken cancellation) =>
        Allowed().OffsetsAtAsync(topic, partitions, timestampMs, cancellation);

    public Task<FetchedData> FetchAsync(string topic, IReadOnlyList<FetchFrom> from, int maxBytes, CancellationToken cancellation) =>
        Allowed().FetchAsync(topic, from, maxBytes, cancellation);

    private IRecordSource Allowed() =>
        viewer.WhyNotRead() is { } reason ? throw new KafkaException(ErrorCode.TopicAuthorizationFailed, reason) : records;
}
