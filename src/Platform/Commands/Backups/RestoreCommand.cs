using Platform.Backup.Restoring;
using Platform.Client;
using Platform.Client.Balancing;
using static Platform.Commands.Backups.BackupArguments;

namespace Platform.Commands.Backups;

/// <summary>`platform backup restore`.</summary>
internal static class RestoreCommand
{
    private static readonly Option<string[]> Rename = new("--rename")
    {
        Description = "Restore a topic under another name; may be repeated.",
        HelpName = "old=new",
    };

    private static readonly Option<string?> Until = new("--until")
    {
        Description = $"End each partition before its first record after this time: {TimeArgument.Formats}.",
        HelpName = "time",
    };

    private static readonly Option<int?> ReplicationFactor = new("--replication-factor")
    {
        Description = "Replication factor of all topics. Default: as in the backup, but at most the number of brokers.",
    };

    private static readonly Option<string[]> Configs = new("--config")
    {
        Description = "Topic config that replaces the one in the backup, such as retention.ms=-1. An empty value removes it; may be repeated.",
        HelpName = "name=value",
    };

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Verify the backup and check the cluster, but write nothing." };

    public static Command Create() => ClientCommand.For("restore", "Restore a backup, or chosen topics of it. Repeat the command to continue it.", RestoreAsync,
        Source, Number, Topics, Excluded, Without, Rename, Until, ReplicationFactor, Configs, DryRun, S3Endpoint, S3Region);

    private static async Task RestoreAsync(ClientOptions client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var options = new RestoreOptions(Scope(parsed))
        {
            Number = Positive(parsed, Number),
            NewNames = Pairs(parsed, Rename),
            UntilMs = parsed.GetValue(Until) is { } until ? TimeArgument.Parse(Until.Name, until, DateTimeOffset.UtcNow) : null,
            UntilAge = parsed.GetValue(Until) is { } age && TimeArgument.IsAge(age) ? age : null,
            ReplicationFactor = Positive(parsed, ReplicationFactor, short.MaxValue),
            Configs = Pairs(parsed, Configs),
            IsDryRun = parsed.GetValue(DryRun),
        };
        await using var admin = new AdminClient(client);
        var result = await RunAsync(parsed, Source, (store, progress) => new RestoreRun(admin, store, options, progress).RunAsync(cancellation));
        if (!output.IsJson && result.Topics.Count > 0)
        {
            output.Rows(result.Topics, ("TOPIC", topic => topic.Name), ("FROM", topic => topic.Source), ("PARTITIONS", topic => topic.Partitions),
                ("REPLICAS", topic => topic.ReplicationFactor), ("BACKUP SIZE", topic => Sizes.InWords(topic.Bytes)));
        }
        output.Done($"{(options.IsDryRun ? "would restore" : "restored")} backup {result.Backup}: {Output.Count(result.Topics.Count, "topic")}, "
            + $"{(result.HasSchemas ? "schemas, " : "")}{Output.Count(result.Groups, "group")}, {Output.Count(result.Acls, "ACL")}, "
            + Output.Count(result.Quotas, "quota"), result);
        foreach (var note in result.Services)
            Output.Warning(note);
        if (result.UsersWithoutPassword.Count > 0)
            Output.Warning($"a backup contains no passwords. Run 'platform users set NAME' for: {string.Join(", ", result.UsersWithoutPassword)}");
    }

    private static Dictionary<string, string> Pairs(ParseResult parsed, Option<string[]> option)
    {
        var pairs = new Dictionary<string, string>();
        foreach (var (key, value) in KeyValues.ParseAll(parsed.GetValue(option)))
        {
            if (!pairs.TryAdd(key, value))
                throw new CommandException($"{option.Name} names {key} twice");
        }
        return pairs;
    }
}
