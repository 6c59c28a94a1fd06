using System.Collections.Immutable;
using Platform.Operations.Diagnosis;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Operations.Health;

/// <summary>What is muted now, for all viewers.</summary>
internal sealed class MuteBook
{
    private const string Kind = DashboardSettings.Mute;

    private readonly TimeProvider _time;
    private readonly ConsoleTopic? _topic;
    private ImmutableDictionary<string, Mute> _mutes = ImmutableDictionary<string, Mute>.Empty;

    public MuteBook(MonitorOptions options, ConsoleTopic? topic = null)
    {
        (_time, _topic) = (options.TimeProvider, topic);
        topic?.Read<Mute>(Kind, Take);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _mutes, static all => all.Clear()));
    }

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Mutes a finding, or changes for how long.</summary>
    public void Add(Mute mute) => Change(mute.Key, mute);

    /// <summary>Lets a finding count again.</summary>
    public void Remove(string key) => Change(key, null);

    /// <summary>Marks what is muted; that comes last.</summary>
    public IReadOnlyList<ActiveFinding> Mark(IReadOnlyList<ActiveFinding> findings)
    {
        var nowMs = NowMs;
        Mute? MuteOf(ActiveFinding active) => _mutes.GetValueOrDefault(active.Finding.Key) is { } mute && mute.UntilMs > nowMs ? mute : null;
        return [.. findings.Select(active => active with { Mute = MuteOf(active) }).OrderBy(static active => active.Mute is not null)];
    }

    private void Change(string key, Mute? mute)
    {
        Take(key, mute);
        _topic?.Keep(Kind, key, mute);
    }

    private void Take(string key, Mute? mute)
    {
        if (mute is not null && mute.UntilMs <= NowMs)
            _topic?.Keep<Mute>(Kind, key, null);
        ImmutableInterlocked.Update(ref _mutes, static (all, one) => one.mute is null ? all.Remove(one.key) : all.SetItem(one.key, one.mute), (key, mute));
    }
}
