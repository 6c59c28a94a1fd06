using System.Buffers.Text;
using System.Text;
using Platform.Api.Http;

namespace Platform.Api.RestProxy.Reading;

/// <summary>A member of a consumer group, with its generation or member epoch.</summary>
internal sealed record GroupMemberId(string Id, int Epoch);

/// <summary>
/// Where a reader continues: <c>0:12,1:7@TOPIC_ID.EPOCH.MEMBER</c>. It is the id of an event and the position of a page.
/// It holds all of a reader's state, so any proxy can serve the next request. Only the offsets are required.
/// </summary>
internal sealed class PositionVector
{
    /// <summary>Partitions of one vector.</summary>
    public const int MaxPartitions = 10_000;

    private readonly SortedDictionary<int, long> _next = [];
    private Uuid _topicId;
    private GroupMemberId? _member;
    private string? _suffix;

    /// <summary>The next offset of each partition.</summary>
    public IReadOnlyDictionary<int, long> Next => _next;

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
        string.Join(',', _next.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Key}:{one.Value}")))
        + (_suffix ??= FormatSuffix());

    private string FormatSuffix()
    {
        if (_member is null)
            return _topicId == Uuid.Zero ? "" : $"@{_topicId}";
        var member = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(_member.Id));
        return string.Create(CultureInfo.InvariantCulture, $"@{_topicId}.{_member.Epoch}.{member}");
    }

    private void ParseSuffix(string suffix)
    {
        var fields = suffix.Split('.');
        if (Uuid.TryParse(fields[0], out _topicId) && fields.Length == 1)
            return;
        if (!Uuid.TryParse(fields[0], out _) || fields is not [_, var epochText, var member] || !Base64Url.IsValid(member)
            || !int.TryParse(epochText, NumberStyles.None, CultureInfo.InvariantCulture, out var epoch))
            throw ProblemException.Invalid("position: the part after @ is damaged. Pass the position of a response unchanged.");
        _member = new GroupMemberId(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(member)), epoch);
    }

    private void ParseOffset(string pair)
    {
        if (_next.Count >= MaxPartitions)
            throw ProblemException.Invalid($"position: more than the limit of {MaxPartitions} partitions.");
        if (pair.Split(':') is not [var partitionText, var offsetText]
            || !int.TryParse(partitionText, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            || !long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out var next))
            throw ProblemException.Invalid($"position '{pair}': expected partition:offset pairs, such as 0:12,1:7.");
        _next[partition] = next;
    }
}
