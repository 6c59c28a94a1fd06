using MySqlConnector;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Blocks writes to the captured tables.</summary>
internal static class SnapshotLock
{
    /// <summary>Takes the global read lock, or table locks if that is denied, as on Amazon RDS.</summary>
    /// <returns>Whether the lock is global.</returns>
    public static async Task<bool> TakeAsync(
        MySqlConnection connection, CaptureSettings settings, MySqlCatalog catalog, CancellationToken cancellation)
    {
        await connection.ExecuteAsync(TimeoutStatement(settings), cancellation);
        try
        {
            await connection.ExecuteAsync("FLUSH TABLES WITH READ LOCK", cancellation);
            return true;
        }
        catch (MySqlException error) when (IsDenied(error))
        {
            settings.Plugin.Logger.LogInformation("The global read lock is denied, so the snapshot uses table locks");
        }
        var locks = (await catalog.ListAsync(cancellation)).ConvertAll(table => $"{table.Quoted('`')} READ");
        try
        {
            if (locks.Count > 0)
                await connection.ExecuteAsync($"LOCK TABLES {string.Join(", ", locks)}", cancellation);
        }
        catch (MySqlException error) when (IsDenied(error))
        {
            var problem = $"The snapshot cannot lock the tables: {error.Message}. "
                + $"Grant RELOAD or LOCK TABLES, or set {MySqlKeys.Locking.Name}=none.";
            // MariaDB's snapshot is consistent without a lock.
            if (!catalog.IsMariaDb)
                throw new ConnectException(problem, error);
            settings.Plugin.Logger.LogWarning("{Problem}", problem);
        }
        return false;
    }

    public static string TimeoutStatement(CaptureSettings settings) =>
        $"SET lock_wait_timeout = {Math.Max(1, settings.Config.Get(MySqlKeys.LockTimeoutMs) / 1000)}";

    public static bool IsDenied(MySqlException error) => error.ErrorCode is MySqlErrorCode.SpecifiedAccessDeniedError
        or MySqlErrorCode.AccessDenied or MySqlErrorCode.DatabaseAccessDenied or MySqlErrorCode.TableAccessDenied;
}
