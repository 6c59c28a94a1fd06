using System.Text.Json;
using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Finds the changes that a resumed snapshot already contains, so that an exactly-once task does not deliver them again.</summary>
/// <remarks>Streaming starts where the snapshot first started, but the rows after each interruption were read at a later position.</remarks>
internal sealed class SnapshotOverlap(NpgsqlConnection connection, CaptureSettings settings, List<SnapshotResumption> resumptions)
{
    private string? _json;

    public bool IsEmpty => resumptions.Count == 0;

    /// <summary>Creates an offset that also stores the overlap.</summary>
    public OffsetMap Offset(params (string Name, Value Value)[] entries) =>
        IsEmpty ? new(entries) : new([.. entries, (PostgresOffset.Resumptions, _json ??= JsonSerializer.Serialize(resumptions))]);

    /// <summary>Forgets the resumptions that the stream has passed.</summary>
    public void Pass(long lsn)
    {
        if (!IsEmpty && resumptions.RemoveAll(resumption => resumption.Lsn <= lsn) > 0)
            _json = null;
    }

    /// <summary>Whether the snapshot read a row after the current transaction had committed.</summary>
    public async ValueTask<bool> ContainsAsync(PostgresTable table, Value[] row, CancellationToken cancellation)
    {
        if (IsEmpty || !settings.Snapshots(table.Captured.Id))
            return false;
        if (IsAfterAnyMark(table))
            return true;
        var mark = resumptions.Find(resumption => resumption.After.Table == table.Captured.Name)?.After;
        if (mark is null || mark.Key.Length == 0 || mark.Key.Length != table.Key.Count || table.Key.Any(column => row[column.Index].IsNull))
            return false;
        // Only the server knows the order of every type and collation.
        var sql = $"SELECT {KeyParameters(table, first: 1)} > {KeyParameters(table, first: table.Key.Count + 1)}";
        object[] keys = [.. table.Key.Select(column => row[column.Index].AsString()), .. mark.Key];
        return (await connection.QueryAsync(sql, result => result.GetBoolean(0), cancellation, keys))[0];
    }

    /// <summary>Whether the snapshot read a whole table after the current transaction had truncated it.</summary>
    public bool ContainsTruncate(PostgresTable table)
    {
        if (IsEmpty || !settings.Snapshots(table.Captured.Id))
            return false;
        if (IsAfterAnyMark(table))
            return true;
        // The event also removes the rows that were read later, so all further changes must be delivered.
        if (resumptions.Exists(resumption => resumption.After.Table == table.Captured.Name))
            resumptions.Clear();
        return false;
    }

    public static string KeyParameters(PostgresTable table, int first) =>
        $"({string.Join(", ", table.Key.Select((column, index) => $"${first + index}::text{column.Cast}"))})";

    private bool IsAfterAnyMark(PostgresTable table) => resumptions.Exists(resumption => string.CompareOrdinal(table.Captured.Name, resumption.After.Table) > 0);
}
