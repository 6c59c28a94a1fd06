using Platform.Dashboard.Auditing;
using Platform.Dashboard.Shared;
using Platform.Operations.Health;

namespace Platform.Dashboard.Actions;

/// <summary>
/// The way of all that pages change, or ask beyond the snapshot, for one person: what that person may not do is refused here, whatever the page
/// offered. A failure is a sentence for the page, not an exception. What can be done is written as extension methods beside the pages.
/// </summary>
public sealed class ClusterCommands
{
    /// <summary>Whoever asks a cluster that is away gets its answer if it has just come back, and hears soon if it has not.</summary>
    private static readonly TimeSpan PatienceWhileAway = TimeSpan.FromSeconds(2);

    private readonly AdminClient _admin;
    private readonly Viewer _viewer;
    private readonly AuditTrail _audit;
    private readonly ClusterMonitor? _monitor;
    private readonly Attempts<KafkaException> _cluster;
    private readonly Attempts<KafkaException> _clusterThatIsAway;

    /// <summary>The way of one person.</summary>
    /// <param name="admin">Asks the cluster.</param>
    /// <param name="viewer">The person.</param>
    /// <param name="audit">Where changes are noted.</param>
    /// <param name="options">How long people wait for an answer.</param>
    /// <param name="monitor">Knows whether it is there; null when nobody looks.</param>
    internal ClusterCommands(AdminClient admin, Viewer viewer, AuditTrail audit, DashboardOptions options, ClusterMonitor? monitor = null)
    {
        (_admin, _viewer, _audit, _monitor) = (admin, viewer, audit, monitor);
        _cluster = new("the cluster", options.Patience, options.TimeProvider);
        _clusterThatIsAway = new("the cluster", options.Patience < PatienceWhileAway ? options.Patience : PatienceWhileAway, options.TimeProvider);
    }

    private Attempts<KafkaException> Asked => _monitor?.Current.Trouble is null ? _cluster : _clusterThatIsAway;

    /// <summary>Changes something. Returns what went wrong, or null.</summary>
    /// <param name="change">What is changed.</param>
    /// <param name="name">Its name.</param>
    /// <param name="what">What is done, for the sentence "Could not ...".</param>
    /// <param name="action">Does it.</param>
    public async Task<string?> ChangeAsync(Change change, string name, string what, Func<AdminClient, CancellationToken, Task> action)
    {
        var error = _viewer.WhyNot(change, name) ?? await _cluster.ChangeAsync(what, cancellation => action(_admin, cancellation));
        _audit.Add(_viewer.Actor, what, name, error);
        return error;
    }

    /// <summary>Changes something that the console keeps itself. Returns what went wrong, or null.</summary>
    public string? ChangeHere(Change change, string name, string what, Action action)
    {
        var error = _viewer.WhyNot(change, name);
        if (error is null)
            action();
        _audit.Add(_viewer.Actor, what, name, error);
        return error;
    }

    /// <summary>Asks something. Returns the answer, or what went wrong.</summary>
    public Task<(T? Answer, string? Error)> AskAsync<T>(string what, Func<AdminClient, CancellationToken, Task<T>> question) =>
        Asked.AskAsync(what, cancellation => question(_admin, cancellation));
}
