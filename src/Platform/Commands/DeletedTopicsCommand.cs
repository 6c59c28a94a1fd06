using System.Globalization;
using System.Net.Sockets;
using Platform.Client;
using Platform.Operations;

namespace Platform.Commands;

/// <summary>The verbs of `platform topics` that delete topics, and that list, undelete and purge deleted topics.</summary>
internal static class DeletedTopicsCommand
{
    private const string ListCommand = "'platform topics list --deleted'";

    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(5);

    private static readonly Argument<string> Topic = new("topic") { Description = "Name of the topic." };
    private static readonly Option<bool> Permanent = new("--permanent") { Description = "Remove the data immediately. The topic cannot be undeleted." };
    private static readonly Option<string> Id = new("--id") { Description = "Id of the deleted topic, if several have this name." };
    private static readonly Option<string> As = new("--as") { Description = "Undelete the topic under this name." };
    private static readonly Option<bool> All = new("--all") { Description = "Purge all deleted topics with this name." };

    private static readonly Option<bool> Replace = new("--replace")
    {
        Description = "Delete the topic that has the name now, in the same step. That deletion can be undone too. Stop its consumers first.",
    };

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Use the available replicas even if they may lack records, and abort the transactions that are open in the topic.",
    };

    private static readonly (string Title, Func<Row, object?> Cell)[] Columns =
    [
        ("TOPIC", r => r.Name), ("ID", r => r.Id), ("DELETED", r => r.DeletedAt), ("EXPIRES", r => r.ExpiresAt), ("DELETED BY", r => r.DeletedBy),
        ("PARTITIONS", r => r.Partitions), ("RECORDS", r => r.Records), ("SIZE", r => r.SizeBytes is { } size ? Words.Bytes(size) : null),
    ];

    public static Command Delete() => ClientCommand.ForAdmin(
        "delete", "Delete a topic. It can be undeleted for a limited time.", DeleteAsync, Topic, Permanent,
        TopicClientsCommand.IfUnused);

    public static Command Undelete() => ClientCommand.ForAdmin(
        "undelete", "Restore a deleted topic with its records, configs and group offsets.", UndeleteAsync, Topic, As, Id, Replace, Force);

    public static Command Purge() => ClientCommand.ForAdmin("purge", "Permanently remove the data of a deleted topic.", PurgeAsync, Topic, Id, All);

    /// <summary>`platform topics list --deleted`.</summary>
    public static async Task ListAsync(AdminClient admin, Output output, CancellationToken cancellation)
    {
        var deleted = await admin.ListDeletedTopicsAsync(cancellation: cancellation);
        output.Rows([.. deleted.Topics.Select(Row.Of)], Columns);
        if (deleted.DisabledReason is { } reason)
            Output.Warning($"undelete is off, so deletions are permanent: {reason}");
    }

    private static async Task DeleteAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Topic)!;
        await TopicClientsCommand.CheckBeforeDeletionAsync(admin, parsed, name, cancellation);
        if (parsed.GetValue(Permanent))
        {
            await DeletePermanentlyAsync(admin, parsed, name, output, cancellation);
            return;
        }
        await admin.DeleteTopicsAsync([name], cancellation).ThrowIfAnyFailed();
        var deleted = await TryListAsync(admin, name, cancellation);
        // While undelete is off, the list can still contain an earlier topic with this name.
        var latest = deleted is { DisabledReason: null, Topics: [var first, ..] } ? Row.Of(first) : null;
        var advice = $"{ListCommand} shows whether it can be undeleted";
        if (latest is not null)
            advice = $"to undo this before {latest.ExpiresAt}, unless a full disk purges it earlier, run: "
                + CommandFor(parsed, "undelete", name, deleted!.Topics.Count > 1 ? $"--id {latest.Id}" : null);
        else if (deleted?.DisabledReason is { } reason)
            advice = $"this cannot be undone: {reason}";
        output.Done($"deleted topic {name}\n{advice}",
            new { Topic = name, Deleted = true, latest?.Id, latest?.ExpiresAt, UndeleteDisabledReason = deleted?.DisabledReason });
    }

    private static async Task DeletePermanentlyAsync(AdminClient admin, ParseResult parsed, string name, Output output, CancellationToken cancellation)
    {
        var results = await admin.DeleteTopicsPermanentlyAsync([name], cancellation);
        var exists = results[0].Error != ErrorCode.UnknownTopicOrPartition;
        if (exists)
            results.ThrowIfAnyFailed();
        var earlier = (await TryListAsync(admin, name, cancellation))?.Topics.Count ?? 0;
        var purge = CommandFor(parsed, "purge", name, earlier > 1 ? All.Name : null);
        if (!exists && earlier > 0)
            throw new UnfinishedException($"topic {name} is already deleted; to remove its data now, run '{purge}'");
        results.ThrowIfAnyFailed();
        output.Done($"permanently deleted topic {name}", new { Topic = name, Deleted = true, Permanent = true });
        if (earlier > 0)
            Output.Warning($"the cluster still has the data of {Output.Count(earlier, "earlier topic")} with this name; to remove it, run '{purge}'");
    }

    private static async Task UndeleteAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var topic = Single(await FindAsync(admin, parsed, cancellation), $"choose one with {Id.Name}");
        var name = parsed.GetValue(As) ?? topic.Name;
        var options = new UndeleteOptions { Force = parsed.GetValue(Force) };
        // The first attempt never replaces, so that the result can say whether a topic was deleted.
        var id = await TryUndeleteAsync(admin, topic.Id, name, options, cancellation);
        var isReplaced = id is null && parsed.GetValue(Replace);
        if (isReplaced)
            id = await TryUndeleteAsync(admin, topic.Id, name, options with { Replace = true }, cancellation);
        if (id is null)
            throw new UnfinishedException($"a topic named {name} exists; choose another name with {As.Name} NAME. If clients keep auto-creating "
                + $"the topic, stop its consumers and use {Replace.Name}, which deletes the existing topic in the same step. "
                + "That can be undone too");
        var text = name == topic.Name ? $"undeleted topic {name}" : $"undeleted topic {topic.Name} as {name}";
        if (isReplaced)
            text += $"\ndeleted the topic that had this name; {ListCommand} shows it";
        output.Done(text, new { Topic = name, Id = id.ToString(), Undeleted = true, Replaced = isReplaced });
    }

    /// <summary>Returns the id of the undeleted topic, or null if the name is in use.</summary>
    private static async Task<Uuid?> TryUndeleteAsync(AdminClient admin, Uuid id, string name, UndeleteOptions options, CancellationToken cancellation)
    {
        try
        {
            return await admin.UndeleteTopicAsync(id, name, options, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAlreadyExists)
        {
            return null;
        }
        catch (KafkaException error) when (error.Code is ErrorCode.EligibleLeadersNotAvailable or ErrorCode.ConcurrentTransactions)
        {
            throw new UnfinishedException($"{error.Message}. To force it, add {Force.Name}");
        }
    }

    private static async Task PurgeAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        parsed.AllowOneOf(Id, All);
        var topics = await FindAsync(admin, parsed, cancellation);
        if (!parsed.GetValue(All))
            topics = [Single(topics, $"choose one with {Id.Name}, or purge all of them with {All.Name}")];
        foreach (var topic in topics)
            await admin.PurgeDeletedTopicAsync(topic.Id, cancellation);
        var name = topics[0].Name;
        output.Done(topics.Count == 1 ? $"purged deleted topic {name}" : $"purged {topics.Count} deleted topics named {name}",
            new { Topic = name, Purged = topics.Select(topic => topic.Id.ToString()) });
    }

    /// <summary>The deleted topics that match the name and --id; at least one.</summary>
    private static async Task<IReadOnlyList<DeletedTopicListing>> FindAsync(AdminClient admin, ParseResult parsed, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Topic)!;
        Uuid? id = parsed.GetValue(Id) is { } text ? Uuid.Parse(text) : null;
        var deleted = await admin.ListDeletedTopicsAsync(name, cancellation);
        var matches = deleted.Topics.Where(topic => id is null || topic.Id == id).ToList();
        if (matches.Count > 0)
            return matches;
        var missing = id is null ? $"no deleted topic is named {name}" : $"no deleted topic named {name} has the id {id}";
        throw new UnfinishedException(deleted.DisabledReason is { } reason
            ? $"{missing}, and undelete is off: {reason}"
            : $"{missing}; it may have expired or been purged, or you lack the Describe ACL for it. "
                + $"{ListCommand} shows the deleted topics");
    }

    // The latest topic with a name is often an empty one that a client auto-created, so no default is safe.
    private static DeletedTopicListing Single(IReadOnlyList<DeletedTopicListing> topics, string advice)
    {
        if (topics is [var only])
            return only;
        Output.ErrorRows(topics.Select(Row.Of), Columns);
        throw new CommandException($"{topics.Count} deleted topics are named {topics[0].Name}; {advice}");
    }

    /// <summary>Returns null if the lookup fails. It only adds advice to a deletion that has already happened.</summary>
    private static async Task<DeletedTopicList?> TryListAsync(AdminClient admin, string name, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(LookupTimeout);
        try
        {
            return await admin.ListDeletedTopicsAsync(name, limit.Token);
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException or TimeoutException or SocketException or IOException)
        {
            return null;
        }
    }

    private static string CommandFor(ParseResult parsed, string verb, string name, string? option)
    {
        // Without the same connection options, the command would reach another cluster.
        var connection = Connection.GivenOptions(parsed);
        // A name that starts with a hyphen would be parsed as an option.
        string?[] words = name.StartsWith('-') ? [verb, option, .. connection, "--", name] : [verb, name, option, .. connection];
        return $"platform topics {string.Join(' ', words.OfType<string>())}";
    }

    private sealed record Row(string Name, string Id, string DeletedAt, string ExpiresAt, string DeletedBy, int Partitions, long? Records, long? SizeBytes)
    {
        public static Row Of(DeletedTopicListing topic) => new(
            topic.Name, topic.Id.ToString(), Iso(topic.DeletedAt), Iso(topic.ExpiresAt), topic.DeletedBy, topic.Partitions, topic.Records, topic.SizeBytes);

        private static string Iso(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
    }
}
