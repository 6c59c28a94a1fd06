using Platform.Api.Queues;
using Platform.Dashboard.Monitoring;
using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Features.Queues;

/// <summary>A page of dead letters.</summary>
/// <param name="Letters">The dead letters, without their records.</param>
/// <param name="Values">The masked values that the user may read, by offset.</param>
/// <param name="NextOffset">The start of the next page, or null after the last page.</param>
internal sealed record DeadLetterPage(
    IReadOnlyList<DeadLetter> Letters, IReadOnlyDictionary<long, ContentPreview> Values, long? NextOffset);

/// <summary>
/// Lists dead letters for one user. It discards the records in the proxy's response and reads them as the topic browser
/// does, so that one code path applies the roles and the masking rules.
/// </summary>
internal sealed class DeadLetterReader(QueueConnection connection, RecordScanner scanner)
{
    /// <summary>The only partition of a dead-letter topic.</summary>
    public const int Partition = 0;

    public const int PageSize = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxScanTime = TimeSpan.FromSeconds(2);

    public Task<(DeadLetterPage? Page, string? Error)> ReadAsync(QueueDescription queue, long fromOffset) =>
        connection.Within(Timeout).AskAsync("list the dead letters", async token =>
        {
            var list = await connection.Client.ListDeadLettersAsync(queue.QueueName, fromOffset, PageSize, token);
            var letters = list.Data.Select(letter => letter with { Record = default }).ToList();
            var offsets = letters.Select(letter => letter.Offset).ToHashSet();
            var values = await ReadValuesAsync(queue.DeadLetterTopicName, offsets, token);
            return new DeadLetterPage(letters, values, list.NextOffset);
        });

    private async Task<Dictionary<long, ContentPreview>> ReadValuesAsync(
        string topic, HashSet<long> offsets, CancellationToken cancellation)
    {
        if (offsets.Count == 0)
            return [];
        var request = new ScanRequest(topic, ScanStart.At(offsets.Min()))
        {
            Partitions = [Partition],
            Filter = new OffsetFilter(offsets),
            MaxRecords = offsets.Count,
            MaxTime = MaxScanTime,
        };
        try
        {
            var page = await scanner.ReadAsync(request, RecordRow.With(), cancellation: cancellation);
            return page.Items.ToDictionary(row => row.Offset, row => row.Value);
        }
        catch (KafkaException)
        {
            // The list is useful without values, and the page of a dead letter shows why it cannot be read.
            return [];
        }
    }

    private sealed class OffsetFilter(HashSet<long> offsets) : IRecordFilter
    {
        public bool Matches(RecordView record) => offsets.Contains(record.Offset);
    }
}
