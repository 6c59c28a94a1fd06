using Platform.Api.Http;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.Reading;

/// <summary>The errors of a read whose position no longer fits its topic.</summary>
internal static class ReadProblems
{
    private const int TopicReplacedCode = 41001;
    private const int RecordsDeletedCode = 41002;
    private const string Remedy = "To continue at the oldest record, set skip_missing=true.";

    /// <summary>Without ids, only an unknown partition shows it. With equal ids, such a partition was just added.</summary>
    public static bool IsOfOtherTopic(this PositionVector position, TopicMetadata topic) =>
        position.TopicId == Uuid.Zero || topic.Id == Uuid.Zero
            ? position.Next.Keys.Any(partition => topic.Partition(partition) is null)
            : position.TopicId != topic.Id;

    public static ProblemException TopicReplaced(string topic) => new(TopicReplacedCode,
        $"The position belongs to another topic, or to an earlier topic named {topic}. {Remedy}");

    public static ProblemException RecordsDeleted(TopicPartition partition, long offset, long logStart) => new(RecordsDeletedCode,
        $"The offsets {offset} to {logStart - 1} of {partition} were deleted before they were read. {Remedy}");

    public static ProblemException OutOfRange(string topic) => new(RecordsDeletedCode,
        $"Records of {topic} were deleted or truncated while it was being read. {Remedy}");

    public static ProblemException CommitBeyondEnd(TopicPartition partition, long offset, long end) => new(40002,
        $"The group's offset {offset} of {partition} is beyond the log end offset, {end}. Reset it with offsets:reset. {Remedy}");

    public static ProblemException BeyondEnd(TopicPartition partition, long offset, long end) =>
        new(40002, $"Offset {offset} of {partition} is beyond the log end offset, {end}.");
}
