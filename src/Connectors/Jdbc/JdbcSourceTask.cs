using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Polls its tables in turn, on one connection.</summary>
internal sealed class JdbcSourceTask(SourceTaskContext context, int batchSize)
    : DatabaseSourceTask(context, batchSize, maxQueueSize: batchSize * 4, RecordQueue.DefaultMaxBytes)
{
    /// <summary>The task config with the task's tables, as JSON.</summary>
    public const string TablesConfig = "tables";

    private static readonly TimeSpan WriterCheckInterval = TimeSpan.FromMilliseconds(200);

    private readonly SqlDialect _dialect = SqlDialect.For(context.Plugin);

    protected override string Database => _dialect.Description;

    protected override async Task ReadAsync(RecordQueue queue, IReadOnlyDictionary<OffsetMap, OffsetMap> offsets, CancellationToken cancellation)
    {
        var config = Context.Config;
        var time = Context.Plugin.Time;
        var interval = TimeSpan.FromMilliseconds(config.Get(SourceKeys.PollIntervalMs));
        var tables = config.IsSet(SourceKeys.Query) ? [null] : JsonSerializer.Deserialize<List<TableId?>>(config.Values[TablesConfig])!;
        var pollers = tables.ConvertAll(table => new TablePoller(Context.Plugin, _dialect, table, offsets));
        await using var connection = await _dialect.OpenAsync(timeoutSeconds: 0, cancellation);
        queue.MarkReady();
        while (true)
        {
            foreach (var poller in pollers)
                await poller.PollAsync(connection, queue, cancellation);
            var polledAt = time.GetTimestamp();
            while (pollers.Exists(poller => poller.IsWaiting) && time.GetElapsedTime(polledAt) + WriterCheckInterval < interval)
            {
                await Task.Delay(WriterCheckInterval, time, cancellation);
                foreach (var poller in pollers.FindAll(poller => poller.IsWaiting))
                    await poller.PollAsync(connection, queue, cancellation);
            }
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Max((interval - time.GetElapsedTime(polledAt)).TotalMilliseconds, 1)), time, cancellation);
            await queue.WaitForRoomAsync(cancellation);
        }
    }
}
