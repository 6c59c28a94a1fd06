using System.Text;
using Npgsql;
using Npgsql.Replication;
using NpgsqlTypes;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Identifies the WAL that an offset refers to. An LSN alone is also valid on any other server.</summary>
/// <remarks>Offsets of Debezium and of older releases lack these entries, and pass the checks.</remarks>
internal sealed class ServerHistory
{
    private const string SystemId = "system_id";
    private const string Timeline = "timeline";
    private const string ServerStart = "server_start_usec";
    private const string PublicationName = "publication";

    // The end and the time of the stream's last transaction. Before the first, the LSN is the start of the stream.
    private const string LastLsn = "last_tx_lsn";
    private const string LastMicros = "last_tx_usec";

    private const long MicrosBefore2000 = 946_684_800 * SqlTime.MicrosPerSecond;

    // A commit message of pgoutput starts with C, and ends with the microseconds since 2000.
    private const string LastCommitQuery = """
        SELECT (lsn - '0/0')::bigint, ('x' || encode(substring(data FROM 19 FOR 8), 'hex'))::bit(64)::bigint
        FROM pg_logical_slot_peek_binary_changes($1::name, $2::pg_lsn, NULL, VARIADIC $3)
        WHERE get_byte(data, 0) = ascii('C') AND lsn <= $2::pg_lsn ORDER BY lsn DESC LIMIT 1
        """;

    private readonly ReplicationSystemIdentification _system;
    private readonly long _startMicros;
    private readonly Config _config;
    private readonly OffsetMap _server;

    private ServerHistory(ReplicationSystemIdentification system, long startMicros, bool isStandby, Config config)
    {
        _system = system;
        _startMicros = startMicros;
        _config = config;
        // A standby changes its timeline without interrupting the stream.
        _server = new OffsetMap((SystemId, system.SystemId), (Timeline, isStandby ? Value.Null : (long)system.Timeline),
            (ServerStart, startMicros), (PublicationName, config.Get(PostgresKeys.Publication)));
    }

    public static async Task<ServerHistory> ReadAsync(
        NpgsqlConnection connection, ReplicationConnection replication, Config config, CancellationToken cancellation)
    {
        var (start, isStandby) = (await connection.QueryAsync("SELECT pg_postmaster_start_time(), pg_is_in_recovery()",
            row => (row.GetDateTime(0), row.GetBoolean(1)), cancellation))[0];
        var system = await replication.IdentifySystem(cancellation);
        return new ServerHistory(system, SourceInfo.Micros(start), isStandby, config);
    }

    /// <summary>Whether the server has been running since before the offset was created.</summary>
    public bool HasIssued(PostgresOffset offset) => offset.Number(ServerStart) == _startMicros;

    /// <summary>The entries for the offsets before the first transaction of a task.</summary>
    public OffsetMap AtStart(long lsn, PostgresOffset? stored)
    {
        if (stored?.Number(LastLsn) is { } last && last <= lsn && HasSamePublication(stored))
            return After(last, stored.Number(LastMicros));
        return After(lsn, micros: null);
    }

    /// <summary>The entries for the offsets after a transaction.</summary>
    public OffsetMap After(long lsn, long? micros) => new(_server, [(LastLsn, lsn), (LastMicros, micros ?? Value.Null)]);

    /// <summary>Explains why an offset belongs to another server or timeline, or returns null.</summary>
    public async Task<string?> FindForkAsync(
        ReplicationConnection replication, PostgresOffset offset, CancellationToken cancellation)
    {
        if (offset.Text(SystemId) is { } system && system != _system.SystemId)
            return $"The server was replaced: its system identifier is {_system.SystemId} instead of {system}";
        if (offset.Number(Timeline) is not { } timeline || timeline == _system.Timeline)
            return null;
        var file = timeline < _system.Timeline
            ? Encoding.UTF8.GetString((await replication.TimelineHistory(_system.Timeline, cancellation)).Content)
            : "";
        // Each line has an earlier timeline and the position at which the server left it.
        var fork = file.Split('\n').Select(line => line.Split('\t')).FirstOrDefault(line => line[0] == $"{timeline}");
        if (fork is [_, var lsn, ..] && offset.Reached <= (long)(ulong)NpgsqlLogSequenceNumber.Parse(lsn))
            return null;
        return $"The server's timeline {_system.Timeline} does not include the stored position of timeline {timeline}, "
            + "so the database was restored, or a lagging standby was promoted";
    }

    /// <summary>Recognizes a restored copy of the data directory. It has the same timeline and an older state of the
    /// slot, but other transactions between the slot and the offset.</summary>
    public async Task<string?> FindRewriteAsync(
        NpgsqlConnection connection, ReplicationSlot slot, PostgresOffset offset, CancellationToken cancellation)
    {
        if (HasIssued(offset) || !HasSamePublication(offset) || slot.Confirmed >= offset.Start)
            return null;
        if (offset.Number(LastLsn) is not { } lastLsn || lastLsn > offset.Start)
            return null;
        var publication = SqlCommands.Quote(_config.Get(PostgresKeys.Publication));
        string[] options = ["proto_version", "1", "publication_names", publication];
        if (connection.PostgreSqlVersion.Major >= WalDecoder.FirstVersionWithMessages)
            options = [.. options, "messages", "true"];
        var commits = await connection.QueryAsync(LastCommitQuery,
            row => (Lsn: row.GetInt64(0), Micros: row.GetInt64(1) + MicrosBefore2000),
            cancellation, _config.Get(PostgresKeys.Slot), ReplicationSlot.Print(offset.Start), options);
        var last = commits.FirstOrDefault();
        var isSame = offset.Number(LastMicros) is { } micros && lastLsn > slot.Confirmed
            ? last == (lastLsn, micros)
            : last.Lsn <= lastLsn;
        return isSame ? null : "The WAL has other transactions than the connector has read, so the database was restored";
    }

    private bool HasSamePublication(PostgresOffset offset) => _server[PublicationName] == offset.Text(PublicationName);
}
