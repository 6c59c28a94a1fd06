using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Admin;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Topics;

/// <summary>What can be done with topics.</summary>
internal static class TopicCommands
{
    public static Task<string?> CreateTopicAsync(this ClusterCommands commands, NewTopic topic, bool onlyCheck = false) =>
        commands.ChangeAsync(Change.Topic, topic.Name, "create the topic", (admin, cancellation) =>
            admin.CreateTopicsAsync([topic], onlyCheck, cancellation).ThrowIfAnyFailed());

    public static Task<string?> DeleteTopicAsync(this ClusterCommands commands, string topic) =>
        commands.ChangeAsync(Change.Topic, topic, "delete the topic", (admin, cancellation) =>
            admin.DeleteTopicsAsync([topic], cancellation).ThrowIfAnyFailed());

    public static Task<string?> DeleteTopicPermanentlyAsync(this ClusterCommands commands, string topic) =>
        commands.ChangeAsync(Change.Topic, topic, "delete the topic permanently", (admin, cancellation) =>
            admin.DeleteTopicsPermanentlyAsync([topic], cancellation).ThrowIfAnyFailed());

    public static Task<string?> AddPartitionsAsync(this ClusterCommands commands, string topic, int total) =>
        commands.ChangeAsync(Change.Topic, topic, "add partitions", (admin, cancellation) =>
            new TopicAlteration(topic, total, Configs: []).ApplyAsync(admin, cancellation));

    /// <summary>Deletes the oldest records of partitions, up to the offsets of a plan.</summary>
    public static Task<string?> PurgeAsync(this ClusterCommands commands, string topic, RecordDeletion plan) =>
        commands.ChangeAsync(Change.Records, topic, "delete the records", plan.ApplyAsync);

    /// <summary>Deletes all records that a topic has now.</summary>
    public static Task<string?> PurgeAllAsync(this ClusterCommands commands, string topic) =>
        commands.ChangeAsync(Change.Records, topic, "delete the records", async (admin, cancellation) =>
        {
            var plan = await RecordDeletion.PlanAsync(admin, topic, numbers: null, beforeOffset: null, beforeMs: null, cancellation);
            await plan.ApplyAsync(admin, cancellation);
        });

    /// <summary>What would be deleted of a topic: all that is there now, or what is older than a time.</summary>
    public static Task<(RecordDeletion? Answer, string? Error)> PlanPurgeAsync(this ClusterCommands commands, TopicState topic, long? olderThanMs) =>
        commands.AskAsync("list the offsets of the records to delete", (admin, cancellation) =>
            RecordDeletion.PlanAsync(admin, topic.Name, numbers: null, beforeOffset: null, olderThanMs, cancellation));

    public static Task<(IReadOnlyList<ConfigEntry>? Answer, string? Error)> SettingsAsync(this ClusterCommands commands, ConfigResource resource) =>
        commands.AskAsync("describe the configs", async (admin, cancellation) =>
        {
            var found = await admin.DescribeConfigsAsync([resource], includeSynonyms: true, includeDocumentation: true, cancellation: cancellation);
            KafkaException.ThrowIfError(found[0].Error, $"configs of {resource.Name}", found[0].ErrorMessage);
            return found[0].Entries;
        });
}
