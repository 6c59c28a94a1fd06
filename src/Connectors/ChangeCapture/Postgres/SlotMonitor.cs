using Npgsql;
using Platform.Client;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Reports the WAL that the slot retains. It works apart from the task's reader, because the WAL grows when
/// that reader is paused, is blocked by Kafka, or takes a snapshot. It also checks the published tables.</summary>
internal sealed class SlotMonitor : IAsyncDisposable
{
    private const int MinIntervalMs = 1000;
    private const int SamplesPerTableCheck = 3;

    private const string Query = $"""
        SELECT ({PostgresStartup.ServerLsn} - restart_lsn)::bigint FROM pg_replication_slots
        WHERE slot_name = $1 AND restart_lsn IS NOT NULL
        """;

    private readonly CancellationTokenSource _stopping = new();
    private readonly SourceTaskContext _context;
    private readonly CaptureSettings _settings;
    private readonly Task _running;

    public SlotMonitor(SourceTaskContext context, CaptureSettings settings, PostgresEndpoint endpoint)
    {
        _context = context;
        _settings = settings;
        _running = Background.Run(context.Plugin.Time, () => RunAsync(endpoint, _stopping.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Background.WhenEnded(_running);
        _stopping.Dispose();
        _context.ReportRetainedBytes(null);
    }

    private async Task RunAsync(PostgresEndpoint endpoint, CancellationToken cancellation)
    {
        var intervalMs = Math.Max(_context.Config.Get(PostgresKeys.StatusIntervalMs), MinIntervalMs);
        for (long sample = 1; ; sample++)
        {
            _context.ReportRetainedBytes(await MeasureAsync(endpoint, cancellation));
            if (sample % SamplesPerTableCheck == 0)
                await CheckTablesAsync(endpoint, cancellation);
            await Task.Delay(TimeSpan.FromMilliseconds(intervalMs), _context.Plugin.Time, cancellation);
        }
    }

    private async Task CheckTablesAsync(PostgresEndpoint endpoint, CancellationToken cancellation)
    {
        try
        {
            await using var connection = new NpgsqlConnection(endpoint.ConnectionString);
            await connection.OpenAsync(cancellation);
            // Listing the published tables waits for DDL, which must not delay the samples.
            await connection.ExecuteAsync("SET lock_timeout = '100ms'", cancellation);
            await Publication.CheckTablesAsync(connection, _settings, cancellation);
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error))
        {
            // The result of the previous check stays in the status.
        }
    }

    private async Task<long?> MeasureAsync(PostgresEndpoint endpoint, CancellationToken cancellation)
    {
        try
        {
            await using var connection = new NpgsqlConnection(endpoint.ConnectionString);
            await connection.OpenAsync(cancellation);
            var slot = _context.Config.Get(PostgresKeys.Slot);
            var sizes = await connection.QueryAsync(Query, row => row.GetInt64(0), cancellation, slot);
            return sizes is [var bytes] ? bytes : null;
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error))
        {
            // The reader reports an outage. A missing sample is better than a stale one.
            return null;
        }
    }
}
