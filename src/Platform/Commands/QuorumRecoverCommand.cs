using System.Globalization;
using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using Platform.Storage.FileSystem;

namespace Platform.Commands;

/// <summary>`platform quorum recover`: rebuilds the voter set on the disk of a stopped node.</summary>
internal static class QuorumRecoverCommand
{
    private const string Risks = """
        Stop every node, and run this command on each surviving controller and broker. Recover on the node with the highest epoch.
        Among nodes with that epoch, choose the highest log end offset.

        A recovery on this node loses every metadata change after its last record:
        - Topics and partitions that were created later disappear. Brokers keep their files in directories that end in -stray.
        - Topics that were deleted later come back. Later changes of configs, ACLs, users, quotas and reassignments are reverted.
        - If an ISR changed later, an out-of-sync replica can become the leader, which loses acknowledged records.

        Nothing was changed. Add --execute to make this node the only voter.
        """;

    private static readonly Option<string?> Properties = new("--config", "-c") { Description = "The node's server.properties." };
    private static readonly Option<string[]> Override = new("--override") { Description = "Config to set, as key=value; may be repeated." };

    private static readonly Option<bool> AsObserver = new("--as-observer")
    {
        Description = "Move this node's metadata log aside instead, so that it joins the quorum that was recovered on another node.",
    };

    private static readonly Option<bool> Execute = new("--execute")
    {
        Description = "Make the change. Without this option, the command only shows what may be lost.",
    };

    public static Command Create() => ClientCommand.Local("recover",
        "Make a stopped node the only voter, after a majority of the controllers was lost or all their addresses changed (docs/operations/runbook.md).",
        RunAsync, Properties, Override, AsObserver, Execute);

    private static async Task RunAsync(ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var config = ReadConfig(parsed);
        using var recovery = new QuorumRecovery(new PosixFileSystem(), config);
        var executes = parsed.GetValue(Execute);
        if (parsed.GetValue(AsObserver))
        {
            Discard(recovery, config.Node.Id, executes, output);
            return;
        }
        if (executes)
            await recovery.RequireNoQuorumAsync(cancellation);
        Recover(recovery, config.Node.Id, executes, output);
    }

    private static void Recover(QuorumRecovery recovery, int nodeId, bool executes, Output output)
    {
        var log = recovery.Inspect();
        if (log.UnreadableSegment is not null)
            Output.Warning($"{log.UnreadableSegment} is corrupt or incomplete. Records from offset {log.EndOffset} on are ignored");
        var voters = log.Voters.Select(static voter => $"{voter.Id}@{new HostAndPort(voter.Host, voter.Port)}").ToList();
        if (!output.IsJson)
            Output.Line($"""
                metadata log    {log.Directory}
                epoch           {log.Epoch}
                log end offset  {log.EndOffset}
                last record     {log.LastRecordTime?.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "in a snapshot"}
                voters          {(voters.Count == 0 ? "static quorum" : string.Join(',', voters))}
                topics          {log.Topics}

                """);
        var copy = executes ? recovery.Recover(DateTimeOffset.UtcNow) : null;
        var done = $"Node {nodeId} is now the only voter. Any metadata changes from offset {log.EndOffset} on are lost. The previous log is in {copy}.\n"
            + "Start this node. Do not recover a second node; docs/operations/runbook.md describes how the others join.";
        output.Done(executes ? done : Risks, new
        {
            NodeId = nodeId,
            log.Epoch,
            LogEndOffset = log.EndOffset,
            log.LastRecordTime,
            Voters = voters,
            log.Topics,
            Executed = executes,
            Copy = copy,
        });
    }

    // This does not read the log, so it also works for a corrupt one.
    private static void Discard(QuorumRecovery recovery, int nodeId, bool executes, Output output)
    {
        var copy = executes ? recovery.Discard(DateTimeOffset.UtcNow) : null;
        var text = executes
            ? $"Node {nodeId} will fetch the metadata from the recovered quorum when it starts. The previous log is in {copy}."
            : $"Node {nodeId} would stop using its metadata log, and lose the changes that the recovered quorum does not have. Its partitions stay.\n"
                + "Nothing was changed. Recover the quorum on another node first, and then add --execute.";
        output.Done(text, new { NodeId = nodeId, Executed = executes, Copy = copy });
    }

    private static BrokerConfig ReadConfig(ParseResult parsed)
    {
        try
        {
            return ServerProperties.Read(parsed.GetValue(Properties), parsed.GetValue(Override));
        }
        catch (ConfigException error)
        {
            throw new CommandException(error.Message);
        }
    }
}
