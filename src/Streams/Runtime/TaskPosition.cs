using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Platform.Streams.Records;

namespace Platform.Streams.Runtime;

/// <summary>
/// One commit of a task: the input offsets, and the changelog offsets at which its stores reflect exactly that input.
/// The same text is a record of the position topic and the metadata of the group's offsets (ADR 38).
/// </summary>
/// <remarks>
/// The text is a list of <c>name=value</c> entries. A topic appears as the CRC of its name, because brokers limit the
/// size of metadata. Version 0 has only the changelog offsets, and its readers ignore the other entries.
/// </remarks>
internal sealed class TaskPosition
{
    /// <summary>Covers this text and the formats of stores and repartition topics.</summary>
    public const int CurrentVersion = 1;

    /// <summary>The metadata of a reset to the end that a mirror had at its failover.</summary>
    public const string FailoverReset = "failover";

    private const string Prefix = "changelogs:";
    private const string OffsetPrefix = "at.";
    private const string IdPrefix = "id.";
    private const string RecordPrefix = "record.";
    private const string PartitionTimePrefix = "time.";
    private const string HeldTimePrefix = "held.";
    private const string LatestTimePrefix = "latest.";
    private const string VersionName = "version";
    private const string SequenceName = "sequence";
    private const string TransactionalName = "transactional";
    private const int SurvivesCompactionFlag = 1;
    private const int PrecedesMarkerFlag = 2;
    private const int IsExpiredFlag = 4;

    /// <summary>The default of the broker config <c>offset.metadata.max.bytes</c>.</summary>
    private const int MaxMetadataBytes = 4_096;

    private readonly Dictionary<string, string> _entries = [];

    public TaskPosition(long sequence, bool isTransactional)
    {
        SetNumber(VersionName, CurrentVersion);
        SetNumber(SequenceName, sequence);
        SetNumber(TransactionalName, isTransactional ? 1 : 0);
    }

    private TaskPosition()
    {
    }

    public long Version => NumberOf(VersionName) ?? 0;

    /// <summary>Counts the task's commits, so that the newer of two copies is known.</summary>
    public long Sequence => NumberOf(SequenceName) ?? 0;

    /// <summary>Whether no later changelog record can be committed without a later position.</summary>
    public bool IsTransactional => NumberOf(TransactionalName) == 1;

    /// <summary>The name of an input in a position. Only a single task has several partitions of one topic.</summary>
    public static string NameOf(TopicPartition input, bool hasSingleTask) =>
        hasSingleTask && input.Partition > 0 ? $"{input.Topic}/{input.Partition}" : input.Topic;

    /// <summary>Returns null for text that no task has written, such as the metadata of a reset offset.</summary>
    public static TaskPosition? Parse(string? text)
    {
        if (text?.StartsWith(Prefix, StringComparison.Ordinal) != true)
            return null;
        var position = new TaskPosition();
        foreach (var entry in text[Prefix.Length..].Split(','))
        {
            if (entry.Split('=') is [var name, var value])
                position._entries[name] = value;
        }
        return position;
    }

    /// <summary>Takes each entry from the newest copy that has it. Returns null if no copy has input offsets.</summary>
    public static TaskPosition? Merge(IEnumerable<TaskPosition> copies)
    {
        var merged = new TaskPosition();
        foreach (var copy in copies.Where(static copy => copy.Version > 0).OrderBy(static copy => copy.Sequence))
        {
            foreach (var (name, value) in copy._entries)
                merged._entries[name] = value;
        }
        return merged.Version > 0 ? merged : null;
    }

    /// <summary>A record next to the offset of an input, or the last one of a changelog, if known.</summary>
    /// <param name="topic">The name of the topic.</param>
    /// <param name="topicId">Its id now. The leader epochs of a restored topic are unrelated to the stored one.</param>
    public RecordFingerprint? FingerprintOf(string topic, string topicId)
    {
        var parts = _entries.GetValueOrDefault(RecordPrefix + HashOf(topic), "").Split('/');
        if (NumberIn(parts[0]) is not { } offset || NumberIn(parts.ElementAtOrDefault(1)) is not { } hash)
            return null;
        var isSameTopic = IdOf(topic) == topicId || parts.ElementAtOrDefault(4) == HashOf(topicId);
        var epoch = isSameTopic ? NumberIn(parts.ElementAtOrDefault(2)) : null;
        var flags = NumberIn(parts.ElementAtOrDefault(3));
        return new(offset, (uint)hash)
        {
            LeaderEpoch = (int)(epoch ?? -1),
            SurvivesCompaction = flags == SurvivesCompactionFlag,
            PrecedesMarker = flags == PrecedesMarkerFlag,
            IsExpired = flags == IsExpiredFlag,
        };
    }

    public long? InputOffsetOf(string topic) => NumberOf(OffsetPrefix + HashOf(topic));

    public long ChangelogOffsetOf(string topic) => NumberOf(HashOf(topic)) ?? 0;

    public string? IdOf(string topic) => _entries.GetValueOrDefault(IdPrefix + HashOf(topic));

    /// <summary>The largest timestamp before the offset of a source. Earlier releases omit it.</summary>
    public long? PartitionTimeOf(string topic) => NumberOf(PartitionTimePrefix + HashOf(topic));

    /// <summary>The stream time of a store whose watermark may delay results.</summary>
    public long? HeldTimeOf(string stateName) => NumberOf(HeldTimePrefix + HashOf(stateName));

    /// <summary>The largest timestamp in a store that has a held time.</summary>
    public long? LatestTimeOf(string stateName) => NumberOf(LatestTimePrefix + HashOf(stateName));

    public void SetPartitionTime(string topic, long time) => SetNumber(PartitionTimePrefix + HashOf(topic), time);

    public void SetHeldTime(string stateName, long time, long latestTime)
    {
        SetNumber(HeldTimePrefix + HashOf(stateName), time);
        SetNumber(LatestTimePrefix + HashOf(stateName), latestTime);
    }

    public void SetInputOffset(string topic, long offset) => SetNumber(OffsetPrefix + HashOf(topic), offset);

    public void SetChangelogOffset(string topic, long offset) => SetNumber(HashOf(topic), offset);

    public void SetId(string topic, string id) => _entries[IdPrefix + HashOf(topic)] = id;

    /// <summary>Null is stored too, so that the fingerprint of an older copy does not apply.</summary>
    public void SetFingerprint(string topic, RecordFingerprint? record) =>
        _entries[RecordPrefix + HashOf(topic)] = record is { } known ? TextOf(known) : "";

    /// <summary>A changelog has no id entry, so its fingerprint names the topic of its leader epoch.</summary>
    public void SetChangelogFingerprint(string topic, string topicId, RecordFingerprint? record) =>
        _entries[RecordPrefix + HashOf(topic)] = record is { } known ? $"{TextOf(known)}/{HashOf(topicId)}" : "";

    /// <summary>
    /// The metadata of each input's offset. If a broker would reject it, it omits the other inputs and the fingerprints
    /// of the changelogs.
    /// </summary>
    public Dictionary<string, string> ToMetadata(IEnumerable<string> inputs)
    {
        var text = ToString();
        if (text.Length <= MaxMetadataBytes)
            return inputs.ToDictionary(static topic => topic, _ => text);
        var owned = inputs.ToDictionary(static topic => topic, NamesOf);
        var shared = _entries.Keys.Except(owned.Values.SelectMany(static names => names))
            .Where(static name => !name.StartsWith(RecordPrefix, StringComparison.Ordinal)).ToList();
        return owned.ToDictionary(
            static input => input.Key, input => TextOf(shared.Concat(input.Value.Where(_entries.ContainsKey))));
    }

    public override string ToString() => TextOf(_entries.Keys);

    private static string[] NamesOf(string input) =>
        Array.ConvertAll([OffsetPrefix, IdPrefix, RecordPrefix, PartitionTimePrefix], prefix => prefix + HashOf(input));

    private static string HashOf(string topic) => $"{Crc32.HashToUInt32(Encoding.UTF8.GetBytes(topic)):x8}";

    private static long? NumberIn(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string TextOf(RecordFingerprint record) => string.Create(CultureInfo.InvariantCulture,
        $"{record.Offset}/{record.Hash}/{record.LeaderEpoch}/{FlagsOf(record)}");

    private static int FlagsOf(RecordFingerprint record) =>
        (record.SurvivesCompaction ? SurvivesCompactionFlag : 0)
        | (record.PrecedesMarker ? PrecedesMarkerFlag : 0)
        | (record.IsExpired ? IsExpiredFlag : 0);

    private string TextOf(IEnumerable<string> names) =>
        Prefix + string.Join(',', names.Select(name => $"{name}={_entries[name]}"));

    private long? NumberOf(string name) => NumberIn(_entries.GetValueOrDefault(name));

    private void SetNumber(string name, long number) => _entries[name] = number.ToString(CultureInfo.InvariantCulture);
}
