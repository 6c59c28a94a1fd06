using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>What goes with schemas, in figures of the moment.</summary>
internal static class SchemaLosses
{
    public const string Softly = "This is a soft delete. Producers can no longer look up the schema, but consumers can still decode existing records.";
    public const string ForGood = "This cannot be undone. Consumers can no longer decode records that were written with the schema.";

    /// <summary>What is lost with a version, or with the whole subject.</summary>
    public static IReadOnlyList<string> Of(ClusterSnapshot? cluster, SubjectDetails subject, int? version, bool forGood)
    {
        var count = forGood ? subject.Versions.Count : subject.Versions.Count - subject.Deleted.Count;
        var losses = new List<string> { version is { } number ? $"Version {number} of {Words.Count(count, "version")}." : $"{Words.Count(count, "version")}." };
        if (SchemaText.TopicOf(subject.Name) is { } name && cluster?.Topic(name) is { } topic)
            losses.Add($"The topic {name} holds about {Fmt.Count(topic.Messages)} {(topic.Messages == 1 ? "record" : "records")}"
                + (topic.MessagesPerSecond > 0 ? $" and is receiving {Fmt.Rate(topic.MessagesPerSecond)}." : "."));
        return losses;
    }
}
