using System.Collections.Concurrent;
using Platform.Backup.Format;

namespace Platform.Backup.Creating;

/// <summary>Reads the offsets and configs of groups, and adds what it cannot read to <c>missing</c>.</summary>
internal sealed class GroupSnapshot(
    AdminClient admin, BackupScope scope, IBackupProgress progress, List<string> missing)
{
    private const int ConcurrentGroups = 8;

    private readonly GroupConfigs _configs = new(admin, progress);

    public async Task<IReadOnlyList<GroupEntry>> ReadAsync(List<SourceTopic> topics, CancellationToken cancellation)
    {
        var partitions = topics.SelectMany(topic => topic.Partitions).ToHashSet();
        var configured = await _configs.ListAsync(cancellation);
        var groups = new ConcurrentDictionary<string, GroupEntry>();
        var limit = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentGroups, CancellationToken = cancellation };
        await Parallel.ForEachAsync(await ListAsync(cancellation), limit, async (group, token) =>
        {
            var offsets = (await ReadGroupOffsetsAsync(group.Id, group.IsShareGroup, token))
                .Where(offset => offset.Offset >= 0 && partitions.Contains(new(offset.Topic, offset.Partition)))
                .ToList();
            if (offsets.Count == 0)
                return;
            var hasConfigs = group.IsShareGroup || configured.Contains(group.Id);
            var configs = hasConfigs ? await _configs.ReadAsync(group.Id, token) : null;
            groups[group.Id] = new GroupEntry(group.Id, group.IsShareGroup, offsets, configs)
            {
                HadMembers = group.HasMembers,
            };
        });
        foreach (var id in scope.HasChosenTopics ? [] : configured.Except(groups.Keys))
        {
            if (await _configs.ReadAsync(id, cancellation) is { Count: > 0 } configs)
                groups[id] = new GroupEntry(id, IsShareGroup: false, Offsets: [], configs);
        }
        return [.. groups.Values.OrderBy(group => group.Id, StringComparer.Ordinal)];
    }

    private async Task<IEnumerable<ListedGroup>> ListAsync(CancellationToken cancellation)
    {
        try
        {
            return await new Coordinators(admin, progress.Warn).ListGroupsAsync(cancellation);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            missing.Add($"the groups of an unavailable coordinator ({error.Message.TrimEnd('.')})");
            var available = await admin.ListGroupsAsync(cancellation);
            return available.Select(group =>
                new ListedGroup(group.GroupId, group.ProtocolType == GroupDescription.Share));
        }
    }

    private async Task<IEnumerable<OffsetEntry>> ReadGroupOffsetsAsync(
        string groupId, bool isShareGroup, CancellationToken cancellation)
    {
        try
        {
            var offsets = isShareGroup
                ? await admin.ShareStartOffsetsAsync(groupId, cancellation)
                : await admin.ListGroupOffsetsAsync(groupId, requireStable: false, cancellation);
            return offsets.Select(offset =>
                new OffsetEntry(offset.Key.Topic, offset.Key.Partition, offset.Value.Offset, offset.Value.Metadata));
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            return [];
        }
    }
}
