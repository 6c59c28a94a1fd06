using Platform.Api.Kafka;
using Platform.Operations.Services;

namespace Platform.Api.SchemaRegistry.Leadership;

/// <summary>A topic that is created and read only when the first request needs it, since most clusters never do.</summary>
internal abstract class OnDemandLog(
    TopicKind kind, string topic, byte[] fenceKey, ApiOptions options, ClusterGateway gateway,
    RegistryLeadership leadership, RegistryElection election, ILogger logger)
    : TopicLog(kind, topic, fenceKey, options, gateway, leadership, election, logger)
{
    private readonly Lock _starting = new();
    private Task? _started;

    /// <summary>Begins to read; completes when everything is known that the topic held then.</summary>
    public async Task WhenReadAsync()
    {
        lock (_starting)
            _started ??= StartAsync(CancellationToken.None);
        await _started;
        await Loaded;
    }

    /// <summary>Runs a request that needs the topic. A client that writes through a follower can read its write there.</summary>
    public async ValueTask<object?> RunAsync(HttpContext context, Func<ValueTask<object?>> run)
    {
        await WhenReadAsync().WaitAsync(context.RequestAborted);
        var result = await run();
        if (context.Request.Headers.ContainsKey(LeaderClient.ForwardHeader))
            context.Response.Headers[LeaderClient.KeysOffsetHeader] = NextOffset.ToString(CultureInfo.InvariantCulture);
        else if (result is ForwardedAnswer { KeysOffset: { } next })
            await WhenAppliedAsync(next - 1).WaitAsync(LeaderRouter.ReadYourWrites).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result;
    }
}
