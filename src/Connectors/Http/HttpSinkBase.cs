namespace Platform.Connectors.Http;

/// <summary>The behavior of the HTTP sinks, which differ only in their configs.</summary>
public abstract class HttpSinkBase : SinkConnector
{
    private protected abstract ConfigKey<int> MaxRetriesKey { get; }

    public override SinkTask CreateTask(SinkTaskContext context) => new HttpSinkTask(context, PlanOf(context.Config));

    public override int? BatchSize(Config config) => PlanOf(config).RecordsPerPoll;

    public override RetryPolicy Retries(Config config) => HttpPlan.RetryPolicyOf(config, MaxRetriesKey);

    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        using var endpoint = new HttpEndpoint(context, PlanOf(context.Config));
        return new([]);
    }

    private protected abstract HttpPlan PlanOf(Config config);
}
