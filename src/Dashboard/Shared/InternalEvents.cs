using Platform.Client.Observability;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Dashboard.Shared;

/// <summary>The routine events of internal topics and groups, which pages hide by default.</summary>
internal static class InternalEvents
{
    public static bool Includes(ClusterEventView one, ClusterSnapshot? snapshot)
    {
        // A problem of an internal topic affects applications, and an event of several partitions names only one.
        if (EventLevel.Of(one.Kind) is not null || one.Count > 1)
            return false;
        var catalog = snapshot?.Catalog ?? ServiceCatalog.Defaults;
        if (ChartMarker.IsGroupEvent(one))
            return catalog.IsHiddenGroup(one.Subject);
        // The subject of a group's config, such as one that a SQL server sets, has a prefix.
        if (one.Subject.Split(' ') is ["group", var group, ..])
            return ServiceCatalog.IsReserved(group) || catalog.IsHiddenGroup(group);
        // The subject of a partition's event is TOPIC-NUMBER.
        var dash = one.Subject.LastIndexOf('-');
        var isPartition = dash > 0 && one.Subject[(dash + 1)..].All(char.IsAsciiDigit);
        return catalog.IsHidden(one.Subject) || (isPartition && catalog.IsHidden(one.Subject[..dash]));
    }

    /// <summary>Removes them from rows of similar events, and drops the rows that have no other event.</summary>
    public static IEnumerable<ClusterEventGroup> RemoveFrom(
        IEnumerable<ClusterEventGroup> groups, ClusterSnapshot? snapshot) =>
        groups.Select(group => group.Others.Prepend(group.First).Where(one => !Includes(one, snapshot)).ToList())
            .Where(static events => events.Count > 0)
            .Select(static events => new ClusterEventGroup(events[0], events[1..]));
}
