using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Storage;
using Platform.Storage.FileSystem;

namespace Platform.Commands;

/// <summary>`platform quorum`: the controllers and how far each has replicated the metadata.</summary>
internal static class QuorumCommand
{
    private static readonly Option<string?> Config = new("--config", "-c") { Description = "server.properties of the new voter." };
    private static readonly Option<int?> Id = new("--id") { Description = "Node id of the voter." };

    private static readonly Option<string?> DirectoryId = new("--directory-id")
    {
        Description = "Id of the voter's metadata log directory, as shown in its meta.properties and by `platform quorum describe`.",
    };

    private static readonly Option<string?> Endpoint = new("--endpoint")
    {
        Description = "The voter's controller listener, as NAME://host:port.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("quorum", "Describe the controller quorum, add or remove voters, and recover a lost quorum.")
    {
        ClientCommand.ForAdmin("add-voter", "Add a running controller to the quorum as a voter (KIP-853). "
            + "Identify it with --config, or with --id, --directory-id and --endpoint.",
            AddVoterAsync, Config, Id, DirectoryId, Endpoint),
        ClientCommand.ForAdmin("remove-voter", "Remove a controller from the quorum.", RemoveVoterAsync, Id, DirectoryId),
        ClientCommand.ForAdmin("unregister", "Unregister a controller that was removed permanently and is not a voter (KIP-1312).",
            UnregisterAsync, Id),
        ClientCommand.ForAdmin("describe", "Show the leader, voters and observers, and their lag.", DescribeAsync),
        QuorumRecoverCommand.Create(),
    };

    private static async Task DescribeAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var quorum = await admin.DescribeQuorumAsync(cancellation);
        if (output.IsJson)
        {
            Output.Json(quorum);
            return;
        }
        Console.WriteLine($"leader {quorum.LeaderId} in epoch {quorum.LeaderEpoch}, "
            + $"committed up to offset {quorum.HighWatermark}");
        var end = quorum.Voters.Concat(quorum.Observers).Max(replica => replica.LogEndOffset);
        var rows = quorum.Voters.Select(replica => (Role: Role(replica, quorum), Replica: replica))
            .Concat(quorum.Observers.Select(replica => (Role: "observer", Replica: replica))).ToList();
        output.Rows(rows, ("NODE", row => row.Replica.Id), ("ROLE", row => row.Role),
            ("DIRECTORY", row => row.Replica.DirectoryId == Uuid.Zero ? null : row.Replica.DirectoryId),
            ("END OFFSET", row => EndOffset(row.Replica)), ("LAG", row => end - EndOffset(row.Replica)),
            ("LAST FETCH", row => Time(row.Replica.LastFetchMs)),
            ("CAUGHT UP", row => Time(row.Replica.LastCaughtUpMs)));
    }

    private static async Task AddVoterAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (id, directory, endpoint) = parsed.GetValue(Config) is { } path ? FromConfig(path)
            : (VoterId(parsed), parsed.GetValue(DirectoryId), parsed.GetValue(Endpoint));
        await Voters.AddAsync(admin, id, directory, endpoint, cancellation);
        output.Done($"controller {id} is now a voter", new { Id = id, DirectoryId = directory });
    }

    private static async Task RemoveVoterAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (id, directory) = (VoterId(parsed), parsed.GetValue(DirectoryId));
        await Voters.RemoveAsync(admin, id, directory, cancellation);
        output.Done($"controller {id} is no longer a voter", new { Id = id, DirectoryId = directory });
    }

    private static (int, string?, string?) FromConfig(string path)
    {
        try
        {
            var voter = StorageFormatter.VoterOf(new PosixFileSystem(), ServerProperties.Read(path, []));
            return (voter.Id, $"{voter.Key.DirectoryId}", $"{voter.ListenerName}://{new HostAndPort(voter.Host, voter.Port)}");
        }
        catch (Exception error) when (error is ConfigException or LogDirectoryException or IOException)
        {
            throw new CommandException(error.Message);
        }
    }

    private static async Task UnregisterAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var id = VoterId(parsed);
        await admin.UnregisterControllerAsync(id, cancellation);
        output.Done($"controller {id} is no longer registered", new { Id = id });
    }

    private static int VoterId(ParseResult parsed) =>
        parsed.GetValue(Id) ?? throw new CommandException("--id is missing: specify the node id of the controller");

    private static string Role(QuorumReplica voter, QuorumDescription quorum) =>
        voter.Id == quorum.LeaderId ? "leader" : "voter";

    // The leader reports -1 for a node that has not fetched since the last election.
    private static long? EndOffset(QuorumReplica replica) => replica.LogEndOffset < 0 ? null : replica.LogEndOffset;

    private static string? Time(long ms) =>
        ms < 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(ms).ToString("yyyy-MM-ddTHH:mm:ss.fffZ");
}
