using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Admin;

namespace Platform.Dashboard.Features.Topics;

/// <summary>Reads the brokers' client tables.</summary>
internal static class TopicClientCommands
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);

    /// <summary>Polls the clients of the topics, or of all topics for null.</summary>
    public static SharedAnswer<TopicClientList> Watch(TimeProvider time, IReadOnlyList<string>? topics) => new(
        time, PollInterval, "list the clients",
        (admin, cancellation) => admin.DescribeTopicClientsAsync(topics, cancellation));

    /// <summary>Adds the recent clients of the topics to the confirmation of their deletion.</summary>
    public static async Task<Confirmation> WithClientsAsync(
        this ClusterCommands commands, Confirmation delete, IReadOnlyList<string> topics)
    {
        var (list, error) = await commands.AskAsync(
            "list the clients", (admin, cancellation) => admin.DescribeTopicClientsAsync(topics, cancellation));
        List<string> warnings = list is null
            ? [error!]
            : [.. TopicClientText.Summary(list.Clients), .. TopicClientText.Gaps(list)];
        if (warnings.Count == 0)
            return delete with { Warning = $"{delete.Warning} {TopicClientText.NoClients(list!)}".TrimStart() };
        return delete with { Losses = cluster => [.. delete.Losses(cluster), .. warnings] };
    }
}
