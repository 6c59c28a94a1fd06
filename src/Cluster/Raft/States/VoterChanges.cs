namespace Platform.Cluster.Raft;

/// <summary>
/// Changes of the voter set by a leader (KIP-853): one voter at a time, the next one only when the one before is
/// committed, and none before the leader has committed something of its own epoch. Old and new majorities then always
/// share a node. Requests of operators wait until it is their turn.
/// </summary>
internal sealed class VoterChanges(RaftContext raft, LeaderState leader)
{
    /// <summary>Makes the answer to whoever asked for the change.</summary>
    internal delegate IResponse Answer(ErrorCode error, string? message);

    private sealed record Waiting(long Token, Answer Answer, long Offset, long DeadlineMs);

    private sealed record Held(long Token, Answer Answer, Action Retry, long DeadlineMs);

    // A person asks for one change at a time; more at once is a mistake or an attack.
    private const int MaxHeld = 16;

    private readonly List<Held> _held = [];
    private Waiting? _waiting;

    internal long NextDeadlineMs => _held.Count > 0 && WhyNotYet() is null ? raft.NowMs
        : _held.Select(held => held.DeadlineMs).Append(_waiting?.DeadlineMs ?? long.MaxValue).Min();

    /// <summary>True while a change has to wait for something that passes by itself.</summary>
    internal bool MustWait => WhyNotYet() is not null;

    /// <summary>Null when the voters may be changed now.</summary>
    internal (ErrorCode Code, string Message)? WhyNotNow()
    {
        if (!raft.IsReconfigurable)
            return (ErrorCode.UnsupportedVersion, "this quorum is static (controller.quorum.voters, kraft.version 0). "
                + "Run 'platform features upgrade --feature kraft.version=1' to make it dynamic before you change its voters");
        return WhyNotYet();
    }

    /// <summary>Keeps a request that came a moment too early, for instance right after an election, and handles it again
    /// when voters may be changed. False when they may be changed now, or too many wait.</summary>
    internal bool Hold(long token, int timeoutMs, Answer answer, Action retry)
    {
        if (WhyNotYet() is null || _held.Count == MaxHeld)
            return false;
        _held.Add(new Held(token, answer, retry, raft.NowMs + Math.Max(0, timeoutMs)));
        return true;
    }

    /// <summary>Appends the new set, and answers when it is committed, or at once.</summary>
    internal void Propose(VoterSet voters, long token, int timeoutMs, bool ackWhenCommitted, Answer answer)
    {
        var offset = leader.AppendVoters(voters);
        if (!ackWhenCommitted)
            raft.Reply(token, answer(ErrorCode.None, null));
        else
            _waiting = new Waiting(token, answer, offset, raft.NowMs + Math.Max(0, timeoutMs));
        // A lone voter that adds nobody needs nobody: it is committed when it is flushed.
        OnHighWatermark();
    }

    internal void OnHighWatermark()
    {
        if (_waiting is { } waiting && raft.HighWatermark > waiting.Offset)
            Complete(waiting, ErrorCode.None, null);
    }

    internal void OnTick()
    {
        // Here, and not as soon as the high watermark moves: that is still being told to others, by the voters that there were.
        while (_held.Count > 0 && WhyNotYet() is null)
            TakeHeld(_held[0]).Retry();
        foreach (var late in _held.Where(held => raft.NowMs >= held.DeadlineMs).ToList())
            Refuse(late, WhyNotYet()!.Value);
        if (_waiting is { } waiting && raft.NowMs >= waiting.DeadlineMs)
            Complete(waiting, ErrorCode.RequestTimedOut,
                "the change was appended, but not committed in time; it may be committed later");
    }

    internal void OnLeft()
    {
        foreach (var held in _held.ToList())
            Refuse(held, (ErrorCode.NotLeaderOrFollower, "the leader changed before the change was applied; retry with the new leader"));
        if (_waiting is { } waiting)
            Complete(waiting, ErrorCode.NotLeaderOrFollower, "the leader changed, so the outcome is unknown; describe the quorum to check it");
    }

    private (ErrorCode Code, string Message)? WhyNotYet()
    {
        if (!leader.IsHighWatermarkKnown)
            return (ErrorCode.RequestTimedOut, "the leader has not committed a record in its epoch yet; retry");
        return raft.Log.VotersOffset < raft.HighWatermark ? null
            : (ErrorCode.RequestTimedOut, "another voter change is not committed yet; retry");
    }

    private Held TakeHeld(Held held)
    {
        _held.Remove(held);
        return held;
    }

    private void Refuse(Held held, (ErrorCode Code, string Message) why) =>
        raft.Reply(TakeHeld(held).Token, held.Answer(why.Code, why.Message));

    private void Complete(Waiting waiting, ErrorCode error, string? message)
    {
        _waiting = null;
        raft.Reply(waiting.Token, waiting.Answer(error, message));
    }
}
