using System.Text;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.State;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>
/// A record of the dead-letter topic: a copy of the original, whose headers are followed by those of KIP-1191 and four
/// of our own. Brokers write the same format, without those four.
/// </summary>
/// <param name="Original">The original record.</param>
/// <param name="HasCopy">False if only the location of the original is known.</param>
/// <param name="Cause">One of <see cref="DeadLetterCauses"/>.</param>
/// <param name="Error">The error of the last attempt.</param>
/// <param name="Attempts">Deliveries since the last redrive.</param>
/// <param name="Redrives">How often the message has been redriven.</param>
internal sealed record DeadLetterRecord(
    ConsumeResult Original, bool HasCopy, string Cause, string? Error, int Attempts, int Redrives)
{
    private const string Prefix = "__dlq.errors.";
    private const string TopicHeader = Prefix + "topic";
    private const string PartitionHeader = Prefix + "partition";
    private const string OffsetHeader = Prefix + "offset";
    private const string GroupHeader = Prefix + "group";
    private const string AttemptsHeader = Prefix + "delivery.count";
    private const string ErrorHeader = Prefix + "message";
    private const string CauseHeader = Prefix + "cause";
    private const string TimestampHeader = Prefix + "timestamp";
    private const string RedrivesHeader = Prefix + "redrives";
    private const string CopiedHeader = Prefix + "copied";

    /// <summary>Returns null for a record that is not a dead letter of this queue.</summary>
    public static DeadLetterRecord? Parse(QueueDefinition queue, in ConsumeResult stored)
    {
        var headers = stored.Headers.ToArray();
        // The original may itself be a dead letter of another queue.
        var first = Array.FindLastIndex(headers, static header => header.Key == TopicHeader);
        if (first < 0)
            return null;
        var own = headers[first..];
        if (TextOf(own, GroupHeader) != queue.Name || TextOf(own, TopicHeader) is not { } topic)
            return null;
        var original = stored with
        {
            TopicPartition = new(topic, (int)(NumberOf(own, PartitionHeader) ?? 0)),
            Offset = NumberOf(own, OffsetHeader) ?? -1,
            Timestamp = NumberOf(own, TimestampHeader) ?? stored.Timestamp,
            Headers = stored.Headers.Take(first),
        };
        // A broker's letter without a copy looks like that of a record with neither key nor value.
        var hasCopy = NumberOf(own, CopiedHeader) == 1 || (stored.Key ?? stored.Value) is not null;
        return new(original, hasCopy, TextOf(own, CauseHeader) ?? DeadLetterCauses.ShareGroup, TextOf(own, ErrorHeader),
            (int)(NumberOf(own, AttemptsHeader) ?? 0), (int)(NumberOf(own, RedrivesHeader) ?? 0));
    }

    /// <summary>The record gets a new timestamp, so that its retention counts from now.</summary>
    public ProducerRecord ToRecord(QueueDefinition queue) => new(queue.DeadLetters.Topic, Original.Value, Original.Key)
    {
        Partition = queue.DeadLetters.Partition,
        Headers = (RecordHeader[])
        [
            .. Original.Headers.ToArray(),
            Header(TopicHeader, Original.TopicPartition.Topic),
            Header(PartitionHeader, Original.TopicPartition.Partition),
            Header(OffsetHeader, Original.Offset),
            Header(GroupHeader, queue.Name),
            Header(AttemptsHeader, Attempts),
            Header(ErrorHeader, Error),
            Header(CauseHeader, Cause),
            Header(TimestampHeader, Original.Timestamp),
            Header(RedrivesHeader, Redrives),
            Header(CopiedHeader, HasCopy ? 1 : 0),
        ],
    };

    private static RecordHeader Header(string name, long value) =>
        Header(name, value.ToString(CultureInfo.InvariantCulture));

    private static RecordHeader Header(string name, string? value) =>
        new(name, value is null ? null : Encoding.UTF8.GetBytes(value));

    private static string? TextOf(RecordHeader[] headers, string name) =>
        Array.Find(headers, header => header.Key == name).Value is { } text ? Encoding.UTF8.GetString(text.Span) : null;

    private static long? NumberOf(RecordHeader[] headers, string name) =>
        long.TryParse(TextOf(headers, name), CultureInfo.InvariantCulture, out var number) ? number : null;
}
