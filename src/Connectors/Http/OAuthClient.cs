namespace Platform.Connectors.Http;

/// <summary>The OAuth client whose token authenticates the requests.</summary>
internal sealed record OAuthClient(Uri TokenUrl, string Id, string Secret, string? Scope)
{
    private static readonly ConfigKey<Uri?> UrlKey = ConfigKey.OptionalString("oauth2.token.url", "The token endpoint for the client credentials grant.")
        .Select(text => text is null ? null : HttpTarget.ParseUrl(text)).WithAliases("oauth2.access.token.url");

    private static readonly ConfigKey<string?> IdKey = ConfigKey.OptionalString("oauth2.client.id", "The id of the OAuth client.");

    private static readonly ConfigKey<string?> SecretKey = ConfigKey.Password("oauth2.client.secret", "The secret of the OAuth client.");

    private static readonly ConfigKey<string?> ScopeKey = ConfigKey.OptionalString("oauth2.client.scope", "The scope of the token.");

    public static IReadOnlyList<ConfigKey> ConfigKeys => ConfigKey.DeclaredIn(typeof(OAuthClient));

    /// <exception cref="ConfigException">A config is missing.</exception>
    public static OAuthClient From(Config config) => new(Require(config, UrlKey), Require(config, IdKey), Require(config, SecretKey), config.Get(ScopeKey));

    private static T Require<T>(Config config, ConfigKey<T?> key) where T : class =>
        config.Get(key) ?? throw new ConfigException(key.Name, $"OAuth authentication requires {key.Name}.");
}
