using Npgsql;
using Npgsql.Replication;
using Npgsql.Replication.PgOutput;
using NpgsqlTypes;
using Platform.Client;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Takes a snapshot if one is needed, and then streams from the replication slot.</summary>
internal sealed class PostgresTask(SourceTaskContext context) : ChangeCaptureTask(context)
{
    private static readonly TimeSpan DropTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(3);

    private readonly CaptureSettings _settings = ReadSettings(context.Plugin);
    private readonly string _connectionString = PostgresKeys.ConnectionString(context.Plugin);
    private readonly string _slot = context.Config.Get(PostgresKeys.Slot);
    private bool _hasStarted;

    // The slot may release everything before this position, because the worker has stored it.
    private long _committedLsn;
    private volatile LogicalReplicationConnection? _streaming;
    private volatile int _senderProcessId;

    public static SourceInfo Source { get; } = new("postgresql", new("schema", Schema.String), new("table", Schema.String),
        new("txId", SourceInfo.OptionalInt64),
        new("lsn", SourceInfo.OptionalInt64), new("xmin", SourceInfo.OptionalInt64), new("origin", SourceInfo.OptionalString),
        new("origin_lsn", SourceInfo.OptionalInt64));

    protected override string Database => $"PostgreSQL at {Context.Config.Get(CaptureKeys.Hostname)}:{Context.Config.Get(PostgresKeys.Port)}";

    public static CaptureSettings ReadSettings(PluginContext plugin) =>
        new(plugin, Source, new NameFilter(plugin.Config, PostgresKeys.IncludeSchemas, PostgresKeys.ExcludeSchemas), plugin.Config.Get(PostgresKeys.Times));

    public static Task<NpgsqlConnection> ConnectAsync(PluginContext plugin, CancellationToken cancellation) =>
        new NpgsqlConnection(PostgresKeys.ConnectionString(plugin)).OpenWithAsync(plugin.Config.Get(CaptureKeys.InitialStatements), cancellation);

    public override ValueTask OnOffsetsCommittedAsync(IReadOnlyDictionary<OffsetMap, OffsetMap> offsets, CancellationToken cancellation)
    {
        if (offsets.TryGetValue(_settings.Partition, out var offset))
        {
            Volatile.Write(ref _committedLsn, new PostgresOffset(offset).Start);
            _streaming?.SetReplicationStatus(Lsn(_committedLsn));
        }
        return ValueTask.CompletedTask;
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        if (!_hasStarted || !Context.Config.Get(PostgresKeys.DropSlot))
            return;
        try
        {
            using var timeout = new CancellationTokenSource(DropTimeout, Context.Plugin.Time);
            await using var replication = new LogicalReplicationConnection(_connectionString);
            await replication.Open(timeout.Token);
            await replication.DropReplicationSlot(_slot, wait: true, timeout.Token);
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error) || error is OperationCanceledException)
        {
            Context.Plugin.Logger.LogWarning("The replication slot {Slot} was not dropped: {Reason}", _slot, error.Message);
        }
    }

    protected override async Task ReadAsync(RecordQueue queue, IReadOnlyDictionary<OffsetMap, OffsetMap> offsets, CancellationToken cancellation)
    {
        var stored = StartOffset(_settings, offsets) is { } offset ? new PostgresOffset(offset) : null;
        await using var connection = await ConnectAsync(Context.Plugin, cancellation);
        var events = new EventWriter(_settings, queue);
        if (_settings.Snapshot == SnapshotMode.InitialOnly)
        {
            await SnapshotOnlyAsync(connection, events, stored, cancellation);
            return;
        }
        var start = await new PostgresStartup(connection, _connectionString, _settings, Context.IsExactlyOnce).PrepareAsync(stored, cancellation);
        _hasStarted = true;
        queue.MarkReady();
        var overlap = new SnapshotOverlap(connection, _settings, start.Resumptions);
        if (start.NeedsSnapshot)
            await new PostgresSnapshot(connection, _settings, events, overlap).ReadAsync(start.Lsn, start.Mark, start.IsViaRoot, cancellation);
        else if (start.Offset is null)
            events.Checkpoint(new OffsetMap((PostgresOffset.Lsn, start.Lsn)));
        var streaming = StreamAsync(connection, events, overlap, new WalPosition(_settings, overlap, start.Lsn, start.Offset), cancellation);
        await Background.WhenEnded(streaming.WaitAsync(cancellation));
        await Background.WhenEnded(streaming.WaitAsync(CancelTimeout, Context.Plugin.Time, CancellationToken.None));
        if (!streaming.IsCompleted)
            await TerminateSenderAsync();
        await streaming;
    }

    // Npgsql cancels a stream with a single request, which the server ignores if it arrives before START_REPLICATION. The stream then never ends.
    private async Task TerminateSenderAsync()
    {
        try
        {
            using var timeout = new CancellationTokenSource(DropTimeout, Context.Plugin.Time);
            await using var connection = await ConnectAsync(Context.Plugin, timeout.Token);
            await connection.ExecuteAsync("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = $1 AND active_pid = $2",
                timeout.Token, _slot, _senderProcessId);
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error) || error is OperationCanceledException)
        {
            Context.Plugin.Logger.LogWarning("The stream of the replication slot {Slot} was not terminated: {Reason}", _slot, error.Message);
        }
    }

    private static NpgsqlLogSequenceNumber Lsn(long position) => new((ulong)position);

    private async Task SnapshotOnlyAsync(NpgsqlConnection connection, EventWriter events, PostgresOffset? stored, CancellationToken cancellation)
    {
        events.Queue.MarkReady();
        if (stored is null || stored.IsInSnapshot)
        {
            var lsn = stored?.Start ?? await PostgresStartup.ReadServerLsnAsync(connection, cancellation);
            await PostgresSnapshot.BeginAsync(connection, exportedName: null, cancellation);
            await new PostgresSnapshot(connection, _settings, events, new SnapshotOverlap(connection, _settings, []))
                .ReadAsync(lsn, stored?.Mark, Context.Config.Get(PostgresKeys.ViaPartitionRoot), cancellation);
        }
        await IdleAsync(connection, cancellation);
    }

    private async Task StreamAsync(
        NpgsqlConnection connection, EventWriter events, SnapshotOverlap overlap, WalPosition position, CancellationToken cancellation)
    {
        var statusInterval = TimeSpan.FromMilliseconds(Context.Config.Get(PostgresKeys.StatusIntervalMs));
        await using var replication = new LogicalReplicationConnection(_connectionString) { WalReceiverStatusInterval = statusInterval };
        await replication.Open(cancellation);
        _streaming = replication;
        _senderProcessId = replication.ProcessID;
        replication.SetReplicationStatus(Lsn(Volatile.Read(ref _committedLsn)));
        var options = new PgOutputReplicationOptions(Context.Config.Get(PostgresKeys.Publication), PgOutputProtocolVersion.V1,
            messages: replication.PostgreSqlVersion.Major >= 14 ? true : null);
        var decoder = new WalDecoder(_settings, new PostgresCatalog(connection, _settings), events, position, overlap);
        var idle = new IdleProgress(replication, events, position, statusInterval, Context.Plugin.Time);
        var heartbeats = new Heartbeats(_settings, events, connection);

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var messages = replication.StartReplication(new PgOutputReplicationSlot(_slot), options, stop.Token, Lsn(position.CommitLsn))
            .GetAsyncEnumerator(stop.Token);
        var tick = Task.CompletedTask;
        Task<bool>? next = null;
        try
        {
            while (true)
            {
                next ??= messages.MoveNextAsync().AsTask();
                if (tick.IsCompleted || (!next.IsCompleted && await Task.WhenAny(next, tick) == tick))
                {
                    cancellation.ThrowIfCancellationRequested();
                    idle.Check(next);
                    await heartbeats.BeatIfDueAsync(cancellation);
                    tick = Task.Delay(heartbeats.CheckInterval < statusInterval ? heartbeats.CheckInterval : statusInterval, Context.Plugin.Time, stop.Token);
                    continue;
                }
                if (!await next)
                    return;
                next = null;
                await decoder.DecodeAsync(messages.Current, cancellation);
                await events.Queue.WaitForRoomAsync(cancellation);
            }
        }
        finally
        {
            _streaming = null;
            // An enumerator cannot be disposed while it is reading.
            await stop.CancelAsync();
            await Background.WhenEnded(next ?? Task.CompletedTask);
        }
    }
}
