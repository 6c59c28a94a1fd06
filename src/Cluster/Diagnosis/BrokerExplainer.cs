using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Diagnosis;

/// <summary>What a change of a broker's registration means.</summary>
internal static class BrokerExplainer
{
    internal static IEnumerable<ClusterEvent> Explain(int id, BrokerRegistration? before, BrokerRegistration? now, long nowMs)
    {
        ClusterEvent Told(ClusterEventKind kind, string text) =>
            new(nowMs, kind, $"broker {id}", text, $"{kind}:broker-{id}@{(now ?? before)!.Epoch}");
        if (now is null)
        {
            yield return Told(ClusterEventKind.BrokerRemoved, $"broker {id} was unregistered and is no longer part of the cluster");
            yield break;
        }
        if (before?.Epoch != now.Epoch)
            yield return Told(ClusterEventKind.BrokerRegistered, Registered(id, before, now));
        var wasFenced = before?.Fenced ?? true;
        if (!wasFenced && now.Fenced && before!.Epoch == now.Epoch)
            yield return Told(ClusterEventKind.BrokerFenced, before.InControlledShutdown
                ? $"broker {id} was fenced: it completed its controlled shutdown"
                : $"broker {id} was fenced: it crashed, or the active controller received no heartbeat from it within broker.session.timeout.ms");
        if (wasFenced && !now.Fenced)
            yield return Told(ClusterEventKind.BrokerUnfenced, $"broker {id} was unfenced: it has caught up with the metadata log");
        if (before?.Epoch == now.Epoch && before.LogDirs.Except(now.LogDirs).ToList() is { Count: > 0 } failed)
            yield return Told(ClusterEventKind.LogDirectoryOffline, Failed(id, failed, now)) with
            {
                Key = $"{ClusterEventKind.LogDirectoryOffline}:broker-{id}@{now.Epoch}/{string.Join(',', failed)}",
            };
        if (now.InControlledShutdown && before is not { InControlledShutdown: true })
            yield return Told(ClusterEventKind.BrokerShutsDown, $"broker {id} started a controlled shutdown and is handing over its leaderships");
    }

    private static string Failed(int id, List<Uuid> failed, BrokerRegistration now) =>
        $"broker {id} lost log director{(failed.Count == 1 ? "y" : "ies")} {string.Join(" and ", failed)}: "
        + $"the replicas stored there are offline, and {now.LogDirs.Count} other director{(now.LogDirs.Count == 1 ? "y is" : "ies are")} still online";

    private static string Registered(int id, BrokerRegistration? before, BrokerRegistration now)
    {
        var address = now.EndPoints.Count > 0 ? $" at {new HostAndPort(now.EndPoints[0].Host, now.EndPoints[0].Port)}" : "";
        return before switch
        {
            null => $"broker {id} joined the cluster{address}",
            { IsActive: true } => $"broker {id} restarted{address} before its previous session expired",
            _ => $"broker {id} restarted{address}",
        };
    }
}
