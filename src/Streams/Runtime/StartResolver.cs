using System.Diagnostics;
using Platform.Client.Consuming;
using Platform.Streams.Records;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Everything that the cluster knows about a task that is about to start.</summary>
internal sealed record TaskFacts(
    Subtopology Subtopology, int Partition, Dictionary<TopicPartition, TopicUse> Inputs,
    Dictionary<TopicPartition, LogRange> Logs, CommitHistory History, PositionTopic? PositionTopic);

/// <summary>
/// Finds the offsets at which a task starts, without I/O. The invariant is that its stores reflect exactly the input
/// before those offsets. If an <see cref="InputCase"/> breaks it, the task stops until an operator accepts the loss.
/// </summary>
internal sealed class StartResolver
{
    private const string ToEarliest = "--to earliest";
    private const string ToLatest = "--to latest";

    /// <summary>Moves only the offsets that are outside of their logs, so no other partition is read twice.</summary>
    private const string IntoRange = "--by 0";

    private readonly TopologyPlan _plan;
    private readonly StreamsOptions _options;
    private readonly TaskFacts _task;
    private readonly Action<string> _warn;

    /// <summary>The positions in the metadata of the group's offsets and in the position topic.</summary>
    private readonly List<TaskPosition> _copies;

    /// <summary>The newest entries of the copies that have input offsets.</summary>
    private readonly TaskPosition? _last;

    /// <summary>Whether the topics come from a backup, which keeps their offsets but not their ids.</summary>
    private readonly bool _isRestored;

    /// <summary>Whether repeated or missing input would corrupt a store of this task or of a later one.</summary>
    private readonly bool _feedsState;

    /// <summary>The expected records that later commits name again, until the task has newer ones.</summary>
    private readonly Dictionary<TopicPartition, RecordFingerprint> _records = [];

    /// <summary>The inputs and changelogs that have lost the expected record.</summary>
    private readonly HashSet<TopicPartition> _diverged = [];

    /// <summary>The inputs whose leader can neither confirm nor contradict the expected record.</summary>
    private readonly HashSet<TopicPartition> _unverified = [];

    public StartResolver(TopologyPlan plan, StreamsOptions options, TaskFacts task, Action<string> warn)
    {
        _plan = plan;
        _options = options;
        _task = task;
        _warn = warn;
        var key = PositionTopic.KeyOf(task.Subtopology, task.Partition);
        var logged = TaskPosition.Parse(task.History.Positions.GetValueOrDefault(key));
        _copies = [.. task.Inputs.Keys.Select(GroupCopyOf).Append(logged).OfType<TaskPosition>()];
        _last = TaskPosition.Merge(_copies);
        _isRestored = task.PositionTopic is { } topic && logged?.IdOf(topic.Name) is { } id
            && id != topic.Id.ToString() && id == _last?.IdOf(topic.Name);
        _feedsState = plan.FeedsState(task.Subtopology);
    }

    private IEnumerable<TopicPartition> Changelogs =>
        _task.Subtopology.StateNames.Select(name => new TopicPartition(_plan.ChangelogOf(name), _task.Partition));

    private bool HasState => Changelogs.Any(changelog => _task.Logs[changelog].End > 0);

    private bool NeedsAllInput =>
        _feedsState || _options.Origin is not null || _options.AutoOffsetReset == AutoOffsetReset.None;

    // After a rollback, an older release has advanced the changelogs and the group, but not the position topic.
    private bool IsExact => _last is { IsTransactional: true } && _copies.TrueForAll(static copy => copy.Version > 0);

    public RecordFingerprint? ExpectedRecordOf(TopicPartition partition)
    {
        if (_last?.FingerprintOf(NameOf(partition), _task.Logs[partition].TopicId) is not { } record)
            return null;
        // Without transactions, a changelog can have later records with the same key.
        return record with { SurvivesCompaction = record.SurvivesCompaction && IsExact };
    }

    /// <summary>Takes the content of an input or a changelog at the offset of <see cref="ExpectedRecordOf"/>.</summary>
    public void Compare(TopicPartition partition, FoundRecord found)
    {
        var expected = ExpectedRecordOf(partition)!.Value;
        if (found.Contradicts(expected))
            _diverged.Add(partition);
        else if (found.Fingerprint is { } same)
            _records[partition] = expected with { LeaderEpoch = same.LeaderEpoch, IsExpired = false };
        else if (NeedsAllInput && !IsInternal(partition) && !found.Confirms(expected))
            _unverified.Add(partition);
        else if (!IsReplaced(partition))
            _records[partition] = expected with { IsExpired = found.IsExpired };
    }

    /// <summary>Names the case of an input, after <see cref="Compare"/>. The first that applies is the cause.</summary>
    public InputCase CaseOf(TopicPartition input)
    {
        var log = _task.Logs[input];
        // A topic that was restored by itself has a new id, but the same records.
        if (IsReplaced(input) && !_records.ContainsKey(input))
            return InputCase.Replaced;
        if (ReachedOffsetOf(input) is not { } reached)
            return CaseWithoutPosition(input);
        if (reached > log.End || _diverged.Contains(input))
            return InputCase.Truncated;
        if (reached < log.Start)
            return InputCase.Gap;
        return _unverified.Contains(input) ? InputCase.Unverifiable : InputCase.Intact;
    }

    /// <exception cref="StreamsException">The task's state and its input have no consistent point.</exception>
    public TaskStart Resolve()
    {
        if (_last?.Version > TaskPosition.CurrentVersion)
            throw Failure($"The state has format version {_last.Version}, which only a newer release can read.");
        CheckInternalTopics();
        return new(_task.Logs)
        {
            Inputs = _task.Inputs.Keys.ToDictionary(static input => input, StartOffsetOf),
            Records = _records,
            Sequence = _last?.Sequence ?? 0,
            ExactPosition = IsExact ? _last : null,
        };
    }

    private void CheckInternalTopics()
    {
        foreach (var changelog in Changelogs)
        {
            var expected = _copies.Select(copy => copy.ChangelogOffsetOf(changelog.Topic)).DefaultIfEmpty().Max();
            var end = _task.Logs[changelog].End;
            if (end >= expected && !_diverged.Contains(changelog))
                continue;
            var evidence = end < expected
                ? $"it ends at offset {end}, but the last commit had reached offset {expected}"
                : $"it no longer has the record that was committed at offset {ExpectedRecordOf(changelog)?.Offset}";
            throw Changelog.Lost(changelog, evidence, _options.Advice);
        }
        foreach (var partition in _task.Logs.Keys)
        {
            if (IsInternal(partition) && IsReplaced(partition))
                throw Failure($"The internal topic {partition.Topic} was deleted, and its records are lost.");
        }
    }

    // The offsets between the compared record and the position had only transaction markers and aborted records.
    // A new leader may have lost those and written records in their place, so the task reads them again.
    private long StartOffsetOf(TopicPartition input)
    {
        var offset = OffsetOf(input);
        if (!_records.TryGetValue(input, out var record) || record.Offset >= offset)
            return offset;
        var log = _task.Logs[input];
        if (offset == _last!.InputOffsetOf(NameOf(input)))
            return record.LeaderEpoch == log.LeaderEpoch ? offset : Math.Max(record.Offset + 1, log.Start);
        // After a reset, records lie between the two.
        _records.Remove(input);
        return offset;
    }

    private long OffsetOf(TopicPartition input)
    {
        var log = _task.Logs[input];
        var inputCase = CaseOf(input);
        if (ResetOffsetOf(input, inputCase) is { } reset && OffsetAfterReset(input, inputCase, reset) is { } accepted)
            return accepted;
        var reached = ReachedOffsetOf(input);
        var compared = ExpectedRecordOf(input)?.Offset;
        var intoRange = _task.History.GroupOffsets.ContainsKey(input) ? IntoRange : ToEarliest;
        return inputCase switch
        {
            InputCase.New or InputCase.Added => FirstOffsetOf(input),
            InputCase.Intact => reached!.Value,
            InputCase.Emptied => AtEndOfEmptyLog(input),
            InputCase.PositionLost => throw LostPosition(input),
            InputCase.Replaced => AfterLoss(input, ToEarliest,
                $"The topic {input.Topic} was deleted and created again."),
            InputCase.Truncated when reached > log.End => AfterLoss(input, ToLatest,
                $"{input} ends at offset {log.End}, but offset {reached} was reached."),
            InputCase.Truncated => AfterLoss(input, ToLatest,
                $"{input} was truncated or replaced: it has another record at offset {compared} "
                + "than the one that was read."),
            InputCase.Unverifiable => AfterLoss(input, intoRange,
                $"{input} may have been truncated: retention or compaction has removed the record that was "
                + $"read at offset {compared}, and the leader has no trace of its leader epoch."),
            InputCase.Gap => AfterLoss(input, intoRange,
                $"Offsets {reached} to {log.Start - 1} of {input} were deleted before they were read."),
            _ => throw new UnreachableException(),
        };
    }

    // Returns null if the case rejects the offset that an operator has set.
    private long? OffsetAfterReset(TopicPartition input, InputCase inputCase, long reset)
    {
        var log = _task.Logs[input];
        switch (inputCase)
        {
            case InputCase.Added or InputCase.Replaced:
                return reset;
            // A store that has rows cannot be at the start of its input.
            case InputCase.New or InputCase.Emptied or InputCase.PositionLost:
                return reset > 0 || log.End == 0 || !HasState ? reset : null;
            case InputCase.Truncated:
                var isFailover = _task.History.GroupOffsets[input].Metadata == TaskPosition.FailoverReset;
                return reset > log.Start || reset == log.End || !_feedsState || isFailover ? reset : null;
            default:
                return MovePosition(input, ReachedOffsetOf(input)!.Value, reset);
        }
    }

    // A reset may skip input, but never repeats input into a store.
    private long MovePosition(TopicPartition input, long reached, long reset)
    {
        if (reset < reached && _feedsState)
        {
            _warn($"The reset of {input} to offset {reset} is ignored, because the state has reached offset {reached}.");
            return reached;
        }
        if (reset != reached)
            _warn($"The group's offset of {input} was reset from {reached} to {reset}, so processing continues there.");
        return reset;
    }

    private long? ReachedOffsetOf(TopicPartition input) => GroupCopyOf(input) is { Version: 0 }
        ? _task.History.GroupOffsets[input].Offset
        : _last?.InputOffsetOf(NameOf(input));

    // Returns the group's offset if an operator has set it.
    private long? ResetOffsetOf(TopicPartition input, InputCase inputCase)
    {
        if (!_task.History.GroupOffsets.TryGetValue(input, out var committed))
            return null;
        var described = GroupCopyOf(input) is { } copy ? copy.InputOffsetOf(NameOf(input)) ?? committed.Offset : -1;
        // A link or a restore lowers an offset to the end that its partition has then, and keeps the metadata.
        // Only a task without state continues there, and only if the log lacks its position.
        var acceptsLowered = !_feedsState && (inputCase is InputCase.Truncated or InputCase.Replaced);
        if (committed.Offset == described || (committed.Offset < described && !acceptsLowered))
            return null;
        var log = _task.Logs[input];
        return Math.Min(Math.Max(committed.Offset, log.Start), log.End);
    }

    private InputCase CaseWithoutPosition(TopicPartition input)
    {
        if (_last is not null)
            return InputCase.Added;
        var log = _task.Logs[input];
        var mayHaveRead = IsInternal(input) || log.End > (_options.Origin?.Offsets.GetValueOrDefault(input) ?? 0);
        var hasRun = mayHaveRead ? HasState || HasLostFirstCommit(input) : HasState && _copies.Count == 0;
        if (!hasRun)
            return InputCase.New;
        // The offsets of a quiet topic expire together with its records.
        var hasIntactState = HasState || (log.End > 0 && !Changelogs.Any());
        var isEmptied = OffsetsMayHaveExpired(input) && log.Start == log.End && hasIntactState;
        return isEmptied ? InputCase.Emptied : InputCase.PositionLost;
    }

    // Offsets were the only copy before an upgrade. If a query has lost its position topic, its stores may be lost
    // too. In an application, the task before a repartition topic cannot notice the loss, and repeats its input.
    private bool OffsetsMayHaveExpired(TopicPartition input) =>
        _options.Origin is { } origin ? origin.PositionTopicId is null : !IsInternal(input);

    private string LossOfPosition(TopicPartition input) =>
        $"The position in {input} is lost: the group {_plan.ApplicationId} has no valid offset, "
        + $"and the topic {PositionTopic.NameOf(_plan.ApplicationId)} has no record of it.";

    private long AtEndOfEmptyLog(TopicPartition input)
    {
        _warn($"{LossOfPosition(input)} The partition is empty, so processing continues at its end.");
        return _task.Logs[input].End;
    }

    private StreamsException LostPosition(TopicPartition input)
    {
        if (_feedsState && !OffsetsMayHaveExpired(input))
            return Failure(LossOfPosition(input));
        var topics = _plan.Subtopologies.SelectMany(static part => part.Sources).Select(static source => source.Name);
        return Failure($"{LossOfPosition(input)} {ResetAdvice(topics, ToLatest)}");
    }

    // A task commits before its first record. So only the original position topic proves that a task has never run.
    private bool HasLostFirstCommit(TopicPartition input) => _options.Origin is { } origin
        && origin.PositionTopicId != _task.PositionTopic?.Id.ToString()
        && (IsInternal(input) || origin.Offsets.ContainsKey(input));

    private long FirstOffsetOf(TopicPartition input)
    {
        var log = _task.Logs[input];
        if (_task.Inputs[input].StartsAtEarliest)
            return log.Start;
        if (_options.Origin is { } origin)
            return Math.Max(log.Start, origin.Offsets.GetValueOrDefault(input));
        return _options.AutoOffsetReset switch
        {
            AutoOffsetReset.Earliest => log.Start,
            AutoOffsetReset.Latest => log.End,
            _ => throw new StreamsException(
                $"The partition {input} has no committed offset, and auto.offset.reset is none."),
        };
    }

    private long AfterLoss(TopicPartition input, string target, string cause)
    {
        if (IsInternal(input))
            throw Failure(cause);
        if (NeedsAllInput)
            throw Failure($"{cause} {ResetAdvice([input.Topic], target)}");
        _warn($"{cause} Processing continues at the log start offset.");
        return _task.Logs[input].Start;
    }

    private string ResetAdvice(IEnumerable<string> topics, string target)
    {
        var goal = target switch
        {
            ToLatest => "skip all records that are unread now",
            ToEarliest when !_feedsState => "read all partitions of the topic from their start",
            _ => "continue with the records that the topic has now",
        };
        var commands = topics.Select(topic =>
            $"'platform groups reset-offsets {_plan.ApplicationId} --topic {topic} {target}'");
        return $"To {(_feedsState ? "keep the state and " : "")}{goal}, {_options.Advice.Stop}, "
            + $"run {string.Join(" and ", commands)}, and {_options.Advice.Start}.";
    }

    private TaskPosition? GroupCopyOf(TopicPartition input) =>
        _task.History.GroupOffsets.TryGetValue(input, out var offset) ? TaskPosition.Parse(offset.Metadata) : null;

    private string NameOf(TopicPartition partition) => TaskPosition.NameOf(partition, _options.HasSingleTask);

    private bool IsInternal(TopicPartition partition) => _task.Inputs.GetValueOrDefault(partition)?.IsInternal ?? true;

    private bool IsReplaced(TopicPartition partition) =>
        !_isRestored && _last?.IdOf(NameOf(partition)) is { } id && id != _task.Logs[partition].TopicId;

    private StreamsException Failure(string cause) => new($"{cause} {_options.Advice.Rebuild}");
}
