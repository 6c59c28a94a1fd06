using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Platform.Connectors.Http;
using Platform.S3;

namespace Platform.Connectors.S3;

/// <summary>The temporary credentials of an IAM role. Its configs have Confluent's and Aiven's names.</summary>
/// <remarks>The SDK's own class has no setting for the STS endpoint, and hides the cause of a failure.</remarks>
internal sealed class AssumedRole : AWSCredentials, IDisposable
{
    public const string ProviderClass = "io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider";

    private const string Prefix = "s3.credentials.provider.sts.role.";

    private static readonly ConfigKey<string?> Arn =
        ConfigKey.OptionalString("aws.sts.role.arn", "The role to assume, with any s3.credentials.provider.class.");

    private static readonly ConfigKey<string?> ProviderArn =
        ConfigKey.OptionalString(Prefix + "arn", "The role that AwsAssumeRoleCredentialsProvider assumes.");

    private static readonly ConfigKey<string?> SessionName = ConfigKey
        .OptionalString(Prefix + "session.name", "The name of the role session. The default is kafka-connect.")
        .WithAliases("aws.sts.role.session.name");

    private static readonly ConfigKey<string?> ExternalId = ConfigKey
        .Password(Prefix + "external.id", "The external id that the role's trust policy requires.")
        .WithAliases("aws.sts.role.external.id");

    private static readonly ConfigKey<int> DurationSeconds = ConfigKey.Int32(
        "aws.sts.role.session.duration", "The lifetime of the role's credentials, in seconds.", 3600, 900, 43_200);

    private static readonly ConfigKey<Uri?> Endpoint = ConfigKey
        .OptionalString("aws.sts.config.endpoint", "The URL of the STS service. The default is that of s3.region.")
        .Select(text => text is null ? null : HttpTarget.ParseUrl(text.Contains('/') ? text : $"https://{text}"));

    private readonly AmazonSecurityTokenServiceClient _client;
    private readonly PluginContext _context;
    private readonly string _arn;
    private ImmutableCredentials? _current;
    private DateTimeOffset _renewAt;

    public AssumedRole(PluginContext context, string arn, AWSCredentials caller)
    {
        _context = context;
        _arn = arn;
        var settings = new AmazonSecurityTokenServiceConfig { MaxErrorRetry = 0 };
        S3Client.Locate(settings, context.Config.Get(Endpoint), context.Config.Get(S3Keys.Region));
        _client = new AmazonSecurityTokenServiceClient(caller, settings);
    }

    /// <summary>Returns the configured role, if any.</summary>
    public static string? ArnOf(Config config)
    {
        if (!ProviderClass.Equals(config.Get(S3Keys.Provider), StringComparison.OrdinalIgnoreCase))
            return config.Get(Arn);
        return config.Get(ProviderArn) ?? config.Get(Arn)
            ?? throw new ConfigException(ProviderArn.Name, $"{ProviderClass} requires {ProviderArn.Name}.");
    }

    public static IEnumerable<string> Warnings(Config config) => S3Keys.WarnUnless(config, ArnOf(config) is not null,
        $"{Arn.Name} or {S3Keys.Provider.Name}={ProviderClass}",
        ProviderArn, SessionName, ExternalId, DurationSeconds, Endpoint);

    public override ImmutableCredentials GetCredentials() =>
        _current ?? throw new InvalidOperationException($"Call {nameof(RenewAsync)} before each request.");

    /// <summary>Renews the credentials after half of their lifetime, so that they outlast the next request.</summary>
    public async Task RenewAsync(CancellationToken cancellation)
    {
        var now = _context.Time.GetUtcNow();
        if (now < _renewAt)
            return;
        var config = _context.Config;
        var request = new AssumeRoleRequest
        {
            RoleArn = _arn,
            RoleSessionName = config.Get(SessionName) ?? "kafka-connect",
            ExternalId = config.Get(ExternalId),
            DurationSeconds = config.Get(DurationSeconds),
        };
        try
        {
            var issued = (await _client.AssumeRoleAsync(request, cancellation)).Credentials;
            _current = new ImmutableCredentials(issued.AccessKeyId, issued.SecretAccessKey, issued.SessionToken);
            var requested = TimeSpan.FromSeconds(config.Get(DurationSeconds));
            var granted = issued.Expiration?.ToUniversalTime() - now.UtcDateTime;
            _renewAt = now + ((granted < requested ? granted.Value : requested) / 2);
        }
        catch (AmazonServiceException error) when (!S3Errors.IsTransient(error))
        {
            throw new ConnectException($"Failed to assume the role {_arn}: {error.ErrorCode}: {error.Message} "
                + $"Check the credentials, the role's trust policy and {ExternalId.Name}.");
        }
    }

    public void Dispose() => _client.Dispose();
}
