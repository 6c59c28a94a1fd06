namespace Platform.Operations.Monitoring;

/// <summary>
/// Separate connections for the requests that brokers forward to the active controller. Without a quorum, a broker holds such a request for 30 seconds,
/// and with it every later request on the same connection. The dashboard would then report the whole cluster as unreachable.
/// </summary>
internal sealed class ControllerClient(AdminClient shared) : IAsyncDisposable
{
    public AdminClient Admin { get; } = new(shared.Cluster.Options);

    public ValueTask DisposeAsync() => Admin.DisposeAsync();
}
