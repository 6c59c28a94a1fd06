using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Prepares the publication, which decides the tables whose changes the server sends.</summary>
internal static class Publication
{
    /// <summary>Creates or updates the publication. Returns whether it reports changes of partitions under their partitioned table.</summary>
    public static async Task<bool> PrepareAsync(NpgsqlConnection connection, CaptureSettings settings, CancellationToken cancellation)
    {
        var name = settings.Config.Get(PostgresKeys.Publication);
        var mode = settings.Config.Get(PostgresKeys.CreatePublication);
        var tables = await new PostgresCatalog(connection, settings).ListAsync(cancellation);
        await SetReplicaIdentitiesAsync(connection, settings, tables, cancellation);
        if (tables.Count == 0)
            settings.Plugin.Logger.LogWarning("No table matches the include and exclude lists. Table names have the form schema.table");
        if (tables.Count == 0 && mode == PublicationMode.Filtered)
            throw new ConnectException($"The publication {name} would be empty, because no table matches. Check {CaptureKeys.IncludeTables.Name}.");

        var list = string.Join(", ", tables.Select(table => $"ONLY {table.Id.Quoted()}"));
        var existing = await connection.QueryAsync("SELECT puballtables, pubviaroot FROM pg_publication WHERE pubname = $1",
            row => (HasAllTables: row.GetBoolean(0), IsViaRoot: row.GetBoolean(1)), cancellation, name);
        if (existing is [var publication])
        {
            if (mode == PublicationMode.Filtered && !publication.HasAllTables)
                await connection.ExecuteAsync($"ALTER PUBLICATION {SqlCommands.Quote(name)} SET TABLE {list}", cancellation);
            return publication.IsViaRoot;
        }
        var scope = mode switch
        {
            PublicationMode.AllTables => "FOR ALL TABLES",
            PublicationMode.Filtered => $"FOR TABLE {list}",
            PublicationMode.NoTables => "",
            _ => throw new ConnectException($"The publication {name} does not exist. Create it, or change {PostgresKeys.CreatePublication.Name}."),
        };
        var isViaRoot = settings.Config.Get(PostgresKeys.ViaPartitionRoot);
        try
        {
            await connection.ExecuteAsync(
                $"CREATE PUBLICATION {SqlCommands.Quote(name)} {scope} WITH (publish_via_partition_root = {isViaRoot})", cancellation);
        }
        catch (PostgresException error) when (error.SqlState is PostgresErrorCodes.DuplicateObject or PostgresErrorCodes.UniqueViolation)
        {
            throw new RetriableException($"Another connector has just created the publication {name}.", error);
        }
        return isViaRoot;
    }

    private static async Task SetReplicaIdentitiesAsync(
        NpgsqlConnection connection, CaptureSettings settings, List<PostgresCatalog.ListedTable> tables, CancellationToken cancellation)
    {
        var identities = settings.Config.Get(PostgresKeys.ReplicaIdentities);
        foreach (var table in tables)
        {
            var identity = identities.FirstOrDefault(entry => entry.Table.IsMatch(table.Id.ToString())).Identity;
            // ALTER TABLE blocks the table, so it runs only if necessary. The catalog abbreviates DEFAULT, FULL and NOTHING to their first letters.
            if (identity is not null && !identity.StartsWith(table.ReplicaIdentity, StringComparison.OrdinalIgnoreCase))
                await connection.ExecuteAsync($"ALTER TABLE {table.Id.Quoted()} REPLICA IDENTITY {identity}", cancellation);
        }
    }
}
