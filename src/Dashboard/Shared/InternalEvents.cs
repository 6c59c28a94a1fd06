using Platform.Client.Observability;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Shared;

/// <summary>The routine events of internal topics and groups, which pages hide by default.</summary>
internal static class InternalEvents
{
    public static bool Includes(ClusterEventView one)
    {
        // A problem of an internal topic affects applications, and an event of several partitions names only one.
        if (EventLevel.Of(one.Kind) is not null || one.Count > 1)
            return false;
        if (ChartMarker.IsGroupEvent(one))
            return GroupIds.IsInternal(one.Subject);
        // The subject of a group's config, such as one that a SQL server sets, has a prefix.
        return one.Subject.StartsWith('_') || one.Subject.StartsWith("group _", StringComparison.Ordinal);
    }

    /// <summary>Removes them from rows of similar events, and drops the rows that have no other event.</summary>
    public static IEnumerable<ClusterEventGroup> RemoveFrom(IEnumerable<ClusterEventGroup> groups) =>
        groups.Select(static group => group.Others.Prepend(group.First).Where(static one => !Includes(one)).ToList())
            .Where(static events => events.Count > 0)
            .Select(static events => new ClusterEventGroup(events[0], events[1..]));
}
