using System.Security.Cryptography;
using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Cluster.Controller;
using Platform.Cluster.Raft;
using Platform.Cluster.Security;
using Platform.Protocol.Messages;
using Platform.Storage;
using Platform.Storage.FileSystem;

namespace Platform.Commands;

/// <summary>`platform storage`: gives log directories their identity before a node starts on them.</summary>
internal static class StorageCommand
{
    private static readonly Option<string> ClusterId = new("--cluster-id", "-t")
    {
        Description = "Cluster id. It must be the same on all nodes.",
        Required = true,
    };
    private static readonly Option<string?> Properties = new("--config", "-c") { Description = "The node's server.properties." };
    private static readonly Option<string[]> Override = new("--override") { Description = "Config to set, as key=value; may be repeated." };

    private static readonly Option<bool> Standalone = new("--standalone")
    {
        Description = "Format this controller as the only initial voter of a dynamic quorum (KIP-853).",
    };

    private static readonly Option<string?> InitialControllers = new("--initial-controllers")
    {
        Description = "Initial voters of a dynamic quorum, as a comma-separated list of id@host:port:directoryId. Use the same list on each of them.",
    };

    private static readonly Option<bool> NoInitialControllers = new("--no-initial-controllers")
    {
        Description = "Format a node that joins an existing dynamic quorum.",
    };

    private static readonly Option<string[]> AddScram = new("--add-scram", "-S")
    {
        Description = "Initial SCRAM credential, as 'SCRAM-SHA-256=[name=alice,password=...]', optionally with iterations and salt; may be repeated.",
    };

    private static readonly Option<bool> GiveUpMissing = new("--give-up-missing")
    {
        Description = "Treat the node's missing log directories as permanently lost. "
            + "Their partitions are replicated from other brokers, or start empty if no other replica exists.",
    };

    // Kafka's tool fails without it where some directory is formatted; ours formats the others in any case.
    private static readonly Option<bool> IgnoreFormatted = new("--ignore-formatted", "-g")
    {
        Description = "Accepted for compatibility with kafka-storage. Formatted directories are always left unchanged.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create()
    {
        var randomUuid = new Command("random-uuid", "Generate a random cluster id.");
        randomUuid.SetAction(_ => Console.WriteLine(Uuid.Random()));
        var format = new Command("format", "Format the log directories of a node.")
        {
            ClusterId, Properties, Override, Standalone, InitialControllers, NoInitialControllers,
            FeatureLevels.Feature, FeatureLevels.Release, AddScram, GiveUpMissing, IgnoreFormatted,
        };
        format.SetAction(Format);
        return new Command("storage", "Generate a cluster id, and format log directories.") { randomUuid, format };
    }

    private static int Format(ParseResult parsed)
    {
        try
        {
            var config = ServerProperties.Read(parsed.GetValue(Properties), parsed.GetValue(Override));
            var files = new PosixFileSystem();
            StorageFormatter.RequireAccess(files, config.Node);
            var voters = FirstVoters(parsed, config);
            var first = FirstRecords(parsed);
            var givesUp = parsed.GetValue(GiveUpMissing);
            foreach (var gone in givesUp ? StorageFormatter.GiveUpMissing(files, config.Node) : [])
                Console.WriteLine($"abandoned as lost: {gone}");
            var formatted = StorageFormatter.Format(files, config.Node, parsed.GetValue(ClusterId)!,
                voters?.Find(config.Node.Id)?.Key.DirectoryId, givesUp);
            if (parsed.GetValue(Standalone))
                voters = new VoterSet([StorageFormatter.VoterOf(files, config)]);
            // Another directory may be new in a cluster that has begun long ago.
            var isNew = formatted.Contains(Path.GetFullPath(config.Node.MetadataLogDir));
            if (voters is not null && isNew)
                StorageFormatter.WriteInitialVoters(files, config.Node, voters);
            if (first.Count > 0 && isNew)
                StorageFormatter.WriteBootstrap(files, config.Node, first);
            foreach (var directory in formatted)
                Console.WriteLine($"formatted {directory}");
            if (formatted.Count == 0)
                Console.WriteLine("all log directories are already formatted"
                    + (first.Count > 0 ? "; feature versions and SCRAM credentials are applied only by the first format" : ""));
            return ExitCodes.Clean;
        }
        catch (Exception error) when (error is CommandException or FormatException or ConfigException
            or LogDirectoryException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"error: {error.Message}");
            return ExitCodes.WrongUse;
        }
    }

    // Nothing for a cluster that begins as new as its first controller.
    private static IReadOnlyList<IMetadataRecord> FirstRecords(ParseResult parsed)
    {
        var (levels, users) = (FeatureLevels.Of(parsed).Given(), parsed.GetValue(AddScram) ?? []);
        if (levels.Remove(KRaftVersion.FeatureName, out var quorum) && quorum > 0 != HasVotersInLog(parsed))
            throw new CommandException($"{KRaftVersion.FeatureName} cannot be set explicitly: "
                + "it is 1 with --standalone, --initial-controllers or --no-initial-controllers, and 0 otherwise");
        if (levels.Count == 0 && users.Length == 0)
            return [];
        return [.. InitialFeatures.Records(levels), .. users.Select(user => ScramArgument.Parse(user, RandomNumberGenerator.GetBytes))];
    }

    private static bool HasVotersInLog(ParseResult parsed) => parsed.GetValue(Standalone)
        || parsed.GetValue(InitialControllers) is not null || parsed.GetValue(NoInitialControllers);

    private static VoterSet? FirstVoters(ParseResult parsed, BrokerConfig config)
    {
        var (standalone, list) = (parsed.GetValue(Standalone), parsed.GetValue(InitialControllers));
        if ((standalone ? 1 : 0) + (list is null ? 0 : 1) + (parsed.GetValue(NoInitialControllers) ? 1 : 0) > 1)
            throw new CommandException(
                "specify only one of --standalone, --initial-controllers and --no-initial-controllers");
        if ((standalone || list is not null) && config.Node.Voters.Count > 0)
            throw new CommandException($"{BrokerConfigs.ControllerQuorumVoters.Name} defines a static quorum. "
                + $"For a dynamic quorum, remove it and set {BrokerConfigs.ControllerQuorumBootstrapServers.Name}");
        if (standalone && !config.Node.IsController)
            throw new CommandException("--standalone requires the controller role; add it to process.roles");
        if (list is null)
            return null;
        var voters = VoterSet.ParseInitial(list);
        return !config.Node.IsController || voters.Contains(config.Node.Id) ? voters
            : throw new CommandException($"--initial-controllers does not list node {config.Node.Id}, which is a controller. "
                + "Add it to the list, or format it with --no-initial-controllers and add it to the quorum later");
    }
}
