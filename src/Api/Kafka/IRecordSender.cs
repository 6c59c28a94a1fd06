using Platform.Client.Producing;

namespace Platform.Api.Kafka;

/// <summary>Sends the records of a produce request.</summary>
internal interface IRecordSender
{
    /// <summary>Accepts a record. Its result must not be awaited before <see cref="FlushAsync"/>.</summary>
    /// <param name="record">The record.</param>
    /// <param name="accepted">Completes when the record's memory may be reused.</param>
    /// <param name="cancellation">Cancels the wait for metadata or buffer memory.</param>
    ValueTask<RecordMetadata> SendAsync(in ProducerRecord record, out Task accepted, CancellationToken cancellation);

    /// <summary>Called in place of <see cref="SendAsync"/> for a record of the request that is rejected.</summary>
    void CountRejected();

    /// <summary>Called after the last record of the request.</summary>
    Task FlushAsync();
}
