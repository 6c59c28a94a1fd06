using Platform.Connectors.ChangeCapture.Incremental;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Decides which events the log's row changes cause.</summary>
internal sealed class RowChanges(
    EventWriter events, ILogPosition position, SnapshotOverlap overlap, SignalProcessor? signals = null)
{
    public async ValueTask InsertAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        var afterSignal = table.Captured.HasSignals ? position.OffsetAfter(ChangeStep.Event) : null;
        if (afterSignal is not null && signals is not null)
            await signals.OnRowAsync(row, cancellation);
        if (!await overlap.ContainsAsync(table, row, cancellation))
            events.Create(table.Captured, row, position);
        if (afterSignal is not null)
            events.Checkpoint(afterSignal);
    }

    /// <summary>Handles an update. The log may have the whole old row, only its key, or nothing of it.</summary>
    public async ValueTask UpdateAsync(SourceTable table, Value[]? before, bool isWholeRow, Value[] after, CancellationToken cancellation)
    {
        signals?.Snapshot.OnChange(table, before, after);
        var isInSnapshot = await overlap.ContainsAsync(table, after, cancellation);
        if (before is null || !table.Captured.ChangesKey(before, after, isWholeRow))
        {
            if (!isInSnapshot)
                events.Update(table.Captured, isWholeRow ? before : null, after, position);
            return;
        }
        if (!isWholeRow)
            table.Captured.FillRequired(before);
        if (!await overlap.ContainsAsync(table, before, cancellation))
            events.DeleteOldKey(table.Captured, before, after, position);
        if (!isInSnapshot)
            events.CreateNewKey(table.Captured, before, after, position);
    }

    public async ValueTask DeleteAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        signals?.Snapshot.OnChange(table, row, after: null);
        if (!await overlap.ContainsAsync(table, row, cancellation))
            events.Delete(table.Captured, row, position);
    }

    public void Truncate(CapturedTable table)
    {
        signals?.Snapshot.Invalidate(table.Id);
        if (!overlap.ContainsTruncate(table))
            events.Truncate(table, position);
    }
}
