namespace Platform.Connectors.Search;

/// <summary>A sink for the bulk API that Elasticsearch and OpenSearch share.</summary>
public abstract class SearchSinkConnector : SinkConnector
{
    private readonly ConfigKey<string> _onNull;

    private protected SearchSinkConnector(string defaultOnNull) => _onNull = SearchKeys.OnNull(defaultOnNull);

    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. ConfigKey.DeclaredIn(typeof(SearchKeys)), _onNull, .. SearchKeys.Others];

    public override IReadOnlyList<string> ConfigPrefixes => [SearchKeys.TlsPrefix];

    public override SinkTask CreateTask(SinkTaskContext context) => new SearchSinkTask(context, context.Config.Get(_onNull));

    public override int? BatchSize(Config config) => config.Get(SearchKeys.BatchSize);

    public override RetryPolicy Retries(Config config) => RetryPolicy.Default with
    {
        MaxRetries = config.Get(SearchKeys.MaxRetries),
        InitialBackoff = TimeSpan.FromMilliseconds(config.Get(SearchKeys.BackoffMs)),
    };

    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        SearchKeys.Check(context.Config, context.Config.Get(_onNull));
        using var client = new SearchClient(context);
        return new([]);
    }
}

/// <summary>Writes records as documents to Elasticsearch or OpenSearch.</summary>
[Plugin("io.confluent.connect.elasticsearch.ElasticsearchSinkConnector")]
public sealed class ElasticsearchSinkConnector() : SearchSinkConnector("fail");

/// <summary>Writes records as documents to OpenSearch or Elasticsearch, with the defaults of Aiven's connectors.</summary>
[Plugin("io.aiven.kafka.connect.opensearch.OpenSearchSinkConnector",
    "io.aiven.kafka.connect.opensearch.OpensearchSinkConnector", "io.aiven.connect.elasticsearch.ElasticsearchSinkConnector")]
public sealed class OpenSearchSinkConnector() : SearchSinkConnector("ignore");
