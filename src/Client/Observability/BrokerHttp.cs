using Platform.Client.Admin;

namespace Platform.Client.Observability;

/// <summary>
/// Reads from the HTTP port of brokers of this platform. Where it is, is one of their settings (platform.http.listener), which
/// is asked for by the Kafka protocol; so nothing needs to be configured, and brokers of other kinds simply have none.
/// </summary>
internal sealed class BrokerHttp(AdminClient admin)
{
    /// <summary>The setting.</summary>
    public const string Listener = "platform.http.listener";

    private const int MaxBytes = 4 << 20;

    // A broker that has no port may have one after its next start.
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(10);

    private static readonly HttpClient Http = new() { MaxResponseContentBufferSize = MaxBytes };
    private readonly TimeProvider _time = admin.Cluster.Options.TimeProvider;
    private readonly Dictionary<int, Uri> _addresses = [];
    private readonly Dictionary<int, long> _withoutPort = [];

    /// <summary>Includes the lookup of the port. It is short, so that a broker that has just died does not delay each poll of the others.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Asks a broker.</summary>
    /// <returns>The answer, or null when the broker has no such port.</returns>
    /// <exception cref="HttpRequestException">It does not answer, or its setting is no address.</exception>
    /// <exception cref="OperationCanceledException">It does not answer in time.</exception>
    /// <exception cref="KafkaException">Its setting cannot be read.</exception>
    public async Task<byte[]?> TryGetAsync(int node, string host, string path, CancellationToken cancellation)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limited.CancelAfter(Timeout);
        if (await AddressAsync(node, host, limited.Token) is not { } address)
            return null;
        try
        {
            return await Http.GetByteArrayAsync(new Uri(address, path), limited.Token);
        }
        catch
        {
            // It may be back elsewhere.
            lock (_addresses)
                _addresses.Remove(node);
            throw;
        }
    }

    /// <summary>Where a listener is found; one for all addresses at the host of the broker itself.</summary>
    internal static Uri? AddressOf(string? listener, string host)
    {
        if (listener is null || listener.LastIndexOf(':') is var colon && colon < 0)
            return null;
        var at = Bracketed(listener[..colon] is "" or "0.0.0.0" or "[::]" or "*" ? host : listener[..colon]) + listener[colon..];
        return Uri.TryCreate($"http://{at}", UriKind.Absolute, out var address) ? address
            : throw new HttpRequestException($"{Listener} is {listener}, which is not a valid address");
    }

    // Metadata has addresses of IPv6 as they are.
    private static string Bracketed(string host) => host.Contains(':') && host[0] != '[' ? $"[{host}]" : host;

    private async Task<Uri?> AddressAsync(int node, string host, CancellationToken cancellation)
    {
        lock (_addresses)
        {
            if (_addresses.TryGetValue(node, out var known))
                return known;
            if (_withoutPort.TryGetValue(node, out var asked) && _time.GetElapsedTime(asked) < AskAgainAfter)
                return null;
        }
        var described = await admin.DescribeConfigsAsync([ConfigResource.Broker(node)], cancellation: cancellation);
        var listener = described.SelectMany(one => one.Entries).FirstOrDefault(entry => entry.Name == Listener)?.Value;
        return Remember(node, AddressOf(listener, host));
    }

    private Uri? Remember(int node, Uri? address)
    {
        lock (_addresses)
        {
            if (address is null)
                _withoutPort[node] = _time.GetTimestamp();
            else
                _addresses[node] = address;
        }
        return address;
    }
}
