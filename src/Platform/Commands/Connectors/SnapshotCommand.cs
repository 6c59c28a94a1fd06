using Platform.Connect.Rest;

namespace Platform.Commands.Connectors;

/// <summary>`platform connectors snapshot`: incremental snapshots of a change capture connector.</summary>
internal static class SnapshotCommand
{
    private static readonly Option<string[]> Tables = new("--table", "-t")
    {
        Description = "Table as schema.table, or a regular expression; may be repeated. Default: all captured tables.",
    };

    private static readonly Option<string?> Filter = new("--where")
    {
        Description = "SQL condition for the rows to read.",
    };

    private static readonly Option<string?> SurrogateKey = new("--surrogate-key")
    {
        Description = "Column that orders the rows. A table without a primary key needs a unique one.",
    };

    private static readonly Option<bool> Stop = new("--stop") { Description = "Stop the snapshot of the tables." };

    public static Command Create() => ClientCommand.ForConnect("snapshot",
        "Start an incremental snapshot of a change capture connector. Streaming continues.",
        RunAsync, ConnectorsCommand.Name, Tables, Filter, SurrogateKey, Stop);

    private static async Task RunAsync(
        ConnectClient connect, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        parsed.AllowOneOf(Stop, Filter);
        parsed.AllowOneOf(Stop, SurrogateKey);
        var tables = parsed.GetValue(Tables) ?? [];
        var signal = parsed.GetValue(Stop)
            ? SignalRequest.StopSnapshot(tables)
            : SignalRequest.Snapshot(tables, parsed.GetValue(Filter), parsed.GetValue(SurrogateKey));
        var result = await connect.SignalAsync(parsed.GetValue(ConnectorsCommand.Name)!, signal, cancellation);
        output.Done(result.Message, result);
        if (result.RejectedTables.Count > 0)
            throw new UnfinishedException($"the snapshot omits {string.Join(", ", result.RejectedTables)}");
    }
}
