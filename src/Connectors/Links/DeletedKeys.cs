using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>
/// Searches a mirror for a key of which the source has no record left. Only such a key can have lost its tombstone.
/// </summary>
internal static class DeletedKeys
{
    /// <summary>Limits the memory of a search to about 30 MB.</summary>
    private const int MaxOpenKeys = 500_000;

    /// <summary>Returns false only if the source has a record of each key that the mirror has a value for.</summary>
    /// <param name="state">The two clusters.</param>
    /// <param name="partition">A partition to which nothing is appended meanwhile.</param>
    /// <param name="targetEnd">The mirror's log end offset.</param>
    /// <param name="cancellation">Stops the search.</param>
    public static async Task<bool> MayExistAsync(
        LinkState state, LinkedPartition partition, long targetEnd, CancellationToken cancellation)
    {
        var id = partition.Id;
        var sourceStart = (await state.Source.OffsetsAsync([id], OffsetSpec.Earliest, cancellation))[id];
        var targetStart = (await state.Target.OffsetsAsync([id], OffsetSpec.Earliest, cancellation))[id];
        var start = Math.Max(sourceStart, targetStart);
        if (start >= targetEnd)
            return false;
        var topic = partition.Topic;
        var source = new KeyReader(state.Source.Cluster, new(id, start, topic.Source!.Metadata.Id), targetEnd);
        var mirror = new KeyReader(state.Target.Cluster, new(id, start, topic.Target.Metadata.Id), targetEnd);
        try
        {
            return await CompareAsync(source, mirror, cancellation);
        }
        catch (CorruptRecordException)
        {
            return true;
        }
    }

    // Both logs have the same offsets, so only the keys of records that the source has removed need memory.
    private static async Task<bool> CompareAsync(KeyReader source, KeyReader mirror, CancellationToken cancellation)
    {
        var open = new HashSet<UInt128>();
        var copied = await mirror.NextAsync(cancellation);
        while (copied is not null || open.Count > 0)
        {
            var original = await source.NextAsync(cancellation);
            while (copied is { } record && record.Offset <= (original?.Offset ?? long.MaxValue))
            {
                if (record.IsTombstone)
                    open.Remove(record.Key);
                else
                    open.Add(record.Key);
                if (open.Count > MaxOpenKeys)
                    return true;
                copied = await mirror.NextAsync(cancellation);
            }
            if (original is null)
                return open.Count > 0;
            open.Remove(original.Value.Key);
        }
        return false;
    }
}
