using System.Text.Json;

namespace Platform.Api.Queues;

/// <summary>A page of the dead letters that have not been redriven, oldest first.</summary>
/// <param name="Data">The dead letters.</param>
/// <param name="NextOffset">The from_offset of the next page, or null after the last page.</param>
public sealed record DeadLetterList(IReadOnlyList<DeadLetter> Data, long? NextOffset = null);

/// <summary>A message that the queue no longer delivers.</summary>
/// <param name="Offset">The offset in the dead-letter topic, which identifies the dead letter.</param>
/// <param name="FailedAt">When the message became a dead letter.</param>
/// <param name="Cause">REJECTED, MAX_ATTEMPTS, RECORD_DELETED or SHARE_GROUP.</param>
/// <param name="Error">The error of the last attempt.</param>
/// <param name="Attempts">Deliveries since the message was produced or last redriven.</param>
/// <param name="Redrives">How often the message has been redriven before.</param>
/// <param name="Record">The original record, as messages:receive returns it.</param>
public sealed record DeadLetter(
    long Offset, DateTimeOffset FailedAt, string Cause, string? Error, int Attempts, int Redrives, JsonElement Record);

/// <summary>Selects dead letters to return to their queue. Either offsets or all is required.</summary>
/// <param name="Offsets">The offsets of the dead letters.</param>
/// <param name="All">Selects all dead letters, except those that have been redriven three times.</param>
/// <param name="Cause">Selects only dead letters with this cause.</param>
/// <param name="FromOffset">The next_offset of the previous response.</param>
/// <param name="EndOffset">The end_offset of the preview or previous response. It excludes newer dead letters.</param>
/// <param name="DryRun">Previews the result without changing anything.</param>
public sealed record RedriveRequest(
    IReadOnlyList<long>? Offsets = null, bool? All = null, string? Cause = null, long? FromOffset = null,
    long? EndOffset = null, bool? DryRun = null);

/// <summary>The result or the preview of a redrive.</summary>
/// <param name="Count">Dead letters that were returned to the queue, or would be.</param>
/// <param name="Skipped">Selected dead letters that are gone, or whose message was redriven too often.</param>
/// <param name="EndOffset">The offset before which dead letters were selected.</param>
/// <param name="NextOffset">The from_offset with which to continue, or null if the redrive is complete.</param>
public sealed record RedriveResponse(int Count, int Skipped, long EndOffset, long? NextOffset = null);

/// <summary>The values of <see cref="DeadLetter.Cause"/>.</summary>
public static class DeadLetterCauses
{
    /// <summary>A worker rejected the message.</summary>
    public const string Rejected = "REJECTED";

    /// <summary>The last attempt failed or timed out.</summary>
    public const string MaxAttempts = "MAX_ATTEMPTS";

    /// <summary>Retention, compaction or a user deleted the record before the message was finished.</summary>
    public const string RecordDeleted = "RECORD_DELETED";

    /// <summary>A broker wrote the dead letter, as for a record that a Kafka share consumer rejected.</summary>
    public const string ShareGroup = "SHARE_GROUP";

    /// <summary>All causes.</summary>
    public static IReadOnlyList<string> All { get; } = [Rejected, MaxAttempts, RecordDeleted, ShareGroup];
}
