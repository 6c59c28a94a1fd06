using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.Security;
using Platform.Operations.Copying;

namespace Platform.Api.RestProxy.V3.Links;

/// <summary>A link, and the state of its connector; null if that is unknown or the connector is deleted.</summary>
internal sealed record FoundLink(LinkStatus Status, string? ConnectorState);

/// <summary>The links that a caller may see and change.</summary>
internal sealed class CallerLinks(
    ClusterGateway gateway, Caller caller, CallerRights rights, ApiOptions options, ILinkConnectors? connectors = null)
{
    /// <summary>Links can be listed while the workers are down, so a list does not wait long for them.</summary>
    private static readonly TimeSpan WorkerTimeout = TimeSpan.FromSeconds(5);

    public LinkAdmin Admin => new(gateway.Admin);

    /// <summary>The worker sees the proxy's credentials, so the caller needs what the worker would require.</summary>
    public async Task<ILinkConnectors> ConnectorsAsync(AclOperation needed, CancellationToken cancellation)
    {
        if (!await MayAsync(needed, cancellation))
        {
            throw new ProblemException(KafkaProblems.CodeOf(ErrorCode.ClusterAuthorizationFailed),
                $"This request needs the {needed.ToString().ToUpperInvariant()} permission on the cluster.");
        }
        return connectors ?? throw LinkProblems.NoWorker();
    }

    /// <summary>Includes the links whose tasks have not started yet, if the workers respond.</summary>
    public async Task<List<FoundLink>> ListAsync(CancellationToken cancellation)
    {
        var known = await Admin.ListAsync(cancellation);
        var states = await TryListConnectorsAsync(cancellation);
        var starting = (states?.Keys.AsEnumerable() ?? []).Except(known.Select(link => link.Name));
        // The last report of a deleted link is recent, so only the workers can tell that it is gone.
        var existing = known.Where(link =>
            states is null ? link.IsInUse : states.ContainsKey(link.Name) || link.ReadOnlyMirrors().Count > 0);
        return [.. existing.Concat(starting.Select(name => new LinkStatus(name, [], [])))
            .Select(link => new FoundLink(link, states?.GetValueOrDefault(link.Name)))];
    }

    public async Task<FoundLink> RequireAsync(string name, CancellationToken cancellation) =>
        (await ListAsync(cancellation)).Find(link => link.Status.Name == name) ?? throw LinkProblems.NotFound(name);

    /// <summary>Asks no worker about a link that has mirror topics, so that a failover does not wait.</summary>
    public async Task<LinkStatus> RequireMirrorsAsync(string name, CancellationToken cancellation) =>
        (await Admin.ListAsync(cancellation)).Find(link => link.Name == name && link.Mirrors.Count > 0)
        ?? (await RequireAsync(name, cancellation)).Status;

    private async Task<bool> MayAsync(AclOperation needed, CancellationToken cancellation) =>
        caller.Name is null || (await rights.OfClusterAsync(cancellation)).Contains(needed);

    private async Task<Dictionary<string, string>?> TryListConnectorsAsync(CancellationToken cancellation)
    {
        if (connectors is null || !await MayAsync(AclOperation.Describe, cancellation))
            return null;
        using var timeout = new CancellationTokenSource(WorkerTimeout, options.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            return await connectors.ListAsync(gateway.Admin, either.Token);
        }
        catch (Exception error) when (error is ProblemException || timeout.IsCancellationRequested)
        {
            return null;
        }
    }
}
