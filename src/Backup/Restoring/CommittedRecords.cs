namespace Platform.Backup.Restoring;

/// <summary>Decides which batches are restored, from the scans of all restored partitions.</summary>
internal sealed class CommittedRecords
{
    private static readonly Comparer<TransactionPart> ByProducerAndOffset =
        Comparer<TransactionPart>.Create((a, b) => (a.ProducerId, a.FirstOffset).CompareTo((b.ProducerId, b.FirstOffset)));

    private readonly EpochRanges _incomplete = new();
    private readonly Dictionary<PartitionScan, List<TransactionPart>> _dropped = [];

    public CommittedRecords(IReadOnlyCollection<PartitionScan> scans)
    {
        var committedEpochs = new Dictionary<long, short>();
        foreach (var (producerId, epoch) in scans.SelectMany(scan => scan.CommittedEpochs))
            committedEpochs[producerId] = Math.Max(epoch, committedEpochs.GetValueOrDefault(producerId));
        foreach (var scan in scans)
        {
            _incomplete.Add(scan.Incomplete);
            var dropped = new List<TransactionPart>(scan.Uncommitted);
            dropped.AddRange(scan.CommittedLate.Where(part => part.Epoch > committedEpochs.GetValueOrDefault(part.ProducerId, (short)-1)));
            foreach (var part in scan.Open)
            {
                // A commit marker in another partition decides a part whose own marker was not written yet.
                if (part.Epoch != committedEpochs.GetValueOrDefault(part.ProducerId, (short)-1))
                    dropped.Add(part);
                else if (part.LastOffset >= scan.TransactionLimit)
                    _incomplete.Add(part.ProducerId, part.Epoch);
            }
            dropped.Sort(ByProducerAndOffset);
            _dropped[scan] = dropped;
        }
    }

    /// <summary>Whether a batch has records to restore. Its first or last records can lie outside of the restored offsets.</summary>
    public bool Includes(PartitionScan scan, in RecordBatchHeader batch)
    {
        if (batch.IsControl || batch.RecordCount == 0 || batch.NextOffset <= scan.Entry.StartOffset || batch.BaseOffset >= scan.EndOffset)
            return false;
        if (!batch.IsTransactional)
            return batch.BaseOffset < (scan.Entry.ProgressOffset ?? long.MaxValue);
        if (_incomplete.Contains(batch.ProducerId, batch.ProducerEpoch))
            return false;
        var dropped = _dropped[scan];
        var found = dropped.BinarySearch(new TransactionPart(batch.ProducerId, 0, batch.BaseOffset, 0), ByProducerAndOffset);
        var index = found >= 0 ? found : ~found - 1;
        return index < 0 || dropped[index].ProducerId != batch.ProducerId || dropped[index].LastOffset < batch.BaseOffset;
    }
}
