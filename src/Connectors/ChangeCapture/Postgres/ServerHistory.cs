using Npgsql;
using Npgsql.Replication;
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
        WHERE get_byte(data, 0) = ascii('C') ORDER BY lsn DESC LIMIT 1
        """;

    private readonly ReplicationSystemIdentification _system;
    private readonly long _startMicros;
    private readonly Config _config;
    private OffsetMap _server;

    private ServerHistory(ReplicationSystemIdentification system, long startMicros, Config config)
    {
        _system = system;
        _startMicros = startMicros;
        _config = config;
        _server = new OffsetMap((SystemId, system.SystemId), (Timeline, (long)system.Timeline),
            (ServerStart, startMicros), (PublicationName, config.Get(PostgresKeys.Publication)));
    }

    public static async Task<ServerHistory> ReadAsync(
        NpgsqlConnection connection, ReplicationConnection replication, Config config, CancellationToken cancellation)
    {
        var start = (await connection.QueryAsync(
            "SELECT pg_postmaster_start_time()", row => row.GetDateTime(0), cancellation))[0];
        var system = await replication.IdentifySystem(cancellation);
        return new ServerHistory(system, SourceInfo.Micros(start), config);
    }

    /// <summary>Adds the id of the publication to all further offsets.</summary>
    public void SetPublication(long oid) =>
        _server = new OffsetMap([.. _server.Entries, (PublicationGuard.OffsetEntry, oid)]);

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
    public OffsetMap After(long lsn, long? micros) =>
        new(_server, [(LastLsn, lsn), (LastMicros, micros ?? Value.Null)]);

    /// <summary>Explains why an offset belongs to another server or timeline, or returns null.</summary>
    public string? FindReplacement(PostgresOffset offset)
    {
        if (offset.Text(SystemId) is { } system && system != _system.SystemId)
            return $"The server was replaced: its system identifier is {_system.SystemId} instead of {system}";
        if (offset.Number(Timeline) is { } timeline && timeline > _system.Timeline)
            return $"The server has the timeline {_system.Timeline} instead of {timeline}, so it is a former primary";
        return null;
    }

    /// <summary>Recognizes a restored data directory, and a promoted standby that was lagging. Such a server has an
    /// older state of the slot, and other transactions between the slot and the offset.</summary>
    public async Task<string?> FindRewriteAsync(
        NpgsqlConnection connection, ReplicationSlot slot, PostgresOffset offset, CancellationToken cancellation)
    {
        if (HasIssued(offset) || !HasSamePublication(offset) || slot.Confirmed >= offset.Reached)
            return null;
        if (offset.Number(LastLsn) is not { } lastLsn || lastLsn > offset.Start)
            return null;
        var publication = SqlCommands.Quote(_config.Get(PostgresKeys.Publication));
        string[] options = ["proto_version", "1", "publication_names", publication];
        if (connection.PostgreSqlVersion.Major >= WalDecoder.FirstVersionWithMessages)
            options = [.. options, "messages", "true"];
        var commits = await connection.QueryAsync(LastCommitQuery,
            row => (Lsn: row.GetInt64(0), Micros: row.GetInt64(1) + MicrosBefore2000),
            cancellation, _config.Get(PostgresKeys.Slot), ReplicationSlot.Print(offset.Reached), options);
        var last = commits.FirstOrDefault();
        bool isSame;
        if (offset.Number(PostgresOffset.TransactionLsn) is not null)
            isSame = last.Micros == offset.Number(PostgresOffset.Micros);
        else if (offset.Number(LastMicros) is { } micros && lastLsn > slot.Confirmed)
            isSame = last == (lastLsn, micros);
        else
            isSame = last.Lsn <= lastLsn;
        return isSame ? null : "The WAL has other transactions than the connector has read, so the database was "
            + "restored, or a lagging standby was promoted";
    }

    private bool HasSamePublication(PostgresOffset offset) => _server[PublicationName] == offset.Text(PublicationName);
}
