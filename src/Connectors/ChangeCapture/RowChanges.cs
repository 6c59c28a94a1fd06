using Platform.Connectors.ChangeCapture.Incremental;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Decides which events the log's row changes cause.</summary>
internal sealed class RowChanges(
    EventWriter events, ILogPosition position, SnapshotOverlap overlap, SignalProcessor signals)
{
    public async ValueTask InsertAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        var afterSignal = table.Captured.HasSignals ? position.OffsetAfter(ChangeStep.Event) : null;
        if (afterSignal is not null)
            await signals.OnRowAsync(row, cancellation);
        if (!await overlap.ContainsAsync(table, row, cancellation))
            events.Create(table.Captured, row, position);
        if (afterSignal is not null)
            events.Checkpoint(afterSignal);
    }

    /// <summary>Handles an update. The log may have the whole old row, only its key, or nothing of it.</summary>
    public async ValueTask UpdateAsync(SourceTable table, Value[]? before, bool isWholeRow, Value[] after, CancellationToken cancellation)
    {
        signals.Snapshot.OnChange(table, before, after);
        var isInSnapshot = await overlap.ContainsAsync(table, after, cancellation);
        if (before is null || !table.Captured.ChangesKey(before, after, isWholeRow))
        {
            if (!isInSnapshot)
                events.Update(table.Captured, isWholeRow ? before : null, after, position);
            return;
        }
        var hasOldKey = isWholeRow || TryComplete(table.Captured, before, "u");
        if (hasOldKey && !await overlap.ContainsAsync(table, before, cancellation))
            events.DeleteOldKey(table.Captured, before, after, position);
        if (!isInSnapshot)
            events.CreateNewKey(table.Captured, before, after, position);
    }

    public async ValueTask DeleteAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        signals.Snapshot.OnChange(table, row, after: null);
        if (!await overlap.ContainsAsync(table, row, cancellation))
            events.Delete(table.Captured, row, position);
    }

    /// <summary>Handles a delete of which the log has only the columns of the replica identity.</summary>
    public ValueTask DeleteByIdentityAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        if (TryComplete(table.Captured, row, "d"))
            return DeleteAsync(table, row, cancellation);
        signals.Snapshot.OnChange(table, row, after: null);
        return ValueTask.CompletedTask;
    }

    public void Truncate(CapturedTable table)
    {
        signals.Snapshot.Invalidate(table.Id);
        if (!overlap.ContainsTruncate(table))
            events.Truncate(table, position);
    }

    // With zeros in place of missing key columns, the tombstone would delete another row's record.
    private bool TryComplete(CapturedTable table, Value[] oldRow, string operation)
    {
        var hasKey = table.KeyIndexes.All(column => !oldRow[column].IsNull);
        table.FillRequired(oldRow);
        if (hasKey || events.Skips(table, operation) || position.OffsetAfter(ChangeStep.Event) is null)
            return hasKey;
        events.WithholdDelete(table, oldRow, position,
            $"A delete event of {table.Name} has no record key, because the table's replica identity lacks key "
            + $"columns. Set {CaptureKeys.KeyColumns.Name} to the columns of the replica identity, or add {operation} "
            + $"to {CaptureKeys.SkippedOperations.Name}. Another key needs ALTER TABLE {table.Id.Quoted()} "
            + "REPLICA IDENTITY FULL before the change.");
        return false;
    }
}
