using Platform.Connectors.Databases;

namespace Platform.Connectors.Http;

/// <summary>Sends records to an HTTP server, at least once and in order.</summary>
[Plugin("io.confluent.connect.http.HttpSinkConnector")]
public sealed class HttpSinkConnector : HttpSinkBase
{
    private static readonly ConfigKey<UrlTemplate> Url =
        ConfigKey.String("http.api.url", "The URL. Its path and query can contain ${topic} and ${key}.").Select(text => new UrlTemplate(text));

    private static readonly ConfigKey<string> Method = ConfigKey.Choice("request.method", "The HTTP method.", "POST", "POST", "PUT", "PATCH");

    private static readonly ConfigKey<string> BodyFormat = ConfigKey.Choice("request.body.format",
        "With string, strings and bytes are sent unchanged and other values as JSON. With json, all values are JSON.", "string", "string", "json");

    private static readonly ConfigKey<string?> Headers =
        ConfigKey.Password("headers", "The request headers, such as Content-Type:application/json|X-Api-Key:abc.");

    private static readonly ConfigKey<string> HeaderSeparator = ConfigKey.String("header.separator", "The text between two headers.", "|");

    private static readonly ConfigKey<int> MaxBatchSize = ConfigKey.Int32("batch.max.size", "The maximum number of records in a request.", 1, min: 1);

    private static readonly ConfigKey<bool> AsArray =
        ConfigKey.Boolean("batch.json.as.array", "Whether request.body.format=json sends an array, even for one record.", true);

    private static readonly ConfigKey<string> BatchPrefix = ConfigKey.String("batch.prefix", "The text before the records of a request.", "");

    private static readonly ConfigKey<string> BatchSeparator = ConfigKey.String("batch.separator", "The text between the records of a request.", ",");

    private static readonly ConfigKey<string> BatchSuffix = ConfigKey.String("batch.suffix", "The text after the records of a request.", "");

    private static readonly ConfigKey<OnTombstone> OnNull =
        ConfigKey.Choice<OnTombstone>("behavior.on.null.values", "What happens to a tombstone. delete sends a DELETE request.", OnTombstone.Ignore);

    private static readonly ConfigKey<OnRejection> OnError = ConfigKey.Choice<OnRejection>("behavior.on.error",
        "What happens to a record that the server rejects. fail follows errors.tolerance.", OnRejection.Fail);

    private static readonly ConfigKey<string> AuthType = ConfigKey.Choice("auth.type", "The authentication method.", "NONE", "NONE", "BASIC", "OAUTH2");

    private static readonly ConfigKey<string?> User = ConfigKey.OptionalString("connection.user", "The user for auth.type=BASIC.");

    private static readonly ConfigKey<string?> Password = ConfigKey.Password("connection.password", "The password for auth.type=BASIC.");

    private static readonly ConfigKey<int> TimeoutMs = ConfigKey.Int32("http.request.timeout.ms", "The time limit of a request.", 30_000, min: 1);

    private static readonly ConfigKey<int> MaxRetries = ConfigKey.Int32("max.retries", "The number of retries before the task fails.", 10, min: 0);

    private static readonly ConfigKey<Func<int, bool>> RetriedStatuses = ConfigKey.List("retry.on.status.codes",
        "The status codes and ranges after which a request is retried.", HttpPlan.TemporaryStatuses).Select(HttpPlan.ParseStatuses);

    private static readonly ConfigKey[] Others =
    [
        UnsupportedConfig.Declare("regex.patterns", "Change the value with transformations."),
        UnsupportedConfig.Declare("batch.key.pattern", "Consecutive records with the same URL share a request."),
        UnsupportedConfig.Declare("http.proxy.host", "Set HTTPS_PROXY in the worker's environment."),
        UnsupportedConfig.Declare("oauth2.token.property", "The token endpoint must return access_token.", "access_token"),
        UnsupportedConfig.Declare("oauth2.client.auth.mode", "The client's credentials are sent in the Authorization header.", "header"),
    ];

    public override IReadOnlyList<ConfigKey> ConfigKeys =>
        [.. base.ConfigKeys, HttpPlan.BackoffMs, .. OAuthClient.ConfigKeys, .. ResponseReporter.ConfigKeys, .. Others];

    public override IReadOnlyList<string> ConfigPrefixes => [HttpPlan.TlsPrefix, ResponseReporter.Prefix];

    private protected override ConfigKey<int> MaxRetriesKey => MaxRetries;

    private protected override HttpPlan PlanOf(Config config)
    {
        var url = config.Get(Url);
        var isJson = config.Get(BodyFormat) == "json";
        var authType = config.Get(AuthType);
        if (authType == "BASIC" && !config.IsSet(User))
            throw new ConfigException(User.Name, $"{AuthType.Name}=BASIC requires {User.Name}.");
        if (isJson && !config.Get(AsArray) && config.Get(MaxBatchSize) > 1)
            throw new ConfigException(AsArray.Name, $"{AsArray.Name}=false requires {MaxBatchSize.Name}=1.");
        if (config.Get(OnNull) == OnTombstone.Delete && !url.HasKey)
            throw new ConfigException(OnNull.Name, $"{OnNull.Name}=delete requires ${{key}} in {Url.Name}. Otherwise a tombstone would delete everything.");
        var headers = config.Get(Headers)?.Split(config.Get(HeaderSeparator), StringSplitOptions.RemoveEmptyEntries) ?? [];
        var frame = isJson ? (config.Get(AsArray) ? ("[", ",", "]") : ("", "", "")) : HttpPlan.FrameOf(config, BatchPrefix, BatchSeparator, BatchSuffix);
        return new HttpPlan
        {
            Url = url,
            Method = HttpMethod.Parse(config.Get(Method)),
            Headers = HttpPlan.ParseHeaders(Headers, headers),
            Timeout = TimeSpan.FromMilliseconds(config.Get(TimeoutMs)),
            BatchSize = config.Get(MaxBatchSize),
            Frame = frame,
            IsJson = isJson,
            Authorization = HttpTarget.Basic(authType == "BASIC" ? config.Get(User) : null, config.Get(Password), url.Server),
            OAuth = authType == "OAUTH2" ? OAuthClient.From(config) : null,
            OnTombstone = config.Get(OnNull),
            OnRejection = config.Get(OnError),
            IsRetried = config.Get(RetriedStatuses),
        };
    }
}
