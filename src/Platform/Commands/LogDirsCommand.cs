using System.Globalization;
using Platform.Client.Balancing;

namespace Platform.Commands;

/// <summary>`platform log-dirs`: the data directories of brokers, what lies in them, and moving it to others.</summary>
internal static class LogDirsCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private static readonly Argument<string[]> Partitions = new("partitions")
    {
        Description = "Replicas to move, as topic-partition: orders-0 orders-3.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<int?> Broker = new("--broker") { Description = "Id of the broker. Default: all brokers." };
    private static readonly Option<int> Owner = new("--broker") { Description = "Id of the broker that hosts the replicas.", Required = true };
    private static readonly Option<string?> Topic = new("--topic", "-t") { Description = "Only replicas of this topic." };

    private static readonly Option<string> Target = new("--to")
    {
        Description = "Path of the destination log directory, as listed in the broker's log.dirs.",
        Required = true,
    };

    private static readonly Option<bool> Wait = new("--wait") { Description = "Wait until the replicas have been moved." };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("log-dirs", "Describe log directories, and move replicas between them.")
    {
        ClientCommand.ForAdmin("describe", "Show log directories with their replicas, including replicas that are being moved.", DescribeAsync, Broker, Topic),
        ClientCommand.ForAdmin("move", "Move replicas to another log directory of the same broker.",
            MoveAsync, Partitions, Owner, Target, Wait),
    };

    private static async Task DescribeAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (broker, topic) = (parsed.GetValue(Broker), parsed.GetValue(Topic));
        var brokers = broker is { } id ? [id]
            : (await admin.DescribeClusterAsync(cancellation)).Brokers.Select(each => each.Id).Order().ToList();
        var rows = new List<Row>();
        foreach (var each in brokers)
        {
            foreach (var directory in await admin.DescribeLogDirsAsync(each, cancellation))
                rows.AddRange(RowsOf(each, directory, topic));
        }
        output.Rows(rows, ("BROKER", r => r.Broker), ("DIRECTORY", r => r.Directory), ("STATE", r => r.State),
            ("FREE", r => r.FreeBytes < 0 ? null : Sizes.InWords(r.FreeBytes)), ("REPLICA", r => r.Replica),
            ("BYTES", r => r.Bytes is { } bytes ? Sizes.InWords(bytes) : null), ("LAG", r => r.Lag));
    }

    private static string StateOf(LogDirDescription directory) =>
        directory.Error != ErrorCode.None ? "offline" : directory.IsCordoned ? "cordoned" : "online";

    private static IEnumerable<Row> RowsOf(int broker, LogDirDescription directory, string? topic)
    {
        var row = new Row(broker, directory.Path, StateOf(directory),
            directory.UsableBytes, null, null, null);
        var replicas = directory.Replicas.Where(replica => topic is null || replica.Partition.Topic == topic)
            .OrderBy(replica => replica.Partition).ToList();
        return replicas.Count == 0 ? [row] : replicas.Select(replica => row with
        {
            State = replica.IsFuture ? "moving here" : row.State,
            Replica = replica.Partition.ToString(),
            Bytes = replica.SizeInBytes,
            Lag = replica.OffsetLag,
        });
    }

    private static async Task MoveAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (broker, target) = (parsed.GetValue(Owner), parsed.GetValue(Target)!);
        var wanted = parsed.GetValue(Partitions)!.Select(Parse).ToHashSet();
        await LogDirMove.StartAsync(admin, broker, wanted, target, cancellation);
        if (parsed.GetValue(Wait))
            await WaitAsync(admin, broker, wanted, target, cancellation);
        output.Done(parsed.GetValue(Wait) ? $"moved {Output.Count(wanted.Count, "replica")} of broker {broker} to {target}"
            : $"broker {broker} is moving {Output.Count(wanted.Count, "replica")} to {target}; 'platform log-dirs describe' shows the progress",
            new { Broker = broker, Directory = target, Partitions = wanted.Select(each => each.ToString()) });
    }

    private static async Task WaitAsync(
        AdminClient admin, int broker, HashSet<TopicPartition> partitions, string target, CancellationToken cancellation)
    {
        while (true)
        {
            var directories = await admin.DescribeLogDirsAsync(broker, cancellation);
            var there = directories.Where(directory => directory.Path == target.TrimEnd('/')).SelectMany(d => d.Replicas).ToList();
            if (partitions.All(wanted => there.Any(replica => replica.Partition == wanted && !replica.IsFuture)))
                return;
            if (directories.FirstOrDefault(directory => directory.Error != ErrorCode.None) is { } offline)
                throw new CommandException($"cannot move the replicas: log directory {offline.Path} of broker {broker} is offline");
            await Task.Delay(PollInterval, cancellation);
        }
    }

    private static TopicPartition Parse(string text)
    {
        var dash = text.LastIndexOf('-');
        return dash > 0 && int.TryParse(text.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new TopicPartition(text[..dash], number)
            : throw new CommandException($"'{text}' is not a topic-partition, such as orders-0");
    }

    private sealed record Row(
        int Broker, string Directory, string State, long FreeBytes, string? Replica, long? Bytes, long? Lag);
}
