using Platform.Connectors.Databases;

namespace Platform.Connectors.Http;

/// <summary>Sends records to an HTTP server, at least once and in order, with the configs of Aiven's connector.</summary>
[Plugin("io.aiven.kafka.connect.http.HttpSinkConnector")]
public sealed class AivenHttpSinkConnector : HttpSinkBase
{
    private static readonly ConfigKey<UrlTemplate> Url =
        ConfigKey.String("http.url", "The URL. Its path and query can contain ${topic} and ${key}.").Select(text => new UrlTemplate(text));

    private static readonly ConfigKey<string> AuthType =
        ConfigKey.Choice("http.authorization.type", "The authentication method.", "none", "none", "static", "oauth2");

    private static readonly ConfigKey<string?> Authorization =
        ConfigKey.Password("http.headers.authorization", "The Authorization header for http.authorization.type=static.");

    private static readonly ConfigKey<string?> ContentType = ConfigKey.OptionalString("http.headers.content.type", "The Content-Type header.");

    private static readonly ConfigKey<string?> Headers =
        ConfigKey.Password("http.headers.additional", "Further request headers, such as X-Source:kafka,X-Api-Key:abc.");

    private static readonly ConfigKey<bool> IsBatching = ConfigKey.Boolean("batching.enabled", "Whether a request can have several records.", false);

    private static readonly ConfigKey<int> MaxBatchSize = ConfigKey.Int32("batch.max.size", "The maximum number of records in a batch.", 500, 1, 1_000_000);

    private static readonly ConfigKey<string> BatchPrefix = ConfigKey.String("batch.prefix", "The text before the records of a batch.", "");

    private static readonly ConfigKey<string> BatchSeparator = ConfigKey.String("batch.separator", "The text between the records of a batch.", @"\n");

    private static readonly ConfigKey<string> BatchSuffix = ConfigKey.String("batch.suffix", "The text after the records of a batch.", @"\n");

    private static readonly ConfigKey<int> TimeoutSeconds = ConfigKey.Int32("http.timeout", "The time limit of a request in seconds.", 30, 1, 86_400);

    private static readonly ConfigKey<int> MaxRetries = ConfigKey.Int32("max.retries", "The number of retries before the task fails.", 10, min: 0);

    private static readonly ConfigKey[] Others =
    [
        UnsupportedConfig.Declare("http.proxy.host", "Set HTTPS_PROXY in the worker's environment."),
        UnsupportedConfig.Declare("http.ssl.trust.all.certs", "Set https.ssl.truststore.location.", "false"),
        UnsupportedConfig.Declare("oauth2.response.token.property", "The token endpoint must return access_token.", "access_token"),
        UnsupportedConfig.Declare("oauth2.client.authorization.mode", "The client's credentials are sent in the Authorization header.", "header"),
    ];

    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. base.ConfigKeys, HttpPlan.BackoffMs, .. OAuthClient.ConfigKeys, .. Others];

    public override IReadOnlyList<string> ConfigPrefixes => [HttpPlan.TlsPrefix];

    private protected override ConfigKey<int> MaxRetriesKey => MaxRetries;

    private protected override HttpPlan PlanOf(Config config)
    {
        var url = config.Get(Url);
        var isStatic = config.Get(AuthType) == "static";
        if (isStatic != config.IsSet(Authorization))
            throw new ConfigException(Authorization.Name, $"Set both {AuthType.Name}=static and {Authorization.Name}, or neither.");
        var headers = HttpPlan.ParseHeaders(Headers, config.Get(Headers)?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? []);
        if (isStatic)
            headers.AddRange(HttpPlan.ParseHeaders(Authorization, [$"Authorization: {config.Get(Authorization)}"]));
        if (config.Get(ContentType) is { } contentType)
            headers.AddRange(HttpPlan.ParseHeaders(ContentType, [$"Content-Type: {contentType}"]));
        var isBatching = config.Get(IsBatching);
        return new HttpPlan
        {
            Url = url,
            Method = HttpMethod.Post,
            Headers = headers,
            Timeout = TimeSpan.FromSeconds(config.Get(TimeoutSeconds)),
            BatchSize = isBatching ? config.Get(MaxBatchSize) : 1,
            Frame = isBatching ? HttpPlan.FrameOf(config, BatchPrefix, BatchSeparator, BatchSuffix) : ("", "", ""),
            Authorization = isStatic ? null : HttpTarget.Basic(null, null, url.Server),
            OAuth = config.Get(AuthType) == "oauth2" ? OAuthClient.From(config) : null,
        };
    }
}
