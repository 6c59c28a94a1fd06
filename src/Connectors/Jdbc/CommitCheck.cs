using System.Data.Common;

namespace Platform.Connectors.Jdbc;

/// <summary>Finds out whether a database has committed a transaction whose COMMIT got no response.</summary>
internal abstract class CommitCheck
{
    public static CommitCheck? For(SqlDialect dialect) => dialect switch
    {
        PostgresDialect => new PostgresCommitCheck(),
        MySqlDialect => new MySqlCommitCheck(dialect),
        _ => null,
    };

    /// <summary>Runs once for each connection, outside a transaction.</summary>
    public virtual Task PrepareAsync(DbConnection connection, CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Returns an id for the open transaction, or null if its outcome could not be found later.</summary>
    public abstract Task<string?> IdentifyAsync(DbConnection connection, CancellationToken cancellation);

    /// <summary>Returns null if the database does not show the outcome.</summary>
    /// <param name="connection">A connection without an open transaction.</param>
    /// <param name="transaction">The result of <see cref="IdentifyAsync"/>.</param>
    /// <param name="runs">All or some of the rows that the database has accepted, or null if they are unknown.</param>
    /// <param name="cancellation">Cancels the queries.</param>
    public abstract Task<bool?> WasCommittedAsync(
        DbConnection connection, string transaction, List<RowRun>? runs, CancellationToken cancellation);
}
