namespace Platform.Api.RestProxy.Queues.State;

/// <summary>
/// All queues, as the log of commands defines them. If the log does not continue where this table is, the table waits
/// for a snapshot instead of serving a part of the state. It is pure and not thread-safe.
/// </summary>
internal sealed class QueueTable
{
    private const int MessagesPerPart = 1_000;

    private readonly Dictionary<string, QueueState> _queues = new(StringComparer.Ordinal);
    private readonly Dictionary<Guid, List<SnapshotPart>> _snapshots = [];

    // While the table is incomplete: the commands from the offset _deferredFrom on.
    private readonly List<(long Offset, QueueCommand Command)> _deferred = [];
    private long _deferredFrom;

    // Each record of another program can be followed by a transaction marker, whose offset is not a missing command.
    private long _possibleMarkers;

    public long NextOffset { get; private set; }

    public bool IsComplete { get; private set; } = true;

    /// <summary>The offset of the newest complete snapshot. The log before it is not needed.</summary>
    public long SnapshotOffset { get; private set; }

    public IReadOnlyDictionary<string, QueueState> Queues => _queues;

    /// <summary>Applies the record at an offset. The command is null for a record of another program.</summary>
    /// <returns>The result of <see cref="QueueState.Apply"/>, or null if the queue does not exist.</returns>
    public List<QueueMessage>? Apply(long offset, QueueCommand? command)
    {
        if (HasGapBefore(offset))
            SkipTo(offset);
        _possibleMarkers += (command is null ? 1 : 0) - (offset - NextOffset);
        NextOffset = offset + 1;
        if (command is SnapshotPart part)
            Collect(part);
        else if (command is not null && IsComplete)
            return Execute(command);
        else if (command is not null)
            _deferred.Add((offset, command));
        return null;
    }

    public bool HasGapBefore(long offset) => offset > NextOffset + _possibleMarkers;

    /// <summary>Declares that commands before the offset are missing.</summary>
    public void SkipTo(long offset)
    {
        IsComplete = false;
        NextOffset = offset;
        _deferredFrom = offset;
        _queues.Clear();
        _deferred.Clear();
        _snapshots.Clear();
    }

    /// <summary>Copies the state. Each part must be stored before the next one is written.</summary>
    public List<SnapshotPart> TakeSnapshot(Guid id)
    {
        if (!IsComplete)
            throw new InvalidOperationException("An incomplete table has no snapshot.");
        var parts = new List<SnapshotPart>();
        foreach (var (name, queue) in _queues)
        {
            parts.Add(new(id, NextOffset, parts.Count, IsLast: false, queue.ToImage()) { Queue = name });
            foreach (var messages in queue.Messages.All.Chunk(MessagesPerPart))
                parts.Add(new(id, NextOffset, parts.Count, IsLast: false, Messages: messages) { Queue = name });
        }
        parts.Add(new(id, NextOffset, parts.Count, IsLast: true));
        return parts;
    }

    private List<QueueMessage>? Execute(QueueCommand command)
    {
        var queue = _queues.GetValueOrDefault(command.Queue);
        if (command is DefineQueue define)
            return (queue ?? Create(define)).Apply(define);
        if (queue?.Definition.Id != command.QueueId)
            return null;
        if (command is not DeleteQueue)
            return queue.Apply(command);
        _queues.Remove(command.Queue);
        return [];
    }

    private QueueState Create(DefineQueue define)
    {
        var definition = new QueueDefinition(define.Queue, define.QueueId, define.Topic, define.Policy);
        var image = new QueueImage(definition, NextId: 1, define.OldDeadLetters, Failures: [], NextOffsets: []);
        return _queues[define.Queue] = new QueueState(image);
    }

    private void Collect(SnapshotPart part)
    {
        if (part.IsLast)
            SnapshotOffset = Math.Max(SnapshotOffset, part.Offset);
        if (IsComplete || part.Offset < _deferredFrom)
            return;
        if (!_snapshots.TryGetValue(part.SnapshotId, out var parts))
            _snapshots[part.SnapshotId] = parts = [];
        if (part.Index != parts.Count)
            return;
        parts.Add(part);
        if (part.IsLast)
            Restore(parts);
    }

    private void Restore(List<SnapshotPart> parts)
    {
        foreach (var part in parts)
        {
            if (part.Image is not null)
                _queues[part.Queue] = new QueueState(part.Image);
            foreach (var message in part.Messages ?? [])
                _queues[part.Queue].Messages.Add(message);
        }
        foreach (var (_, command) in _deferred.Where(one => one.Offset >= parts[0].Offset))
            Execute(command);
        _deferred.Clear();
        _snapshots.Clear();
        IsComplete = true;
    }
}
