using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Platform.Client.Configuration;
using Platform.Client.Security;
using Platform.Serialization.Registry;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>Where another registry is and how to log in there, by the names that Confluent's clients have for it.</summary>
internal static class DestinationConfig
{
    public const string Url = "schema.registry.url";
    public const string UserInfo = "basic.auth.user.info";
    public const string TrustedCertificates = "schema.registry.ssl.truststore.certificates";
    public const string ClientCertificate = "schema.registry.ssl.keystore.certificate.chain";
    public const string ClientKey = "schema.registry.ssl.keystore.key";
    public const string ClientKeyPassword = "schema.registry.ssl.key.password";

    private const string CredentialsSource = "basic.auth.credentials.source";
    private const string TrustStoreType = "schema.registry.ssl.truststore.type";
    private const string KeyStoreType = "schema.registry.ssl.keystore.type";
    private const string Token = "bearer.auth.token";
    private const string TokenSource = "bearer.auth.credentials.source";
    private const string Prefix = "schema.registry.";
    private const string Hidden = "[hidden]";

    /// <summary>Addresses of the other registry, the first of which is tried first.</summary>
    public static IReadOnlyList<Uri> Urls(IReadOnlyDictionary<string, string> config) =>
        [.. Addresses(config).Select(url => new Uri(url, UriKind.Absolute))];

    /// <summary>What is wrong, or null.</summary>
    public static string? Problem(IReadOnlyDictionary<string, string> config)
    {
        if (config.FirstOrDefault(one => one.Value.Contains(Hidden, StringComparison.Ordinal)) is { Key: { } hidden })
            return $"{hidden} must be provided again when the URL changes";
        if (Addresses(config) is not { Length: > 0 } urls || !urls.All(IsAddress))
            return $"{Url} must be the URL of a schema registry, such as http://registry:8081";
        if ((Login(config, CredentialsSource) ?? "USER_INFO") is not ("USER_INFO" or "URL"))
            return $"{CredentialsSource} must be USER_INFO or URL";
        if ((Login(config, TokenSource) ?? "STATIC_TOKEN") is not "STATIC_TOKEN")
            return $"{TokenSource} must be STATIC_TOKEN, with the token in {Token}";
        if (config.GetValueOrDefault(TrustStoreType, "PEM") != "PEM" || config.GetValueOrDefault(KeyStoreType, "PEM") != "PEM"
            || config.Keys.Any(IsFile))
            return $"certificates must be set as PEM text in {TrustedCertificates} and {ClientCertificate}; files are not supported";
        return Trusted(config) is { Count: 0 } ? $"{TrustedCertificates} contains no PEM certificate" : ClientProblem(config);
    }

    /// <summary>The URLs, credentials and certificates for the destination.</summary>
    public static SchemaRegistryOptions ClientOptions(IReadOnlyDictionary<string, string> config) => new(config[Url])
    {
        BearerToken = Login(config, Token),
        BasicAuthUserInfo = Login(config, UserInfo),
        Tls = _ => Tls(config),
        // A redirect could lead to a host that the operator has not allowed.
        FollowsRedirects = false,
    };

    /// <summary>Whom to trust instead of those that this machine trusts, and the certificate to show.</summary>
    public static SslClientAuthenticationOptions Tls(IReadOnlyDictionary<string, string> config) =>
        new() { CertificateChainPolicy = Policy(config), ClientCertificateContext = Client(config) };

    // Confluent's clients take these names also with the prefix of the registry's address.
    private static string? Login(IReadOnlyDictionary<string, string> config, string name) =>
        config.GetValueOrDefault(name) ?? config.GetValueOrDefault(Prefix + name);

    private static X509ChainPolicy? Policy(IReadOnlyDictionary<string, string> config)
    {
        if (Trusted(config) is not { } roots)
            return null;
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        policy.CustomTrustStore.AddRange(roots);
        return policy;
    }

    /// <summary>As it may be shown.</summary>
    public static SortedDictionary<string, string> Masked(IReadOnlyDictionary<string, string> config) =>
        new(config.ToDictionary(one => one.Key, one => Masked(one.Key, one.Value)), StringComparer.Ordinal);

    /// <summary>A new config with the old secrets where they came back as they were shown. They are for the old address only: whoever
    /// names another one could have them sent there.</summary>
    public static SortedDictionary<string, string> WithSecretsOf(
        IReadOnlyDictionary<string, string> known, IReadOnlyDictionary<string, string> changed)
    {
        var address = changed.GetValueOrDefault(Url);
        var isThere = address == known[Url] || address == Masked(Url, known[Url]);
        return new(changed.ToDictionary(one => one.Key, one => isThere && known.TryGetValue(one.Key, out var old)
            && one.Value == Masked(one.Key, old) ? old : one.Value), StringComparer.Ordinal);
    }

    private static string[] Addresses(IReadOnlyDictionary<string, string> config) => config.GetValueOrDefault(Url, "")
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static bool IsAddress(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme is "http" or "https";

    private static string Masked(string name, string value) => SecretNames.Contains(name) ? Hidden
        : name.EndsWith(".url", StringComparison.Ordinal) ? string.Join(',', value.Split(',').Select(WithoutUser))
        : value;

    private static string WithoutUser(string url)
    {
        var (start, end) = (url.IndexOf("//", StringComparison.Ordinal) + 2, url.LastIndexOf('@'));
        return start < 2 || end < start ? url : url[..start] + Hidden + url[end..];
    }

    private static bool IsFile(string name) => name.EndsWith("store.location", StringComparison.Ordinal);

    private static string? ClientProblem(IReadOnlyDictionary<string, string> config)
    {
        try
        {
            Client(config);
            return null;
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return $"{ClientCertificate} and {ClientKey} do not contain a PEM certificate with its key: {error.Message}";
        }
    }

    // The first certificate is the client's own; the others lead to whom the destination trusts. Null when none is named.
    private static SslStreamCertificateContext? Client(IReadOnlyDictionary<string, string> config)
    {
        if (!config.TryGetValue(ClientCertificate, out var chain))
            return null;
        var key = config.GetValueOrDefault(ClientKey, chain);
        var own = config.TryGetValue(ClientKeyPassword, out var password)
            ? X509Certificate2.CreateFromEncryptedPem(chain, key, password) : X509Certificate2.CreateFromPem(chain, key);
        if (OperatingSystem.IsWindows())
            own = KeyStoreReader.WithStoredKey(own);
        var others = new X509Certificate2Collection();
        others.ImportFromPem(chain);
        return SslStreamCertificateContext.Create(own, others, offline: true);
    }

    // Null when none are named.
    private static X509Certificate2Collection? Trusted(IReadOnlyDictionary<string, string> config)
    {
        if (!config.TryGetValue(TrustedCertificates, out var pem))
            return null;
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            certificates.Clear();
        }
        return certificates;
    }
}
