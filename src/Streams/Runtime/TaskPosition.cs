using System.Globalization;
using System.IO.Hashing;
using System.Text;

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

    private const string Prefix = "changelogs:";
    private const string OffsetPrefix = "at.";
    private const string IdPrefix = "id.";
    private const string VersionName = "version";
    private const string SequenceName = "sequence";
    private const string TransactionalName = "transactional";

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

    public long? InputOffsetOf(string topic) => NumberOf(OffsetPrefix + HashOf(topic));

    public long ChangelogOffsetOf(string topic) => NumberOf(HashOf(topic)) ?? 0;

    public string? IdOf(string topic) => _entries.GetValueOrDefault(IdPrefix + HashOf(topic));

    public void SetInputOffset(string topic, long offset) => SetNumber(OffsetPrefix + HashOf(topic), offset);

    public void SetChangelogOffset(string topic, long offset) => SetNumber(HashOf(topic), offset);

    public void SetId(string topic, string id) => _entries[IdPrefix + HashOf(topic)] = id;

    public override string ToString() =>
        Prefix + string.Join(',', _entries.Select(static entry => $"{entry.Key}={entry.Value}"));

    private static string HashOf(string topic) => $"{Crc32.HashToUInt32(Encoding.UTF8.GetBytes(topic)):x8}";

    private long? NumberOf(string name) =>
        long.TryParse(_entries.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var number) ? number : null;

    private void SetNumber(string name, long number) => _entries[name] = number.ToString(CultureInfo.InvariantCulture);
}
