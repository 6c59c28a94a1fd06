using System.Buffers.Binary;
using Platform.Connectors.ChangeCapture.MySql;
using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture.Binlog;

// Corrupt events.
public abstract partial class BinlogTests
{
    private static readonly Dictionary<int, string> Charsets =
        Enumerable.Range(1, 4000).ToDictionary(id => id, id => id == 63 ? "binary" : "utf8mb4");

    [Fact]
    public async Task Mutated_events_are_parsed_or_rejected()
    {
        const string Changes = """
            begin; insert into t values (1, -1.5, 'b', 'a,b', 'x', 'y', repeat('z', 300), 5, now(3), now(6), '-1:00',
              now(), 2000, point(1, 2),
              json_object('a', json_array(1, 2.5e0, 1.25, null, now(), json_object('b', 'c'))));
            savepoint s; update t set id = 2; delete from t; commit;
            """;
        var database = await CreateAsync($"""
            flush binary logs;
            create table t (id int primary key, n decimal(20, 3), e enum('a', 'b'), s set('a', 'b'), c char(3),
              b binary(3), x text, f bit(9), d datetime(3), ts timestamp(6), t time(2), day date, y year,
              p point, j json);
            set sql_mode = ''; {Changes} {SetCompression} ON; {Changes} {SetCompression} OFF
            """);
        var events = await ReadLastFileAsync(database);
        Assert.Equal(8, CountRows(events));

        await ByteMutations.AssertHandledAsync(10_000, random =>
        {
            var mutated = events.ToArray();
            var index = random.Next(mutated.Length);
            mutated[index] = ByteMutations.Mutate(mutated[index], random);
            CountRows(mutated);
        }, error => error is ConnectException and not RetriableException);
    }

    /// <summary>Returns the events without their checksums, which would reject nearly every mutation.</summary>
    private static async Task<List<byte[]>> ReadLastFileAsync(TestDatabase database)
    {
        var lines = await database.RunAsync("select @@datadir; show binary logs");
        var file = await File.ReadAllBytesAsync(lines[0] + lines[^1].Split('|')[0]);
        var events = new List<byte[]>();
        for (var rest = file.AsMemory(4); !rest.IsEmpty;)
        {
            var size = BinaryPrimitives.ReadInt32LittleEndian(rest.Span[9..]);
            events.Add(rest[..(size - 4)].ToArray());
            rest = rest[size..];
        }
        return events[1..];
    }

    private int CountRows(IEnumerable<byte[]> events)
    {
        var parser = new EventParser(BinlogCoordinates.StartOf("bin.000001"), hasChecksums: false);
        using var assembler = new TransactionAssembler(_ => true, includesQueries: true);
        var count = 0;
        foreach (var logged in events.Select(bytes => parser.Parse(bytes)))
        {
            if (logged.Type is EventType.PreviousGtids or EventType.GtidList)
                GtidSet.Parse(logged);
            using var transaction = assembler.Add(logged);
            count += transaction is null ? 0 : CountRows(transaction);
        }
        return count;
    }

    private int CountRows(LoggedTransaction transaction)
    {
        List<BinlogColumn>? columns = null;
        var count = 0;
        foreach (var logged in transaction.Events.Read())
        {
            if (logged.IsQuery)
                new BooleanColumns(_ => true).Follow(new SqlTokens(logged.ReadQuery().Sql, "db"));
            if (logged.Type == EventType.TableMap)
            {
                var body = new PacketReader(logged.Body);
                columns = new TableMap(TableMap.ReadName(body), body, this is MariaDbBinlogTests, Charsets).Columns;
                columns.ForEach(column => column.SetDecoder(column.Charset is null ? null : Encoding.UTF8.GetString));
            }
            if (!logged.HasRows || columns is null)
                continue;
            for (var rows = logged.ReadRows(columns.Count); rows is { IsEmpty: false }; count++)
                BinlogValues.ReadRow(rows, columns);
        }
        return count;
    }
}
