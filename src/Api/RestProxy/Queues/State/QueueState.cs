using System.Diagnostics;
using Platform.Api.Queues;
using Platform.Operations.Monitoring;

namespace Platform.Api.RestProxy.Queues.State;

/// <summary>The state machine of one queue. It is pure and not thread-safe.</summary>
internal sealed class QueueState(QueueImage image)
{
    public const int MaxRecentFailures = 20;
    public const string TimeoutError = "The visibility timeout expired.";

    /// <summary>How long a proxy may take to write a dead letter before another one retries.</summary>
    public const int ArchiveTimeoutMs = 30_000;

    // Ids follow the clock, so that a receipt from before a restore matches no later message.
    private const int IdsPerMs = 1_000;

    private readonly Queue<QueueFailure> _failures = new(image.Failures);
    private Dictionary<int, long> _nextOffsets = new(image.NextOffsets);
    private long _nextId = image.NextId;

    public QueueDefinition Definition { get; private set; } = image.Definition;

    public RedrivenOffsets Redriven { get; private set; } = image.Redriven;

    public PusherStatus? Pusher { get; private set; } = image.Pusher;

    public MessageTable Messages { get; } = new();

    public static string DeletedError(OffsetRange offsets) =>
        $"Offsets {offsets.Start} to {offsets.End - 1} were deleted before the queue received them.";

    public QueueImage ToImage() => new(Definition, _nextId, Redriven, [.. _failures], new(_nextOffsets), Pusher);

    /// <summary>The offset after the record that was last admitted from a partition.</summary>
    public long NextOffsetOf(int partition) => _nextOffsets.GetValueOrDefault(partition);

    /// <summary>Returns the messages that the command changed, as they are now, or null if it is rejected.</summary>
    public List<QueueMessage>? Apply(QueueCommand command)
    {
        _nextId = Math.Max(_nextId, command.AtMs * IdsPerMs);
        switch (command)
        {
            case DefineQueue define when define.Topic == Definition.Topic:
                Definition = Definition with { Policy = define.Policy, DetectsJson = define.DetectsJson, IsDeleting = false };
                _nextOffsets = new(define.StartOffsets ?? _nextOffsets);
                return [];
            case MarkDeleting mark:
                Definition = Definition with { IsDeleting = mark.IsDeleting };
                return [];
            case SetWebhook set:
                Definition = Definition with { Webhook = set.Webhook };
                // A running pusher keeps its messages until it has stored the results of its last requests.
                var isRunning = set.Webhook is not null && Pusher?.State == WebhookStates.Active;
                ChangePusher(isRunning ? Pusher : null, set.AtMs);
                return [];
            case ReportPusher report when MayReport(report):
                ChangePusher(report.Status, report.AtMs);
                return [];
            case ReportPusher last when last.Status.Pusher == Pusher?.Pusher && last.Status.OwnedUntilMs <= last.AtMs:
                // The pusher of the previous configuration has ended.
                ChangePusher(null, last.AtMs);
                return [];
            case AdmitMessages admit:
                return Admit(admit);
            case ClaimMessages claim when IsCurrent(claim.Lease):
                return Claim(claim);
            case SettleMessages settle:
                return Settle(settle);
            case RedriveMessages redrive:
                return Redrive(redrive);
            case ReportDeleted deleted:
                var first = new QueueMessage(deleted.Partition, deleted.Offsets.Start, TimestampMs: 0);
                RecordFailure(first, DeletedError(deleted.Offsets), deleted.AtMs);
                return [];
            default:
                return null;
        }
    }

    private bool MayReport(ReportPusher report) => report.WebhookId == Definition.Webhook?.Id
        && (Pusher is null || Pusher.Pusher == report.Status.Pusher || Pusher.AllowsTakeoverAt(report.AtMs));

    private bool IsCurrent(Lease lease) => lease.Pusher is null || lease.Pusher == Pusher?.Pusher;

    private void ChangePusher(PusherStatus? next, long nowMs)
    {
        var keepsMessages = next?.Pusher == Pusher?.Pusher && next?.State != WebhookStates.Disabled;
        Pusher = next;
        if (keepsMessages)
            return;
        foreach (var message in Messages.All.Where(static one => one.State == MessageState.Pushing).ToList())
            Messages.Replace(Released(message, nowMs));
    }

    private List<QueueMessage> Admit(AdmitMessages admit)
    {
        var lease = admit.Lease is not null && IsCurrent(admit.Lease) ? admit.Lease : null;
        var admitted = new List<QueueMessage>(admit.Messages.Count);
        foreach (var message in admit.Messages)
        {
            admitted.Add(Add(lease is null ? message : Leased(message, lease, admit.AtMs)));
            _nextOffsets[message.Partition] = message.Offset + 1;
        }
        return admitted;
    }

    private List<QueueMessage> Claim(ClaimMessages claim)
    {
        var claimed = new List<QueueMessage>();
        foreach (var message in Messages.DueAt(claim.AtMs).Take(claim.MaxCount).ToList())
        {
            // A message that crashes its worker must not use up the last attempt of the others in its batch.
            var goesAlone = message.IsHeld && message.Attempts + 1 == Definition.Policy.MaxAttempts;
            if (goesAlone && claimed.Count > 0)
                break;
            if (message.IsHeld)
                RecordFailure(message, TimeoutError, message.DueMs);
            Messages.Remove(message.Id);
            claimed.Add(Add(Claimed(message, claim)));
            if (goesAlone)
                break;
        }
        return claimed;
    }

    private QueueMessage Claimed(in QueueMessage message, ClaimMessages claim)
    {
        if (message.IsDead)
            return Dead(message, message.State, message.Error, claim.AtMs);
        if (message.IsHeld && message.Attempts >= Definition.Policy.MaxAttempts)
            return Dead(message, MessageState.Exhausted, TimeoutError, claim.AtMs);
        return Leased(message, claim.Lease, claim.AtMs);
    }

    private List<QueueMessage> Settle(SettleMessages settle)
    {
        var settled = new List<QueueMessage>(settle.Ids.Count);
        foreach (var id in settle.Ids)
        {
            if (Messages.Find(id) is not { } message || !MaySettle(message, settle))
                continue;
            if (settle.Action is SettleAction.Retry or SettleAction.Reject || settle.Error is not null)
                RecordFailure(message, settle.Error, settle.AtMs);
            if (settle.Action is SettleAction.Acknowledge or SettleAction.Archive)
            {
                Messages.Remove(id);
            }
            else
            {
                message = Settled(message, settle);
                Messages.Replace(message);
            }
            settled.Add(message);
        }
        return settled;
    }

    private static bool MaySettle(in QueueMessage message, SettleMessages settle) => settle.Action switch
    {
        SettleAction.Archive or SettleAction.FailArchive => message.IsDead,
        SettleAction.Release or SettleAction.MarkDeleted => message.IsHeld,
        _ => message.IsHeld && settle.AtMs < message.DueMs,
    };

    private QueueMessage Settled(in QueueMessage message, SettleMessages settle)
    {
        var policy = Definition.Policy;
        var nowMs = settle.AtMs;
        return settle.Action switch
        {
            SettleAction.Retry when message.Attempts >= policy.MaxAttempts =>
                Dead(message, MessageState.Exhausted, settle.Error, nowMs),
            SettleAction.Retry => message with
            {
                State = MessageState.Waiting,
                DueMs = nowMs + (settle.DelayMs ?? policy.DelayAfter(message.Attempts, seed: nowMs)),
            },
            SettleAction.Extend => message with
            {
                DueMs = Math.Max(message.DueMs, nowMs + (settle.DelayMs ?? policy.VisibilityTimeoutMs)),
            },
            SettleAction.Reject => Dead(message, MessageState.Rejected, settle.Error, nowMs),
            SettleAction.Release => Released(message, nowMs + (settle.DelayMs ?? 0)),
            SettleAction.MarkDeleted => Dead(Released(message, nowMs), MessageState.RecordDeleted, settle.Error, nowMs),
            SettleAction.FailArchive => message,
            _ => throw new UnreachableException($"{settle.Action} removes its message."),
        };
    }

    private List<QueueMessage> Redrive(RedriveMessages redrive)
    {
        var before = Redriven.In(redrive.TopicId);
        var letters = redrive.Letters.Where(letter => !before.Contains(letter.LetterOffset)).ToList();
        // The range before the log start offset absorbs the ranges of dead letters that retention has removed.
        Redriven = before.With(letters.Select(static one => new OffsetRange(one.LetterOffset, one.LetterOffset + 1))
            .Append(new OffsetRange(0, redrive.LogStartOffset)));
        if (redrive.Last?.Offset > (before.Last?.Offset ?? -1))
            Redriven = Redriven with { Last = redrive.Last };
        return letters.ConvertAll(letter => Add(letter));
    }

    private QueueMessage Add(in QueueMessage message)
    {
        var added = message with { Id = _nextId++ };
        Messages.Add(added);
        return added;
    }

    private void RecordFailure(in QueueMessage message, string? error, long atMs)
    {
        if (_failures.Count == MaxRecentFailures)
            _failures.Dequeue();
        _failures.Enqueue(new QueueFailure(DateTimeOffset.FromUnixTimeMilliseconds(atMs), message.Partition,
            message.Offset, message.IsRedriven, message.Attempts, error));
    }

    private static QueueMessage Leased(in QueueMessage message, Lease lease, long nowMs) => message with
    {
        State = lease.Pusher is null ? MessageState.InFlight : MessageState.Pushing,
        DueMs = lease.Pusher is null ? nowMs + lease.TimeoutMs : long.MaxValue,
        Attempts = (short)(message.Attempts + 1),
    };

    public static QueueMessage Released(in QueueMessage message, long dueMs) =>
        message with { State = MessageState.Waiting, DueMs = dueMs, Attempts = (short)(message.Attempts - 1) };

    private static QueueMessage Dead(in QueueMessage message, MessageState cause, string? error, long nowMs) =>
        message with { State = cause, Error = error, DueMs = nowMs + ArchiveTimeoutMs };
}
