using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Notices changes from a time when the publication did not exist. PostgreSQL 18 omits them from the stream,
/// whereas older servers end the stream with an error.</summary>
internal sealed class PublicationGuard(NpgsqlConnection connection, Config config)
{
    public const string OffsetEntry = "publication_oid";

    private const int FirstVersionThatSkips = 18;
    private const string PeekQuery = """
        SELECT count(*) FROM pg_logical_slot_peek_binary_changes(
            $1::name, NULL, NULL, 'proto_version', '1', 'publication_names', $2)
        """;

    private const string PredatesSlotQuery = """
        SELECT FROM pg_publication p, pg_replication_slots s
        WHERE pubname = $1 AND slot_name = $2 AND age(p.xmin) > age(s.catalog_xmin)
        """;

    private readonly string _name = config.Get(PostgresKeys.Publication);

    /// <summary>The id of the publication when the task started; null on older servers.</summary>
    public long? Oid { get; private set; }

    /// <summary>Notes the publication, and explains why the slot lacks changes if it does.</summary>
    public async Task<string?> FindGapAsync(PostgresOffset? stored, CancellationToken cancellation)
    {
        if (connection.PostgreSqlVersion.Major < FirstVersionThatSkips)
            return null;
        Oid = await ReadOidAsync(cancellation);
        if (stored is null || stored.Number(OffsetEntry) == Oid)
            return null;
        // This spares the offsets of Debezium and of older releases the decoding of the slot's whole backlog.
        var slot = config.Get(PostgresKeys.Slot);
        if (await connection.QueryAsync(PredatesSlotQuery, _ => true, cancellation, _name, slot) is not [])
            return null;

        // The server warns about a skipped change, but Npgsql passes on the warnings of SQL connections only.
        var hasSkipped = false;
        void OnNotice(object sender, NpgsqlNoticeEventArgs args) =>
            hasSkipped |= args.Notice.SqlState == PostgresErrorCodes.ObjectNotInPrerequisiteState;

        connection.Notice += OnNotice;
        await connection.ExecuteAsync("SET client_min_messages = warning", cancellation);
        await connection.ExecuteAsync(PeekQuery, cancellation, slot, SqlCommands.Quote(_name));
        connection.Notice -= OnNotice;
        return hasSkipped ? $"Tables were changed while the publication {_name} did not exist" : null;
    }

    /// <summary>Restarts the reader if the publication is another one. Call it before an offset passes a gap.</summary>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        if (Oid is not null && await ReadOidAsync(cancellation) != Oid)
            throw new RetriableException($"The publication {_name} was dropped or replaced.");
    }

    private async Task<long> ReadOidAsync(CancellationToken cancellation)
    {
        var found = await connection.QueryAsync(
            "SELECT oid::bigint FROM pg_publication WHERE pubname = $1", row => row.GetInt64(0), cancellation, _name);
        return found.FirstOrDefault();
    }
}
