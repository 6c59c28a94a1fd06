using System.Collections.Immutable;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Operations.Health;

/// <summary>The lag thresholds and workload types of single groups, shared through the dashboard's topic.</summary>
internal sealed class LagThresholds
{
    private const string Kind = DashboardSettings.LagThreshold;
    private const string WorkloadKind = DashboardSettings.WorkloadType;

    private readonly ConsoleTopic? _topic;
    private ImmutableDictionary<string, TimeSpan> _byGroup = [];
    private ImmutableDictionary<string, WorkloadType> _workloadTypes = [];

    public LagThresholds(ConsoleTopic? topic = null)
    {
        _topic = topic;
        topic?.Read<Stored>(Kind, Apply);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _byGroup, static all => all.Clear()));
        topic?.Read<StoredWorkload>(WorkloadKind, Apply);
        topic?.OnReset(() => ImmutableInterlocked.Update(ref _workloadTypes, static all => all.Clear()));
    }

    public ImmutableDictionary<string, TimeSpan> ByGroup => _byGroup;

    public ImmutableDictionary<string, WorkloadType> WorkloadTypes => _workloadTypes;

    public void Declare(string groupId, WorkloadType type)
    {
        var stored = type == WorkloadType.Undeclared ? null : new StoredWorkload(type == WorkloadType.BatchJob);
        Apply(groupId, stored);
        _topic?.Keep(WorkloadKind, groupId, stored);
    }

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

    private void Apply(string groupId, StoredWorkload? stored) => ImmutableInterlocked.Update(ref _workloadTypes, all =>
        stored is null
            ? all.Remove(groupId)
            : all.SetItem(groupId, stored.IsBatchJob ? WorkloadType.BatchJob : WorkloadType.Service));

    private sealed record Stored(int Seconds);

    private sealed record StoredWorkload(bool IsBatchJob);
}
