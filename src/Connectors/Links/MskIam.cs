using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Platform.Client;
using Platform.Client.Security.Sasl;
using Platform.S3;

namespace Platform.Connectors.Links;

/// <summary>Amazon MSK's IAM authentication: OAUTHBEARER with a presigned URL as the token.</summary>
internal static partial class MskIam
{
    private const string Prefix = "source.cluster.";
    private const string Service = "kafka-cluster";
    private const string Algorithm = "AWS4-HMAC-SHA256";
    private const int ValiditySeconds = 900;

    /// <summary>Recognizes both ways in which AWS's Java library is configured.</summary>
    public static bool IsUsedBy(Config config) =>
        config.Values.GetValueOrDefault(Prefix + "sasl.mechanism") == "AWS_MSK_IAM"
        || config.Values.GetValueOrDefault(Prefix + "sasl.login.callback.handler.class", "")
            .EndsWith(".IAMOAuthBearerLoginCallbackHandler", StringComparison.Ordinal);

    /// <exception cref="ConfigException">A config is missing or invalid.</exception>
    public static ClientOptions ClientOptions(PluginContext context)
    {
        var config = context.Config;
        var region = RegionOf(config);
        var accessKey = config.Get(ClusterLinkConnector.AwsAccessKey);
        var secretKey = config.Get(ClusterLinkConnector.AwsSecretKey);
        if (accessKey is null != secretKey is null)
            throw new ConfigException(
                ClusterLinkConnector.AwsSecretKey.Name, "An access key needs its id and its secret.");
        // A role or a profile in the JAAS entry would silently be another identity than the user expects.
        if (config.Values.GetValueOrDefault(Prefix + "sasl.jaas.config", "").Contains('='))
            throw new ConfigException(Prefix + "sasl.jaas.config", "Options of MSK's login module are not supported.");
        var transport = config.Values.Where(one => !one.Key.StartsWith(Prefix + "sasl.", StringComparison.Ordinal));
        var tls = new Config(transport).With([new(Prefix + "security.protocol", "SSL")]);
        var options = LinkSettings.SourceOptions(context with { Config = tls });
        AWSCredentials? credentials = null;
        var login = new TokenCredential("AWS IAM", async _ =>
        {
            try
            {
                credentials ??= S3Client.Credentials(accessKey, secretKey);
                return Token(await credentials.GetCredentialsAsync(), region, context.Time.GetUtcNow());
            }
            catch (Exception error) when (S3Errors.IsRequestFailure(error))
            {
                throw new KafkaException(ErrorCode.SaslAuthenticationFailed, $"no AWS credentials: {error.Message}");
            }
        });
        return options with { Security = options.Security!.WithLogin(login) };
    }

    /// <summary>Signs a request with version 4 of AWS's signatures.</summary>
    public static string Token(ImmutableCredentials credentials, string region, DateTimeOffset now)
    {
        var time = now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        string[] scope = [time[..8], region, Service, "aws4_request"];
        var parameters = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["Action"] = $"{Service}:Connect",
            ["X-Amz-Algorithm"] = Algorithm,
            ["X-Amz-Credential"] = $"{credentials.AccessKey}/{string.Join('/', scope)}",
            ["X-Amz-Date"] = time,
            ["X-Amz-Expires"] = ValiditySeconds.ToString(CultureInfo.InvariantCulture),
            ["X-Amz-SignedHeaders"] = "host",
        };
        if (credentials.UseToken)
            parameters["X-Amz-Security-Token"] = credentials.Token;
        var query = string.Join('&', parameters.Select(one => $"{one.Key}={Uri.EscapeDataString(one.Value)}"));
        var host = $"kafka.{region}.amazonaws.com";
        var request = $"GET\n/\n{query}\nhost:{host}\n\nhost\n{Digest("")}";
        // Each part of the scope derives the next key, and the last key signs the request.
        var signature = Encoding.UTF8.GetBytes($"AWS4{credentials.SecretKey}");
        foreach (var text in scope.Append($"{Algorithm}\n{time}\n{string.Join('/', scope)}\n{Digest(request)}"))
            signature = HMACSHA256.HashData(signature, Encoding.UTF8.GetBytes(text));
        var url = $"https://{host}/?{query}&X-Amz-Signature={Convert.ToHexStringLower(signature)}&User-Agent=platform";
        return Base64Url.EncodeToString(Encoding.UTF8.GetBytes(url));
    }

    private static string RegionOf(Config config)
    {
        if (config.Get(ClusterLinkConnector.AwsRegion) is { } region)
            return region;
        var match = RegionInHost().Match(config.Get(ClusterLinkConnector.SourceServers));
        return match.Success
            ? match.Groups[1].Value
            : throw new ConfigException(
                ClusterLinkConnector.AwsRegion.Name, "The brokers' host names contain no region.");
    }

    private static string Digest(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    [GeneratedRegex(@"\.([a-z0-9-]+)\.amazonaws\.com")]
    private static partial Regex RegionInHost();
}
