using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Platform.Storage.FileSystem;

/// <summary>The kinds of calls that <see cref="DiskActivity"/> counts separately.</summary>
public enum DiskCallKind
{
    /// <summary>A read or a sendfile.</summary>
    Read,
    /// <summary>A write, which normally only copies to the page cache.</summary>
    Write,
    /// <summary>A flush of a file or directory.</summary>
    Flush,
    /// <summary>Any other call, such as an open or a rename.</summary>
    Other,
}

/// <summary>
/// Times the calls on one log directory, and decides whether they block their threads (ADR 35). Each call in flight has its
/// own slot, so threads share no lock and no cache line. Thread-safe.
/// </summary>
public sealed class DiskActivity(TimeProvider time)
{
    /// <summary>A directory stays slow for this long after the last evidence.</summary>
    internal const int SlowLingerMs = 5_000;

    /// <summary>One read or write of this duration makes the directory slow.</summary>
    internal const int BlockedMs = 100;

    /// <summary>The scheduler also delays single calls, so the slow calls must outnumber the fast ones by this many.</summary>
    internal const int SlowScore = 8;

    private const int UnresponsiveMs = 1_000;
    private const double SlowCallMs = 2;
    private const double CopyMsPerByte = 2e-6;
    private const int SlotCount = 128;
    private const int KindCount = 4;
    private const long Free = 0;

    private readonly Slot[] _slots = new Slot[SlotCount];
    private readonly double _msPerTick = 1_000.0 / time.TimestampFrequency;
    private int _readScore;
    private int _writeScore;
    private long _slowAt;
    private volatile bool _isSlow;
    private volatile bool _isUnresponsive;

    /// <summary>True while calls block for milliseconds, so that they must not run on shared threads.</summary>
    public bool IsSlow => _isSlow;

    /// <summary>True if the last <see cref="Sample"/> found a call that had been in flight for a second.</summary>
    public bool IsUnresponsive => _isUnresponsive;

    // One more than the timestamp, because a simulated clock starts at the value of a free slot.
    private long Now => time.GetTimestamp() + 1;

    /// <summary>Starts to time a call, until the result is disposed.</summary>
    public DiskCall Begin(DiskCallKind kind, int bytes = 0)
    {
        var now = Now;
        var first = Environment.CurrentManagedThreadId;
        for (var step = 0; step < SlotCount; step++)
        {
            var index = (first + step) % SlotCount;
            if (Interlocked.CompareExchange(ref _slots[index].StartedAt, now, Free) != Free)
                continue;
            _slots[index].Kind = kind;
            return new DiskCall(this, index, bytes);
        }
        // The calls that fill all slots already show how slow the directory is.
        return default;
    }

    /// <summary>Updates <see cref="IsSlow"/> from the calls in flight. Call it several times a second.</summary>
    /// <returns>The age of the oldest call in flight, in ms; 0 if there is none.</returns>
    public long Sample()
    {
        var now = Now;
        double oldestMs = 0;
        foreach (ref var slot in _slots.AsSpan())
        {
            var startedAt = Volatile.Read(ref slot.StartedAt);
            if (startedAt == Free)
                continue;
            var ageMs = (now - startedAt) * _msPerTick;
            oldestMs = Math.Max(oldestMs, ageMs);
            if (ageMs >= (IsTransfer(slot.Kind) ? BlockedMs : UnresponsiveMs))
                MarkSlow(now);
        }
        _isUnresponsive = oldestMs >= UnresponsiveMs;
        if (_isSlow && (now - Volatile.Read(ref _slowAt)) * _msPerTick > SlowLingerMs)
            _isSlow = false;
        return (long)oldestMs;
    }

    /// <summary>The number and the total duration of the completed calls of one kind.</summary>
    public (long Calls, double Seconds) TotalOf(DiskCallKind kind)
    {
        long calls = 0;
        long ticks = 0;
        foreach (ref var slot in _slots.AsSpan())
        {
            calls += slot.Calls[(int)kind];
            ticks += slot.Ticks[(int)kind];
        }
        return (calls, (double)ticks / time.TimestampFrequency);
    }

    internal void End(int index, int bytes, ref int fileScore)
    {
        ref var slot = ref _slots[index];
        Invariant.Check(slot.StartedAt != Free, "A disk call ended twice.");
        var now = Now;
        var kind = slot.Kind;
        var ticks = now - slot.StartedAt;
        slot.Calls[(int)kind]++;
        slot.Ticks[(int)kind] += ticks;
        Volatile.Write(ref slot.StartedAt, Free);
        if (!IsTransfer(kind))
            return;
        var blockedMs = ticks * _msPerTick - bytes * CopyMsPerByte;
        var isSlowCall = blockedMs >= SlowCallMs;
        // One slow file must be noticed among fast ones, and a slow disk although each of its files is rarely used.
        var isFileSlow = Score(ref fileScore, isSlowCall);
        var isDiskSlow = Score(ref kind == DiskCallKind.Read ? ref _readScore : ref _writeScore, isSlowCall);
        if (isFileSlow || isDiskSlow || blockedMs >= BlockedMs)
            MarkSlow(now);
    }

    private static bool IsTransfer(DiskCallKind kind) => kind is DiskCallKind.Read or DiskCallKind.Write;

    // A lost update only delays the decision by one call. A fast disk leaves the score unwritten.
    private static bool Score(ref int score, bool isSlowCall)
    {
        var before = score;
        var after = Math.Clamp(before + (isSlowCall ? 1 : -1), 0, SlowScore);
        if (after != before)
            score = after;
        return after == SlowScore;
    }

    private void MarkSlow(long now)
    {
        Volatile.Write(ref _slowAt, now);
        _isSlow = true;
    }

    [StructLayout(LayoutKind.Sequential, Size = 128)]
    private struct Slot
    {
        public long StartedAt;
        public ByKind Calls;
        public ByKind Ticks;
        public DiskCallKind Kind;
    }

    [InlineArray(KindCount)]
    private struct ByKind
    {
        private long _first;
    }
}
