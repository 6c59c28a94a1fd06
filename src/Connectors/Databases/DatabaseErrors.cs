using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Npgsql;

namespace Platform.Connectors.Databases;

/// <summary>Classifies the exceptions of the database drivers by their error codes.</summary>
internal static class DatabaseErrors
{
    private const int SqliteBusy = 5;
    private const int SqliteLocked = 6;
    private const int SqliteFull = 13;
    private const int SqliteTooBig = 18;
    private const int SqliteConstraint = 19;
    private const int SqliteMismatch = 20;
    private const int SqliteNotNull = 1299;

    /// <summary>Whether the database is down, overloaded or full, so that the same call may succeed later.</summary>
    public static bool IsTransient(Exception error) => error switch
    {
        // As a fatal error, this code means that the database does not accept connections at the moment.
        PostgresException { SqlState: PostgresErrorCodes.ObjectNotInPrerequisiteState, InvariantSeverity: "FATAL" } => true,
        // Connection, rollback, resources, operator intervention, system; read-only after a failover, object in use, lock timeout.
        PostgresException postgres => postgres.SqlState[..2] is "08" or "40" or "53" or "57" or "58" || postgres.SqlState is "25006" or "55006" or "55P03",
        MySqlException mySql => IsTransient(mySql),
        SqliteException sqlite => sqlite.SqliteErrorCode is SqliteBusy or SqliteLocked or SqliteFull,
        NpgsqlException npgsql => npgsql.IsTransient,
        _ => error is IOException or SocketException or TimeoutException,
    };

    /// <summary>Whether a COMMIT with this error may have succeeded.</summary>
    public static bool MayHaveCommitted(Exception error) => error is OperationCanceledException
        || (IsTransient(error) && error is not MySqlException { ErrorCode: MySqlErrorCode.LockDeadlock });

    /// <summary>Whether the database rejected the values of a row, and may accept other rows.</summary>
    public static bool IsCausedByRow(Exception error) => error switch
    {
        // Cardinality, data, constraint, check option; index row too large, exception raised by a trigger.
        PostgresException postgres => postgres.SqlState[..2] is "21" or "22" or "23" or "44" || postgres.SqlState is "54000" or "P0001",
        MySqlException mySql => mySql.SqlState is ['2', '2' or '3', ..] or "01000" or "45000" || mySql.ErrorCode
            is MySqlErrorCode.NoDefaultForField or MySqlErrorCode.TruncatedWrongValueForField || mySql.Number is 3819,
        SqliteException sqlite => sqlite.SqliteErrorCode is SqliteTooBig or SqliteConstraint or SqliteMismatch,
        _ => false,
    };

    /// <summary>Whether an insert failed because it omits a NOT NULL column. Only PostgreSQL says which one.</summary>
    public static bool LacksValue(Exception error, string column) => error switch
    {
        PostgresException { SqlState: PostgresErrorCodes.NotNullViolation } postgres => postgres.ColumnName == column,
        MySqlException mySql => mySql.ErrorCode == MySqlErrorCode.NoDefaultForField,
        _ => error is SqliteException { SqliteExtendedErrorCode: SqliteNotNull },
    };

    /// <summary>Whether the exception comes from a driver or from the network.</summary>
    public static bool IsFromDatabase(Exception error) => error is DbException || IsTransient(error);

    /// <summary>Converts an exception of a driver to the one that the worker retries or reports.</summary>
    public static ConnectException Explain(Exception error, string database)
    {
        var cause = error.GetBaseException();
        var reason = cause == error ? error.Message : $"{error.Message} ({cause.Message})";
        return IsTransient(error)
            ? new RetriableException($"{database} is unavailable: {reason}", error)
            : new ConnectException($"{database} rejected a request: {reason}", error);
    }

    /// <summary>Whether the server rejected the user or the password.</summary>
    public static bool IsAuthenticationFailure(Exception error) =>
        error is PostgresException { SqlState: ['2', '8', ..] } or MySqlException { ErrorCode: MySqlErrorCode.AccessDenied };

    public static bool IsUnknownDatabase(Exception error) => error is PostgresException { SqlState: PostgresErrorCodes.InvalidCatalogName }
        or MySqlException { ErrorCode: MySqlErrorCode.UnknownDatabase or MySqlErrorCode.DatabaseAccessDenied };

    /// <summary>Whether MySQL ended a session after a network error, a kill or inactivity, or is offline.</summary>
    public static bool EndsMySqlSession(int code) => code is (>= 1158 and <= 1161) or 1927 or 3032 or 3169 or 4031;

    private static bool IsTransient(MySqlException error)
    {
        // The driver reports a rejected certificate as a host that it cannot reach.
        if (error.InnerException is AuthenticationException)
            return false;
        if (EndsMySqlSession(error.Number))
            return true;
        if (error.IsTransient || error.SqlState is ['0', '8', ..] or "70100" || error.InnerException is IOException or SocketException)
            return true;
        return error.ErrorCode is MySqlErrorCode.CommandTimeoutExpired or MySqlErrorCode.DiskFull or MySqlErrorCode.RecordFileFull
            or MySqlErrorCode.OptionPreventsStatement or MySqlErrorCode.None;
    }
}
