using System.Data.Common;
using System.Text.Json;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Finds the changes that a resumed snapshot already contains, so that an exactly-once task does not deliver them again.</summary>
/// <remarks>Streaming starts where the snapshot first started, but the rows after each interruption were read at a later position.</remarks>
internal sealed class SnapshotOverlap(DbConnection connection, CaptureSettings settings, List<SnapshotResumption> resumptions)
{
    private string? _json;

    private bool IsEmpty => resumptions.Count == 0;

    /// <summary>Creates an offset that also stores the overlap.</summary>
    public OffsetMap Offset(params (string Name, Value Value)[] entries) =>
        IsEmpty ? new(entries) : new([.. entries, (CaptureOffset.Resumptions, _json ??= JsonSerializer.Serialize(resumptions))]);

    /// <summary>Creates an offset that also has the entries of <paramref name="shared"/>.</summary>
    public OffsetMap Offset(OffsetMap shared, params (string Name, Value Value)[] entries) =>
        new(shared, IsEmpty ? entries : [.. Offset(entries).Entries]);

    /// <summary>Forgets the resumptions that the stream has passed.</summary>
    public void Pass(long position)
    {
        if (!IsEmpty && resumptions.RemoveAll(resumption => resumption.Position <= position) > 0)
            _json = null;
    }

    /// <summary>Whether the snapshot read a row after the current transaction had committed.</summary>
    public async ValueTask<bool> ContainsAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        if (IsEmpty || !settings.Snapshots(table.Captured.Id))
            return false;
        if (WasUnread(table.Captured))
            return true;
        var mark = resumptions[0].After;
        if (!mark.IsWithin(table) || mark.HasAbandoned(mark.Table) || table.Key.Any(column => row[column].IsNull))
            return false;
        return await table.IsAfterAsync(connection, [.. table.Key.Select(column => SourceTable.KeyText(row[column]))], mark.Key, cancellation);
    }

    /// <summary>Whether the snapshot read a whole table after the current transaction had truncated it.</summary>
    public bool ContainsTruncate(CapturedTable table)
    {
        if (IsEmpty || !settings.Snapshots(table.Id))
            return false;
        if (WasUnread(table))
            return true;
        // The event also removes the rows that were read later, so all further changes must be delivered.
        if (resumptions.Exists(resumption => resumption.After.Table == table.Name))
            resumptions.Clear();
        return false;
    }

    // The first remaining resumption is the first one after the current transaction.
    private bool WasUnread(CapturedTable table)
    {
        var mark = resumptions[0].After;
        return mark.Table != table.Name && !mark.HasCompleted(table.Name) && !mark.HasAbandoned(table.Name);
    }
}
