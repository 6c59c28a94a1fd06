using Platform.Client.Consuming;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Everything that the cluster knows about a task that is about to start.</summary>
internal sealed record TaskFacts(
    Subtopology Subtopology, int Partition, Dictionary<TopicPartition, TopicUse> Inputs,
    Dictionary<TopicPartition, LogRange> Logs, CommitHistory History, PositionTopic? PositionTopic);

/// <summary>Finds the input offsets that match a task's state, or fails with the cause. It performs no I/O.</summary>
internal sealed class StartResolver
{
    private readonly TopologyPlan _plan;
    private readonly StreamsOptions _options;
    private readonly TaskFacts _task;
    private readonly Action<string> _warn;

    /// <summary>The positions in the metadata of the group's offsets and in the position topic.</summary>
    private readonly List<TaskPosition> _copies;

    /// <summary>The newest copy that has input offsets.</summary>
    private readonly TaskPosition? _last;

    /// <summary>Whether the topics come from a backup, which keeps their offsets but not their ids.</summary>
    private readonly bool _isRestored;

    /// <summary>Whether repeated or missing input would corrupt a store of this task or of a later one.</summary>
    private readonly bool _feedsState;

    public StartResolver(TopologyPlan plan, StreamsOptions options, TaskFacts task, Action<string> warn)
    {
        _plan = plan;
        _options = options;
        _task = task;
        _warn = warn;
        var key = PositionTopic.KeyOf(task.Subtopology, task.Partition);
        var logged = TaskPosition.Parse(task.History.Positions.GetValueOrDefault(key));
        _copies = [.. task.Inputs.Keys.Select(GroupCopyOf).Append(logged).OfType<TaskPosition>()];
        _last = _copies.Where(static copy => copy.Version > 0).MaxBy(static copy => copy.Sequence);
        _isRestored = task.PositionTopic is { } topic && logged?.IdOf(topic.Name) is { } id
            && id != topic.Id.ToString() && id == _last?.IdOf(topic.Name);
        _feedsState = plan.FeedsState(task.Subtopology);
    }

    private IEnumerable<TopicPartition> Changelogs =>
        _task.Subtopology.StateNames.Select(name => new TopicPartition(_plan.ChangelogOf(name), _task.Partition));

    private bool HasState => Changelogs.Any(changelog => _task.Logs[changelog].End > 0);

    private bool NeedsAllInput =>
        _feedsState || _options.Origin is not null || _options.AutoOffsetReset == AutoOffsetReset.None;

    /// <exception cref="StreamsException">The task's state and its input have no consistent point.</exception>
    public TaskStart Resolve()
    {
        if (_last?.Version > TaskPosition.CurrentVersion)
            throw Failure($"The state has format version {_last.Version}, which only a newer release can read.");
        CheckInternalTopics();
        // After a rollback, an older release has advanced the changelogs and the group, but not the position topic.
        var isExact = _last is { IsTransactional: true } && _copies.TrueForAll(static copy => copy.Version > 0);
        return new(_task.Logs)
        {
            Inputs = _task.Inputs.Keys.ToDictionary(static input => input, OffsetOf),
            Sequence = _last?.Sequence ?? 0,
            ExactPosition = isExact ? _last : null,
        };
    }

    private void CheckInternalTopics()
    {
        foreach (var changelog in Changelogs)
        {
            var expected = _copies.Select(copy => copy.ChangelogOffsetOf(changelog.Topic)).DefaultIfEmpty().Max();
            var end = _task.Logs[changelog].End;
            if (end >= expected)
                continue;
            var evidence = $"it ends at offset {end}, but the last commit had reached offset {expected}";
            throw Changelog.Lost(changelog, evidence, _options.Advice);
        }
        foreach (var partition in _task.Logs.Keys)
        {
            if (IsInternal(partition) && IsReplaced(partition))
                throw Failure($"The internal topic {partition.Topic} was deleted, and its records are lost.");
        }
    }

    private long OffsetOf(TopicPartition input)
    {
        var log = _task.Logs[input];
        var reached = ReachedOffsetOf(input);
        var reset = ResetOffsetOf(input);
        if (IsReplaced(input))
            return reset ?? AfterLoss(input, $"The topic {input.Topic} was deleted and created again.");
        if (reached is not { } offset)
            return WithoutPosition(input, reset);
        if (offset > log.End)
        {
            var cause = $"{input} ends at offset {log.End}, but offset {offset} was reached.";
            // The state has all the remaining records already, so no earlier offset is consistent.
            if (_feedsState && reset != log.End)
                throw Failure(cause);
            return reset ?? AfterLoss(input, cause);
        }
        if (reset > offset || (reset < offset && !_feedsState))
        {
            _warn($"The group's offset of {input} was reset from {offset} to {reset}, so processing continues there.");
            return reset.Value;
        }
        if (reset < offset)
            _warn($"The reset of {input} to offset {reset} is ignored, because the state has reached offset {offset}.");
        if (offset >= log.Start)
            return offset;
        return AfterLoss(input, $"Offsets {offset} to {log.Start - 1} of {input} were deleted before they were read.");
    }

    private long? ReachedOffsetOf(TopicPartition input) => GroupCopyOf(input) is { Version: 0 }
        ? _task.History.GroupOffsets[input].Offset
        : _last?.InputOffsetOf(input.Topic);

    // Returns the group's offset if an operator has set it.
    private long? ResetOffsetOf(TopicPartition input)
    {
        if (!_task.History.GroupOffsets.TryGetValue(input, out var committed))
            return null;
        if (GroupCopyOf(input) is { } copy && (copy.InputOffsetOf(input.Topic) ?? committed.Offset) == committed.Offset)
            return null;
        var log = _task.Logs[input];
        return Math.Min(Math.Max(committed.Offset, log.Start), log.End);
    }

    private long WithoutPosition(TopicPartition input, long? reset)
    {
        var log = _task.Logs[input];
        // The partition was added since the last commit.
        if (_last is not null)
            return reset ?? FirstOffsetOf(input);
        // An operator may know the position, but a store that has rows cannot be at the start of its input.
        if (reset > 0 || (reset is not null && !HasState))
            return reset.Value;
        var first = FirstOffsetOf(input);
        var mayHaveRead = IsInternal(input) || log.End > (_options.Origin?.Offsets.GetValueOrDefault(input) ?? 0);
        if ((HasState && (mayHaveRead || _copies.Count == 0)) || (mayHaveRead && HasLostFirstCommit(input)))
        {
            throw Failure($"The position in {input} is lost: the group {_plan.ApplicationId} has no valid offset, "
                + $"and the topic {PositionTopic.NameOf(_plan.ApplicationId)} has no record of it.");
        }
        return first;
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

    private long AfterLoss(TopicPartition input, string cause)
    {
        if (IsInternal(input))
            throw Failure(cause);
        if (NeedsAllInput)
        {
            var repeats = _feedsState ? "" : ", which also reads its other partitions again";
            throw Failure($"{cause} To continue with the records that the topic has now, run 'platform groups "
                + $"reset-offsets {_plan.ApplicationId} --topic {input.Topic} --to earliest'{repeats}.");
        }
        _warn($"{cause} Processing continues at the log start offset.");
        return _task.Logs[input].Start;
    }

    private TaskPosition? GroupCopyOf(TopicPartition input) =>
        _task.History.GroupOffsets.TryGetValue(input, out var offset) ? TaskPosition.Parse(offset.Metadata) : null;

    private bool IsInternal(TopicPartition partition) => _task.Inputs.GetValueOrDefault(partition)?.IsInternal ?? true;

    private bool IsReplaced(TopicPartition partition) =>
        !_isRestored && _last?.IdOf(partition.Topic) is { } id && id != _task.Logs[partition].TopicId;

    private StreamsException Failure(string cause) => new($"{cause} {_options.Advice.Rebuild}");
}
