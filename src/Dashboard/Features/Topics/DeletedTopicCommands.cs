using Platform.Dashboard.Actions;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Topics;

/// <summary>Undeletes and purges deleted topics.</summary>
internal static class DeletedTopicCommands
{
    /// <summary>Returns the error message, or null, and the error code, which determines the options that the dialog offers.</summary>
    public static async Task<(string? Error, ErrorCode Code)> UndeleteTopicAsync(
        this ClusterCommands commands, DeletedTopicListing topic, string name, UndeleteOptions options, IReadOnlyList<string> maskingRules)
    {
        var what = name == topic.Name ? "undelete the topic" : $"undelete the topic as {name}";
        if (options.Replace)
            what += " and delete the existing one";
        if (options.Force)
            what += " (forced)";
        var code = ErrorCode.None;
        var error = await commands.ChangeAsync(Change.Topic, topic.Name, what, async (admin, cancellation) =>
        {
            // Masking rules select topics by name, so another name would reveal the masked fields.
            if (maskingRules.Select(MaskingRule.Parse).FirstOrDefault(rule => rule.Covers(topic.Name) && !rule.Covers(name)) is { } rule)
                throw new KafkaException(ErrorCode.PolicyViolation, $"a masking rule applies to it, so the new name must also match {rule.Topics}");
            var losesPrefix = MaskingRule.IsDeadLetterTopic(topic.Name) && !MaskingRule.IsDeadLetterTopic(name);
            if (losesPrefix && maskingRules.Count > 0)
                throw new KafkaException(ErrorCode.PolicyViolation,
                    "masking rules may apply to its dead letters, so the new name must also match dlq.*");
            try
            {
                await admin.UndeleteTopicAsync(topic.Id, name, options, cancellation);
            }
            catch (KafkaException failure)
            {
                code = failure.Code;
                throw;
            }
        });
        return (error, code);
    }

    public static Task<string?> PurgeDeletedTopicAsync(this ClusterCommands commands, DeletedTopicListing topic) =>
        commands.ChangeAsync(Change.Topic, topic.Name, "purge the deleted topic", (admin, cancellation) =>
            admin.PurgeDeletedTopicAsync(topic.Id, cancellation));

    /// <summary>Completes the confirmation of a deletion: it states whether the deletion can be undone, and offers a permanent one.</summary>
    /// <param name="commands">Asks the cluster whether undelete is on.</param>
    /// <param name="delete">The confirmation of the ordinary deletion.</param>
    /// <param name="topics">The topics to delete.</param>
    /// <param name="deletePermanently">The action if the user chooses a permanent deletion.</param>
    public static async Task<Confirmation> WithUndeleteAsync(
        this ClusterCommands commands, Confirmation delete, IReadOnlyList<string> topics, Func<Task<string?>> deletePermanently)
    {
        var subject = topics.Count == 1 ? "the topic with its" : "these topics with their";
        var contents = $"{subject} records, configs and committed offsets";
        var permanent = delete with { Title = "Delete permanently", Act = deletePermanently, Warning = $"This permanently deletes {contents}." };
        var (deleted, _) = await commands.AskAsync("list the deleted topics", (admin, cancellation) => admin.ListDeletedTopicsAsync(topics[0], cancellation));
        if (deleted?.DisabledReason is { } reason)
            return permanent with { Title = delete.Title, Warning = $"{permanent.Warning} Undelete is off: {reason}." };
        return delete with
        {
            Warning = deleted is null
                ? $"This deletes {contents}. The cluster did not report whether that can be undone."
                : $"For a limited time, you can restore {contents} on the Recently deleted page.",
            Alternative = ("Delete permanently, without undelete", permanent),
        };
    }
}
