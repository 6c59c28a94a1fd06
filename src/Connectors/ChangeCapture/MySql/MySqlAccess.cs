using System.Text.RegularExpressions;
using MySqlConnector;
using Platform.Connectors.Databases;
using Platform.Operations;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>
/// Finds the captured tables and columns that the user may not read. The catalog omits them, so a snapshot would too.
/// The server denies a query for such a name whether or not it exists.
/// </summary>
internal sealed partial class MySqlAccess(MySqlConnection connection, CaptureSettings settings, MySqlCatalog catalog)
{
    private const int MaxNameLength = 64;

    /// <summary>Only a privilege on the whole database or server covers this name.</summary>
    private const string AnyName = "*";

    private Config Config => settings.Config;

    private string QuotedConnector => ShellWord.Quote(settings.Plugin.ConnectorName);

    /// <summary>Null unless the snapshot is known to have run with privileges that may hide something.</summary>
    public AddedNames? Added { get; private set; }

    /// <summary>Continues at an offset, and checks the include lists if a snapshot follows.</summary>
    public async Task StartAsync(MySqlOffset? stored, CancellationToken cancellation)
    {
        Added = stored?.Text(MySqlOffset.Added) is { } json ? new AddedNames(json) : null;
        if (settings.Snapshot == SnapshotMode.NoData)
            return;
        var isLimited = await IsDeniedAsync(new TableId(AnyName, AnyName), "1", cancellation);
        var revoked = await ReadPartialRevokesAsync(cancellation);
        await WarnOfHiddenTablesAsync(isLimited, revoked, cancellation);
        if (stored is { IsInSnapshot: false })
            return;
        if (isLimited || revoked.Count > 0)
            Added ??= new AddedNames();
        await CheckIncludeListsAsync(cancellation);
    }

    /// <summary>Keeps DDL out until the transaction ends, and checks that a snapshot can read the table.</summary>
    /// <exception cref="DataException">The user may not read all captured columns.</exception>
    public async Task LockAsync(TableId table, CancellationToken cancellation)
    {
        if (await TrySelectAsync(table, "*", cancellation))
            return;
        if (await TrySelectAsync(table, "1", cancellation) && await MayOmitHiddenColumnsAsync(table, cancellation))
            return;
        throw new DataException($"The snapshot may not read all columns of {table}. Grant SELECT on them, or omit "
            + $"them with {CaptureKeys.ExcludeColumns.Name} or {CaptureKeys.IncludeColumns.Name}.");
    }

    /// <summary>Checks the captured columns that the binlog has and the catalog lacks.</summary>
    /// <exception cref="ConnectException">The snapshot has omitted one of them.</exception>
    public async Task CheckMissingAsync(TableId table, IEnumerable<string> columns, CancellationToken cancellation)
    {
        string? warning = null;
        var isInSnapshots = settings.Snapshot != SnapshotMode.NoData && settings.Snapshots(table);
        foreach (var column in isInSnapshots ? columns : [])
        {
            if (!await IsDeniedAsync(table, SqlCommands.Quote(column, '`'), cancellation))
                continue;
            var problem = $"rows or columns of {table}, because the user may not read {column}. Grant SELECT, restart "
                + $"the task, and run 'platform connectors snapshot {QuotedConnector} "
                + $"-t {ShellWord.Quote(table.ToString())}'.";
            if (Added?.Contains(table, column) == false)
                throw new ConnectException($"The snapshot has omitted {problem}");
            warning ??= $"Snapshots omit {problem}";
        }
        settings.Plugin.SetWarning($"access to {table}", warning);
    }

    /// <summary>Follows DDL. The binlog has all the data of a hidden table or column that the DDL adds.</summary>
    public async Task FollowAsync(TableId table, SqlTokens ddl, CancellationToken cancellation)
    {
        if (Added is not null && await IsDeniedAsync(table, "*", cancellation))
            Added = Added.After(table, ddl, catalog.IsMariaDb);
    }

    // Returns null for a regular expression. Its dots are taken for separators.
    private static string? LiteralOf(string entry) =>
        PlainDots(entry) is var name && Literal().IsMatch(name) ? name : null;

    private static string PlainDots(string entry) => EscapedDot().Replace(entry, ".");

    // Returns the databases that a global privilege leaves out. The catalog may omit them.
    private async Task<List<string>> ReadPartialRevokesAsync(CancellationToken cancellation)
    {
        var grants = await connection.QueryAsync("SHOW GRANTS", row => row.GetString(0), cancellation);
        return [.. grants.Select(grant => PartialRevoke().Match(grant)).Where(match => match.Success)
            .Select(match => match.Groups["name"].Value.Replace("``", "`", StringComparison.Ordinal))];
    }

    // The task continues, because many users hide tables on purpose and the server does not say whether any exist.
    private async Task WarnOfHiddenTablesAsync(bool isLimited, List<string> revoked, CancellationToken cancellation)
    {
        if (!isLimited && revoked.Count == 0)
            return;
        var known = (await ReadDatabasesAsync(cancellation)).Union(revoked).ToList();
        var named = DatabasesWithUnnamedTables()?.ConvertAll(name =>
            known.Find(database => database.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? name);
        List<string> denied = named is null && isLimited ? ["*.*"] : [];
        foreach (var database in (named ?? (isLimited ? known : revoked)).Distinct().Where(catalog.CapturesDatabase))
        {
            if (await IsDeniedAsync(new TableId(database, AnyName), "1", cancellation))
                denied.Add($"{database}.*");
        }
        settings.Plugin.SetWarning("hidden tables", denied.Count == 0 ? null
            : "Snapshots omit the tables that the user may not read, and the user lacks SELECT on "
            + $"{string.Join(", ", denied)}. Name the tables in {CaptureKeys.IncludeTables.Name} without wildcards, "
            + $"or grant SELECT on each database and name those in {MySqlKeys.IncludeDatabases.Name}. Then restart "
            + $"the task, and run 'platform connectors snapshot {QuotedConnector}' for omitted tables.");
    }

    // Lists the databases in which tables are captured without their exact names. Null stands for any database.
    private List<string>? DatabasesWithUnnamedTables()
    {
        if (Config.IsSet(CaptureKeys.IncludeTables))
        {
            var databases = CaptureKeys.EntriesOf(Config, CaptureKeys.IncludeTables)
                .Where(entry => LiteralOf(entry) is null).Select(entry => PlainDots(entry).Split('.', 2)[0]).ToList();
            if (databases.TrueForAll(database => LiteralOf(database) is not null))
                return databases;
        }
        var entries = CaptureKeys.EntriesOf(Config, MySqlKeys.IncludeDatabases).ToList();
        var areNames = entries.TrueForAll(entry => LiteralOf(entry) is not null);
        return areNames && Config.IsSet(MySqlKeys.IncludeDatabases) ? entries : null;
    }

    private async Task<List<string>> ReadDatabasesAsync(CancellationToken cancellation) => await connection.QueryAsync(
        "SELECT schema_name FROM information_schema.schemata", row => row.GetString(0), cancellation);

    // Throws if an entry matches no visible table, and may match a hidden one.
    private async Task CheckIncludeListsAsync(CancellationToken cancellation)
    {
        var visible = await catalog.ListAsync(cancellation);
        var hasTableList = Config.IsSet(CaptureKeys.IncludeTables);
        var key = hasTableList ? CaptureKeys.IncludeTables : MySqlKeys.IncludeDatabases;
        var databases = await ReadDatabasesAsync(cancellation);
        foreach (var entry in CaptureKeys.EntriesOf(Config, key))
        {
            var pattern = CaptureKeys.NamePattern(entry);
            if (visible.Exists(table => pattern.IsMatch(hasTableList ? table.ToString() : table.Schema)))
                continue;
            if (TableOf(hasTableList ? entry : $"{entry}.{AnyName}", databases) is not { } hidden
                || !await IsDeniedAsync(hidden, "1", cancellation))
                continue;
            throw new ConnectException($"The entry '{entry}' of {key.Name} matches no table that the user may read, "
                + "so the snapshot could omit rows. Grant SELECT on its tables, or remove the entry.");
        }
    }

    // Returns null if the entry names no single database, or a table that snapshots leave out.
    private TableId? TableOf(string entry, List<string> databases)
    {
        if (PlainDots(entry).Split('.', 2) is not [var database, var name] || LiteralOf(database) is null)
            return null;
        database = databases.Find(known => known.Equals(database, StringComparison.OrdinalIgnoreCase)) ?? database;
        var isLiteral = LiteralOf(name) is { Length: <= MaxNameLength };
        var table = new TableId(database, isLiteral ? name : AnyName);
        var isInSnapshots = isLiteral ? settings.Snapshots(table) : !Config.IsSet(CaptureKeys.SnapshotTables);
        return isInSnapshots && catalog.CapturesDatabase(database) ? table : null;
    }

    // The server does not name the hidden columns, so a regular expression may or may not match them.
    private async Task<bool> MayOmitHiddenColumnsAsync(TableId table, CancellationToken cancellation)
    {
        var visible = (await catalog.ReadColumnsAsync(table, cancellation)).ConvertAll(one => $"{table}.{one.Name}");
        bool NamesHidden(string entry) => LiteralOf(entry) is { } name
            && name.StartsWith($"{table}.", StringComparison.OrdinalIgnoreCase)
            && !visible.Contains(name, StringComparer.OrdinalIgnoreCase);

        if (Config.IsSet(CaptureKeys.IncludeColumns))
            return !CaptureKeys.EntriesOf(Config, CaptureKeys.IncludeColumns).Any(NamesHidden);
        return CaptureKeys.EntriesOf(Config, CaptureKeys.ExcludeColumns)
            .Any(entry => LiteralOf(entry) is null || NamesHidden(entry));
    }

    // The query does not wait long for DDL, and a name that does not exist is not an error.
    private async Task<bool> IsDeniedAsync(TableId table, string columns, CancellationToken cancellation)
    {
        await connection.ExecuteAsync("SET lock_wait_timeout = 1", cancellation);
        var isDenied = false;
        try
        {
            isDenied = !await TrySelectAsync(table, columns, cancellation);
        }
        catch (MySqlException) when (connection.State == System.Data.ConnectionState.Open)
        {
            // The server checks the privileges before it looks for the table.
        }
        await connection.ExecuteAsync("SET lock_wait_timeout = DEFAULT", cancellation);
        return isDenied;
    }

    private async Task<bool> TrySelectAsync(TableId table, string columns, CancellationToken cancellation)
    {
        try
        {
            await connection.ExecuteAsync($"SELECT {columns} FROM {table.Quoted('`')} LIMIT 0", cancellation);
            return true;
        }
        catch (MySqlException error)
            when (SnapshotLock.IsDenied(error) || error.ErrorCode == MySqlErrorCode.ColumnAccessDenied)
        {
            return false;
        }
    }

    // The identifier has double quotes with ANSI_QUOTES, and may have none without sql_quote_show_create.
    [GeneratedRegex("""^REVOKE .*\bSELECT\b.* ON (?<quote>[`"]?)(?<name>.+)\k<quote>\.\* FROM """)]
    private static partial Regex PartialRevoke();

    [GeneratedRegex(@"^[\w.-]+$")]
    private static partial Regex Literal();

    [GeneratedRegex(@"\\\.|\[\.\]")]
    private static partial Regex EscapedDot();
}
