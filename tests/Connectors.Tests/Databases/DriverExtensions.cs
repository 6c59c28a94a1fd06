namespace Platform.Connectors.Tests.Databases;

internal static class DriverExtensions
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Starts a task and retries as the worker does. A server may need a moment to notice that the previous task has gone.</summary>
    public static Task RestartAsync(this SourceTaskDriver driver) =>
        Eventually.SucceedAsync(() => driver.StartAsync(), error => error is RetriableException);

    /// <summary>Reads each number of records, commits exactly those, and kills the task.</summary>
    public static async Task<List<SourceRecord>> ReadWithKillsAsync(this SourceTaskDriver driver, params int[] counts)
    {
        var records = new List<SourceRecord>();
        foreach (var count in counts)
        {
            records.AddRange(await driver.ReadAsync(count));
            await driver.CommitAsync();
            await driver.RestartAsync();
        }
        return records;
    }

    /// <summary>Polls and commits until a condition holds, and returns the records.</summary>
    public static async Task<List<SourceRecord>> PollUntilAsync(this SourceTaskDriver driver, Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        var records = new List<SourceRecord>();
        while (!await condition())
        {
            timeout.Token.ThrowIfCancellationRequested();
            records.AddRange(await driver.PollAsync());
            await driver.CommitAsync();
        }
        return records;
    }

    /// <summary>Reads change events, and prints each as its operation and the columns of its row, such as <c>c 1|one</c>.</summary>
    public static async Task<string[]> ReadChangesAsync(this SourceTaskDriver driver, int count) => [.. (await driver.ReadAsync(count)).Select(Describe)];

    public static string Describe(this SourceRecord record)
    {
        var envelope = record.Value.Value;
        if (envelope.IsNull)
            return "tombstone";
        var row = envelope["after"].IsNull ? envelope["before"] : envelope["after"];
        return row.IsNull ? envelope["op"].ToString() : $"{envelope["op"]} {Columns(row)}";
    }

    public static string Columns(Value row) => string.Join('|', row.AsStruct().Type.Fields.Select(field => row[field.Name]));
}
