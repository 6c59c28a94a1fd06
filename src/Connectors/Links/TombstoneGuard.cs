using Platform.Client;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>
/// Keeps the mirrors of one copier from passing a tombstone that compaction has removed. Compaction removes a value
/// before its tombstone, which then stays for delete.retention.ms, so only a mirror with a longer lag is at risk.
/// </summary>
/// <remarks>
/// A first copy also passes all gaps that are older than the link, and they look the same. Its last batches therefore
/// wait for a search for <see cref="DeletedKeys"/>. Until then, the mirror lags and cannot be promoted.
/// </remarks>
internal sealed class TombstoneGuard(LinkState state)
{
    /// <summary>The partitions that wait for their turn, because a search reads both logs completely.</summary>
    private readonly List<LinkedPartition> _waiting = [];

    private Search? _search;

    /// <summary>Whether the partition must not be fetched now.</summary>
    public bool Holds(LinkedPartition partition) => _search?.Partition == partition || _waiting.Contains(partition);

    /// <summary>Returns whether the copy may be appended now. Otherwise the guard owns it.</summary>
    public bool Admits(LinkedPartition partition, FetchedCopy copy, CancellationToken cancellation)
    {
        var position = partition.Position!;
        if (position.TargetEnd == 0 || (!copy.IsCompacted && !partition.HasUncheckedGaps) || !IsAtRisk(partition))
            return true;
        if (partition.Report.CaughtUpMs > 0)
        {
            if (!copy.IsCompacted)
                return true;
            Fail(partition);
            copy.Dispose();
            return false;
        }
        partition.HasUncheckedGaps = true;
        if (!partition.CatchesUpAt(copy.Next.TargetEnd))
            return true;
        if (_search is not null)
        {
            _waiting.Add(partition);
            copy.Dispose();
            return false;
        }
        var result = DeletedKeys.MayExistAsync(state, partition, position.TargetEnd, cancellation);
        _search = new Search(partition, position, copy, result);
        return false;
    }

    /// <summary>Returns the last batches of a first copy once its search has found no deleted key.</summary>
    public async ValueTask<(LinkedPartition Partition, FetchedCopy Copy)?> TakeAdmittedAsync()
    {
        if (_search is null && _waiting.Count > 0)
            _waiting.RemoveAt(0);
        if (_search is not { MayHaveDeletedKeys.IsCompleted: true } search)
            return null;
        _search = null;
        if (await HasPassedAsync(search))
            return (search.Partition, search.Copy);
        search.Copy.Dispose();
        return null;
    }

    private static async Task<bool> HasPassedAsync(Search search)
    {
        var partition = search.Partition;
        // Another owner has compared the logs again, or will do so.
        if (!ReferenceEquals(partition.Position, search.Position))
            return false;
        try
        {
            if (!await search.MayHaveDeletedKeys)
                return true;
            Fail(partition);
        }
        catch (KafkaException error)
        {
            MirrorWriter.Release(partition, $"The keys of {partition.Id} cannot be compared: {error.Message}");
        }
        return false;
    }

    private bool IsAtRisk(LinkedPartition partition)
    {
        var source = partition.Topic.Source!;
        if (!source.IsCompacted)
            return false;
        var retention = source.Configs.ValueOf("delete.retention.ms");
        var lagMs = state.Settings.NowMs - Math.Max(partition.Report.CaughtUpMs, partition.Topic.Target.SwitchMs);
        return long.TryParse(retention, CultureInfo.InvariantCulture, out var retentionMs) && lagMs >= retentionMs;
    }

    private static void Fail(LinkedPartition partition) => partition.Fail(
        $"The mirror of {partition.Id} has lagged for longer than delete.retention.ms, "
        + "and the source was compacted. The mirror may therefore have keys that are deleted in the source.");

    private sealed record Search(
        LinkedPartition Partition, CopyPosition Position, FetchedCopy Copy, Task<bool> MayHaveDeletedKeys);
}
