using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using Platform.Api.Http;

namespace Platform.Api.RestProxy.Reading;

/// <summary>A member of a consumer group, with its generation or member epoch.</summary>
internal sealed record GroupMemberId(string Id, int Epoch);

/// <summary>
/// Where a reader continues: <c>0:12,1:7@TOPIC_ID.GROUP.EPOCH.MEMBER</c>, in an event's id or a page's position.
/// It holds all of a reader's state, so any proxy can serve the next request. Only the offsets are required.
/// </summary>
internal sealed class PositionVector
{
    /// <summary>Partitions of one vector.</summary>
    public const int MaxPartitions = 10_000;

    private readonly SortedDictionary<int, long> _next = [];
    private Uuid _topicId;
    private string? _groupTag;
    private GroupMemberId? _member;
    private string? _suffix;

    /// <summary>The next offset of each partition.</summary>
    public IReadOnlyDictionary<int, long> Next => _next;

    /// <summary>The next page starts with the first partition from this number on. The text lists that one first.</summary>
    public int Turn { get; set; }

    /// <summary>Zero if it is unknown.</summary>
    public Uuid TopicId
    {
        get => _topicId;
        init => _topicId = value;
    }

    /// <summary>The member that has read up to here. Its group accepts commits only from current members.</summary>
    public GroupMemberId? Member
    {
        get => _member;
        set => (_member, _suffix) = (value, null);
    }

    public void Advance(int partition, long next) => _next[partition] = next;

    public IEnumerable<int> InTurn() => _next.Keys.Where(one => one >= Turn).Concat(_next.Keys.Where(one => one < Turn));

    /// <summary>An empty position of a group.</summary>
    public static PositionVector Of(Uuid topicId, string group, GroupMemberId? member) =>
        new() { TopicId = topicId, _groupTag = TagOf(group), Member = member };

    /// <summary>Rejects the position of another group, which would skip the records that only it has handled.</summary>
    public void RequireUsableBy(string group)
    {
        if (_groupTag is null || _groupTag == TagOf(group))
            return;
        throw ProblemException.Invalid($"position was not read by group {group}. Pass a position of this group. "
            + "To move the group to these offsets, commit only the part before @.");
    }

    /// <summary>Reads a vector; null when there is none.</summary>
    /// <exception cref="ProblemException">422 when it is malformed.</exception>
    public static PositionVector? Parse(string? text)
    {
        if (string.IsNullOrWhiteSpace(text))
            return null;
        var parts = text.Split('@', 2);
        var vector = new PositionVector();
        if (parts is [_, var suffix])
            vector.ParseSuffix(suffix);
        foreach (var pair in parts[0].Length == 0 ? [] : parts[0].Split(','))
            vector.ParseOffset(pair);
        return vector;
    }

    public override string ToString() =>
        string.Join(',', InTurn().Select(one => string.Create(CultureInfo.InvariantCulture, $"{one}:{_next[one]}")))
        + (_suffix ??= FormatSuffix());

    // A hash, because a group's name can be long and each event of a stream repeats the position.
    private static string TagOf(string group) =>
        XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(group)).ToString("x8", CultureInfo.InvariantCulture);

    private string FormatSuffix()
    {
        if (_groupTag is null)
            return _topicId == Uuid.Zero ? "" : $"@{_topicId}";
        if (_member is null)
            return $"@{_topicId}.{_groupTag}";
        var member = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(_member.Id));
        return string.Create(CultureInfo.InvariantCulture, $"@{_topicId}.{_groupTag}.{_member.Epoch}.{member}");
    }

    private void ParseSuffix(string suffix)
    {
        var fields = suffix.Split('.');
        if (!Uuid.TryParse(fields[0], out _topicId))
            throw InvalidSuffix();
        _groupTag = fields.ElementAtOrDefault(1);
        if (fields.Length <= 2)
            return;
        if (fields is not [_, _, var epochText, var member] || !Base64Url.IsValid(member)
            || !int.TryParse(epochText, NumberStyles.None, CultureInfo.InvariantCulture, out var epoch))
            throw InvalidSuffix();
        _member = new GroupMemberId(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(member)), epoch);
    }

    private static ProblemException InvalidSuffix() =>
        ProblemException.Invalid("position: the part after @ is invalid. Pass the position of a response unchanged.");

    private void ParseOffset(string pair)
    {
        if (_next.Count >= MaxPartitions)
            throw ProblemException.Invalid($"position: more than the limit of {MaxPartitions} partitions.");
        if (pair.Split(':') is not [var partitionText, var offsetText]
            || !int.TryParse(partitionText, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            || !long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out var next))
            throw ProblemException.Invalid($"position '{pair}': expected partition:offset pairs, such as 0:12,1:7.");
        if (_next.Count == 0)
            Turn = partition;
        _next[partition] = next;
    }
}
