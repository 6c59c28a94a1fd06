using System.Collections.Immutable;

namespace Platform.Operations.Health;

/// <summary>The groups that have their own threshold for the time lag, shared through the dashboard's topic.</summary>
internal sealed class LagThresholds
{
    private const string Kind = "lag-threshold";

    private readonly ConsoleTopic? _topic;
    private ImmutableDictionary<string, TimeSpan> _byGroup = [];

    public LagThresholds(ConsoleTopic? topic = null)
    {
        _topic = topic;
        topic?.Read<Stored>(Kind, Apply);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _byGroup, static all => all.Clear()));
    }

    public ImmutableDictionary<string, TimeSpan> ByGroup => _byGroup;

    /// <summary>Sets the threshold of a group. Null returns the group to <c>alert.lag.seconds</c>.</summary>
    public void Set(string groupId, int? seconds)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(seconds ?? 1, nameof(seconds));
        var stored = seconds is null ? null : new Stored(seconds.Value);
        Apply(groupId, stored);
        _topic?.Keep(Kind, groupId, stored);
    }

    private void Apply(string groupId, Stored? stored) => ImmutableInterlocked.Update(ref _byGroup, all =>
        stored is { Seconds: > 0 } ? all.SetItem(groupId, TimeSpan.FromSeconds(stored.Seconds)) : all.Remove(groupId));

    private sealed record Stored(int Seconds);
}
