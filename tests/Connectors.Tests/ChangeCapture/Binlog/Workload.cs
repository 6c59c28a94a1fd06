using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture.Binlog;

/// <summary>Writes to a table at random, and checks that each event follows the previous one of its row.</summary>
internal sealed class Workload
{
    public const string Table = """
        create table accounts (bank varchar(5), id int, balance int, primary key (bank, id));
        insert into accounts with recursive n (id) as (select 0 union select id + 1 from n where id < 299)
          select elt(id % 3 + 1, 'a', 'B', 'c'), id, 0 from n;
        """;

    private readonly Random _random = new(57);

    // A deleted row is null.
    private readonly Dictionary<string, string?> _rows = [];

    public int Changes { get; private set; }

    public int Reads { get; private set; }

    /// <summary>Writes until an action has completed.</summary>
    public async Task RunAsync(TestDatabase database, Func<Task> action)
    {
        var running = Task.Run(action);
        do
        {
            await database.RunAsync(string.Concat(Enumerable.Range(0, 20).Select(_ => NextStatement())));
        }
        while (!running.IsCompleted);
        await running;
    }

    /// <summary>Applies records up to the first one that matches, commits, and returns its offset.</summary>
    public async Task<OffsetMap> ReadAsync(SourceTaskDriver driver, Func<SourceRecord, bool> until)
    {
        using var timeout = new CancellationTokenSource(Eventually.Timeout);
        while (true)
        {
            timeout.Token.ThrowIfCancellationRequested();
            var record = (await driver.ReadAsync(1))[0];
            if (record.Topic.EndsWith(".accounts", StringComparison.Ordinal) && !record.Value.Value.IsNull)
                Apply(DriverExtensions.Columns(record.Key.Value), record.Value.Value);
            if (!until(record))
                continue;
            await driver.CommitAsync();
            return record.SourceOffset!;
        }
    }

    public async Task AssertEqualAsync(SourceTaskDriver driver, TestDatabase database)
    {
        await database.RunAsync("insert into accounts values ('end', 0, 0)");
        await ReadAsync(driver, until: record => record.Describe() == "c end|0|0");
        Assert.Equal(
            (await database.RunAsync("select * from accounts")).Order(), _rows.Values.OfType<string>().Order());
    }

    private static string? Print(Value row) => row.IsNull ? null : DriverExtensions.Columns(row);

    private void Apply(string key, Value envelope)
    {
        var isRead = envelope["op"] == "r";
        if (_rows.TryGetValue(key, out var known))
            Assert.Equal(known, Print(envelope[isRead ? "after" : "before"]));
        _rows[key] = Print(envelope["after"]);
        if (isRead)
            Reads++;
        else
            Changes++;
    }

    // Rows with odd ids never change, so only a snapshot delivers them.
    private string NextStatement()
    {
        var id = 2 * _random.Next(150);
        return _random.Next(6) switch
        {
            0 => $"delete from accounts where id = {id};",
            1 => $"insert ignore into accounts values ('B', {id}, 0);",
            2 => $"update ignore accounts set bank = 'a' where id = {id};",
            _ => $"update accounts set balance = balance + 1 where id % 30 = {id % 30};",
        };
    }
}
