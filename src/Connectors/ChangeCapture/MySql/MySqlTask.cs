using MySqlConnector;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Takes a snapshot if one is needed, and then reads the binlog as a replica does.</summary>
internal sealed class MySqlTask(SourceTaskContext context, CaptureSettings settings) : ChangeCaptureTask(context)
{
    // The server closes a connection that is idle for wait_timeout, and the SQL connection is needed only after DDL.
    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(30);

    private readonly MySqlEndpoint _endpoint = new(context.Plugin);

    protected override string Database => $"MySQL at {_endpoint.Host}:{_endpoint.Port}";

    protected override async Task ReadAsync(RecordQueue queue, IReadOnlyDictionary<OffsetMap, OffsetMap> offsets, CancellationToken cancellation)
    {
        var stored = StartOffset(settings, offsets) is { } offset ? new MySqlOffset(offset) : null;
        await using var connection = await _endpoint.ConnectAsync(cancellation);
        var catalog = new MySqlCatalog(connection, settings);
        var variables = await catalog.ReadVariablesAsync(cancellation);
        var serverId = long.Parse(variables["server_id"], CultureInfo.InvariantCulture);
        var isDone = settings.Snapshot == SnapshotMode.InitialOnly && stored is { IsInSnapshot: false };
        if (stored is not null && !isDone && FindGap(stored, serverId, await catalog.ListLogsAsync(cancellation)) is { } gap)
        {
            settings.OnGap(gap, stored.Start.ToString());
            stored = null;
        }

        var events = new EventWriter(settings, queue);
        var snapshot = new MySqlSnapshot(connection, catalog, settings, events);
        var needsSnapshot = stored is null || stored.IsInSnapshot;
        var now = needsSnapshot ? await snapshot.BeginAsync(cancellation) : default;
        var resumptions = stored?.ReadResumptions() ?? [];
        if (Context.IsExactlyOnce && settings.Snapshot != SnapshotMode.NoData && stored?.Mark is { } mark)
            resumptions.Add(new SnapshotResumption(mark, now.Order));
        var overlap = new SnapshotOverlap(connection, settings, resumptions);
        var position = new BinlogPosition(settings, overlap, serverId, stored?.Start ?? now, stored);
        if (needsSnapshot)
            await snapshot.ReadAsync(position, stored?.Mark, cancellation);
        else
            queue.MarkReady();
        if (settings.Snapshot == SnapshotMode.InitialOnly)
            await IdleAsync(connection, cancellation);

        var tables = new BinlogTables(settings, catalog, position, await catalog.ReadCharsetsAsync(cancellation));
        var decoder = new BinlogDecoder(settings, catalog, tables, events, position, overlap) { HasChecksums = variables["binlog_checksum"] != "NONE" };
        await StreamAsync(connection, decoder, events, position.Transaction, catalog.IsMariaDb, cancellation);
    }

    private static string? FindGap(MySqlOffset stored, long serverId, List<BinlogCoordinates> logs)
    {
        if (stored.Number(MySqlOffset.Server) is { } previous && previous != serverId)
            return $"The server has the id {serverId}, but the offset belongs to the binlog of server {previous}";
        return logs.Exists(end => end.File == stored.Start.File && end.Position >= stored.Start.Position) ? null : "The server's binlog was purged or reset";
    }

    private async Task StreamAsync(
        MySqlConnection connection, BinlogDecoder decoder, EventWriter events, BinlogCoordinates start, bool isMariaDb, CancellationToken cancellation)
    {
        var time = Context.Plugin.Time;
        var heartbeats = new Heartbeats(settings, events, connection);
        await using var binlog = new BinlogConnection(_endpoint, time);
        await binlog.OpenAsync(Context.Config.Get(MySqlKeys.ServerId), start, heartbeats.CheckInterval, isMariaDb, cancellation);
        var pingedAt = time.GetTimestamp();
        while (true)
        {
            await decoder.DecodeAsync(await binlog.ReadEventAsync(), cancellation);
            await events.Queue.WaitForRoomAsync(cancellation);
            await heartbeats.BeatIfDueAsync(cancellation);
            if (time.GetElapsedTime(pingedAt) < PingInterval)
                continue;
            await connection.ExecuteAsync("DO 0", cancellation);
            pingedAt = time.GetTimestamp();
        }
    }
}
