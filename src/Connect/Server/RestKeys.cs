namespace Platform.Connect.Server;

/// <summary>The configs of a worker's REST API that Apache Kafka has, and the masking of secrets.</summary>
internal static class RestKeys
{
    public const int DefaultPort = 8083;

    public static readonly ConfigKey<IReadOnlyList<RestListener>> Listeners = ConfigKey.List("listeners",
        "The URLs that the REST API listens on, with http or https. An empty host means all interfaces.", $"http://:{DefaultPort}").Select(ParseListeners);

    public static readonly ConfigKey<IReadOnlyList<RestListener>> AdminListeners = ConfigKey.List("admin.listeners",
        "The URLs that serve /admin. If it is not set, listeners serve it. An empty value disables it.").Select(ParseListeners);

    public static readonly ConfigKey<string?> AdvertisedHost = ConfigKey.OptionalString("rest.advertised.host.name",
        "The host in this worker's id. The default is the host of the listener, or the name of the machine.");

    public static readonly ConfigKey<long?> AdvertisedPort = ConfigKey.OptionalInt64("rest.advertised.port",
        "The port in this worker's id. The default is the port of the listener.", min: 1, max: ushort.MaxValue);

    public static readonly ConfigKey<IReadOnlyList<string>> AllowedMethods = ConfigKey.List("access.control.allow.methods",
        "The HTTP methods that pages of the allowed origins may use. The default is all.");

    public static readonly ConfigKey<IReadOnlyList<ResponseHeader>> ResponseHeaders = ConfigKey.String("response.http.headers.config",
        "Headers for every response, such as add X-Frame-Options: DENY. Put an entry that contains a comma in double quotes.", "")
        .Select(ResponseHeader.ParseAll);

    public static readonly ConfigKey<IReadOnlyList<string>> Extensions = ConfigKey.List("rest.extension.classes",
        "Java classes cannot be loaded. A worker with this config starts only if authentication.method protects its REST API.");

    public static readonly ConfigKey<bool> MaskSecrets = ConfigKey.Boolean("rest.mask.secrets",
        "Whether responses mask passwords. Strimzi and Terraform compare configs, and need false.", false);

    private static IReadOnlyList<RestListener> ParseListeners(IReadOnlyList<string> urls) => [.. urls.Select(RestListener.Parse)];
}
