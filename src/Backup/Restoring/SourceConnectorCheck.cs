using System.Text;
using System.Text.Json;
using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Restoring;

/// <summary>
/// Warns if a restore separates the offsets of a source connector from its topics. One set of offsets covers all of
/// them, so the connector would skip or repeat records.
/// </summary>
internal sealed class SourceConnectorCheck(IBackupStore store, Manifest manifest, IBackupProgress progress)
{
    public async Task RunAsync(List<TopicPlan> plans, CancellationToken cancellation)
    {
        var restored = plans.Where(IsUsedAsBefore).Select(plan => plan.Source.Name).ToHashSet();
        var topics = manifest.Topics.Select(topic => topic.Name).ToHashSet();
        var offsetTopics = TopicsOf(TopicKinds.ConnectOffsets);
        var isPartialBackup = manifest.Selection is not null;
        var isPartialRestore = manifest.Topics.Any(topic => !restored.Contains(topic.Name)
            && topic.ServiceKind()?.Role != TopicRole.Transient);
        if (offsetTopics.Count == 0 || !(isPartialBackup || isPartialRestore))
            return;
        try
        {
            var keys = await ReadKeysAsync(TopicsOf(TopicKinds.ConnectStatus), cancellation);
            // The status topic still lists a deleted topic.
            var used = keys.Select(UsedTopic.Parse).OfType<UsedTopic>()
                .Where(one => isPartialBackup || topics.Contains(one.Topic))
                .ToLookup(one => one.Connector, one => one.Topic);
            foreach (var offsets in offsetTopics)
                await CheckAsync(offsets, used, restored, cancellation);
        }
        catch (Exception error) when (error is BackupException or IOException)
        {
            // The restore may not need this file.
            progress.Warn($"cannot check whether source connectors skip or repeat records: {error.Message}");
        }
    }

    private static bool IsUsedAsBefore(TopicPlan plan) =>
        plan.Name == plan.Source.Name || plan.Standby is not null || plan.Kind == TopicKinds.ConnectOffsets;

    private static string? ConnectorOf(string offsetKey)
    {
        try
        {
            return JsonElement.Parse(offsetKey)[0].GetString();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or IndexOutOfRangeException)
        {
            // The workers skip such a record too.
            return null;
        }
    }

    private async Task CheckAsync(
        TopicEntry offsets, ILookup<string, string> used, HashSet<string> restored, CancellationToken cancellation)
    {
        var hasOffsets = restored.Contains(offsets.Name);
        var separated = used.Where(topics => topics.Any(topic => restored.Contains(topic) != hasOffsets)).ToList();
        if (separated.Count == 0)
            return;
        // Sink connectors have no records in this topic.
        var sources = (await ReadKeysAsync([offsets], cancellation)).Select(ConnectorOf).ToHashSet();
        foreach (var topics in separated.Where(one => sources.Contains(one.Key)).OrderBy(one => one.Key))
        {
            var names = TargetChecks.Join([.. topics.Where(topic => restored.Contains(topic) != hasOffsets).Order()]);
            progress.Warn(hasOffsets
                ? $"the offsets of the source connector {topics.Key} are restored without its topics {names}. From "
                    + "these offsets, it does not write their earlier records again. To get those, restore the "
                    + "topics too, or reset its offsets"
                : $"the offsets of the source connector {topics.Key} are not restored with its topics {names}. Unless "
                    + "it already has those of this backup, it skips or repeats records there. To continue exactly, "
                    + "stop it, and restore all its topics together with Connect's topics. Select those with a "
                    + "pattern, such as --topic '_connect-*'");
        }
    }

    private List<TopicEntry> TopicsOf(TopicKind kind) =>
        [.. manifest.Topics.Where(topic => topic.ServiceKind() == kind)];

    /// <summary>The keys whose last record has a value.</summary>
    private async Task<HashSet<string>> ReadKeysAsync(List<TopicEntry> topics, CancellationToken cancellation)
    {
        var keys = new HashSet<string>();
        foreach (var file in topics.SelectMany(topic => topic.Files()))
            await RecordFileReader.ReadAsync(store, file, Apply, cancellation);
        return keys;

        ValueTask Apply(ReadOnlyMemory<byte> batches)
        {
            foreach (var batch in RecordBatches.In(batches))
            {
                if (batch.Header.IsControl)
                    continue;
                foreach (var record in batch.Records(RecordFileReader.MaxDecompressedBytes))
                {
                    var key = Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span);
                    if (record.Value is null)
                        keys.Remove(key);
                    else
                        keys.Add(key);
                }
            }
            return ValueTask.CompletedTask;
        }
    }
}
