using Platform.Connectors.Tests.Databases;

namespace Platform.Connectors.Tests.ChangeCapture.Binlog;

// Tables and columns that the user's privileges hide.
public abstract partial class BinlogTests
{
    private const string Columns = "create table t (a int primary key, b int, c int); insert into t values (1, 2, 3);";

    [Theory]
    [InlineData("table.include.list", "DB.t,DB.items", "select on t", "entry 'DB.items'")]
    [InlineData("table.include.list", @"DB.t,DB\.item.*", "select on t", @"entry 'DB\.item.*'")]
    [InlineData("database.include.list", "DB,other", "select on DB.*", "entry 'other'")]
    [InlineData("table.include.list", "DB.t", "select (a) on t", "all columns of DB.t")]
    [InlineData("column.include.list", "DB.t.a,DB.t.b", "select (a) on t", "all columns of DB.t")]
    [InlineData("column.exclude.list", "DB.t.a,DB.items.id", "select (a) on t", "all columns of DB.t")]
    public async Task A_snapshot_fails_if_its_configs_name_something_hidden(
        string name, string value, string grant, string cause)
    {
        var (database, user) = await CreateLimitedAsync(grant);

        var error = await Assert.ThrowsAnyAsync<ConnectException>(() =>
            StartAsync(database, user, (name, value.Replace("DB", database.Name))));

        Assert.Contains(cause.Replace("DB", database.Name), error.Message);
    }

    [Theory]
    [InlineData("table.include.list", "DB.t,DB.later,DB.later_.*", "select on DB.*", "r 1|2|3")]
    [InlineData("column.include.list", "DB.t.a,DB.items.id", "select (a) on t", "r 1")]
    [InlineData("column.exclude.list", "DB.t.b", "select (a, c) on t", "r 1|3")]
    public async Task Limited_privileges_are_enough_if_they_cover_the_configs(
        string name, string value, string grant, string expected)
    {
        var (database, user) = await CreateLimitedAsync(grant);

        await using var driver = await StartAsync(database, user, (name, value.Replace("DB", database.Name)));

        Assert.Equal([expected], await driver.ReadChangesAsync(1));
    }

    [Theory]
    [InlineData("select (a, c) on t", "insert into items values (2)", "items", "c 2")]
    [InlineData("select (a) on t", "alter table t add d int; insert into t values (4, 5, 6, 7)", "t", "c 4|6|7")]
    public async Task A_task_fails_when_the_binlog_shows_what_the_snapshot_has_omitted(
        string grant, string change, string table, string expected)
    {
        var (database, user) = await CreateLimitedAsync(grant);
        await using var driver =
            await StartAsync(database, user, ("column.exclude.list", @".*\.b"), ("errors.tolerance", "all"));
        await driver.ReadWithKillsAsync(1);

        await database.RunAsync(change);

        var error = await Assert.ThrowsAsync<ConnectException>(() => driver.ReadAsync(1));
        Assert.StartsWith($"The snapshot has omitted rows or columns of {database.Name}.{table},", error.Message);
        await database.RunAsync($"grant select on {database.Name}.* to {user.Value}");
        await driver.RestartAsync();
        Assert.Equal([expected], await driver.ReadChangesAsync(1));
    }

    [Fact]
    public async Task Hidden_tables_and_columns_that_are_newer_than_the_snapshot_cause_only_a_warning()
    {
        var (database, user) = await CreateLimitedAsync("select (a, b, c) on t");
        await using var driver = await StartAsync(database, user);

        await database.RunAsync("""
            create table later (id int); alter table t add column d int, add (e int, f int), rename column c to g;
            insert into later values (1); insert into later values (2); delete from t
            """);

        Assert.Equal(["r 1|2|3", "c 1", "c 2"], await ReadWithKillsAsync(driver, 2, 1));
        Assert.StartsWith("d 1|2|3", (await driver.ReadChangesAsync(1))[0]);
        Assert.Contains($"Snapshots omit rows or columns of {database.Name}.t,", driver.Notices.Warning);
    }

    [Theory]
    [InlineData("database.include.list", "DB", "select on t", "DB.*")]
    [InlineData("table.include.list", @"DB\..*", "select on t", "DB.*")]
    [InlineData("database.include.list", "DB.*", "select on DB.*", "*.*")]
    [InlineData("table.include.list", "DB.t", "select on t", null)]
    [InlineData("database.include.list", "DB", "select on DB.*", null)]
    [InlineData("database.include.list", "DB.*", "select on *.*", null)]
    public async Task The_status_has_a_warning_if_the_privileges_may_hide_a_captured_table(
        string name, string value, string grant, string? missing)
    {
        var (database, user) = await CreateLimitedAsync(grant);
        await using var driver = await StartAsync(database, user, (name, value.Replace("DB", database.Name)));
        await driver.ReadWithKillsAsync(1);

        if (missing is null)
            Assert.Null(driver.Notices.Warning);
        else
            Assert.Contains($"lacks SELECT on {missing.Replace("DB", database.Name)}. ", driver.Notices.Warning);
    }

    protected async Task<(TestDatabase, (string Name, string Value) User)> CreateLimitedAsync(string grant)
    {
        var database = await CreateAsync(Items + Columns);
        var user = $"u{Guid.NewGuid():N}"[..16];
        await database.RunAsync($"""
            create user {user} identified by 'secret'; grant {grant.Replace("DB", database.Name)} to {user};
            grant reload, replication slave, replication client on *.* to {user}
            """);
        return (database, ("database.user", user));
    }
}
