using Amazon;
using Amazon.KeyManagementService;
using Amazon.KeyManagementService.Model;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Platform.S3;

namespace Platform.Api.SchemaRegistry.Kms;

/// <summary>aws-kms: a key of Amazon's KMS. What it encrypts is the service's own blob, which names the key.</summary>
internal sealed class AwsKmsKey : IKmsKey
{
    private const string DefaultSessionName = "platform-schema-registry";
    private readonly string _arn;
    private readonly AmazonKeyManagementServiceClient _client;

    private AwsKmsKey(string arn, AmazonKeyManagementServiceClient client) => (_arn, _client) = (arn, client);

    public static AwsKmsKey Open(KmsKeyAddress address)
    {
        // The region becomes part of a host's name, so that nothing else may stand there.
        if (!Arn.TryParse(address.Id, out var arn) || arn.Service != "kms" || arn.Region.Length == 0
            || !arn.Region.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-'))
            throw new KmsException("this is not the ARN of a key", "Use arn:aws:kms:<region>:<account>:key/<id> as kmsKeyId");
        var config = new AmazonKeyManagementServiceConfig { RegionEndpoint = RegionEndpoint.GetBySystemName(arn.Region) };
        if ((address.Options.Environment("AWS_ENDPOINT_URL_KMS") ?? address.Options.Environment("AWS_ENDPOINT_URL")) is { Length: > 0 } endpoint)
            (config.ServiceURL, config.AuthenticationRegion) = (endpoint, arn.Region);
        try
        {
            return new AwsKmsKey(address.Id, new AmazonKeyManagementServiceClient(Credentials(address), config));
        }
        catch (AmazonClientException error)
        {
            throw Failed(error);
        }
    }

    public Task<byte[]> EncryptAsync(byte[] plaintext, CancellationToken cancellation) => CallAsync(async () =>
        (await _client.EncryptAsync(new EncryptRequest { KeyId = _arn, Plaintext = new MemoryStream(plaintext) }, cancellation)).CiphertextBlob);

    public Task<byte[]> DecryptAsync(byte[] ciphertext, CancellationToken cancellation) => CallAsync(async () =>
        (await _client.DecryptAsync(new DecryptRequest { KeyId = _arn, CiphertextBlob = new MemoryStream(ciphertext) }, cancellation)).Plaintext);

    private static AWSCredentials Credentials(KmsKeyAddress address)
    {
        AWSCredentials? own = null;
        if (address.Setting(KmsProperties.AwsAccessKeyId) is { } id && address.Setting(KmsProperties.AwsSecretAccessKey) is { } secret)
            own = new BasicAWSCredentials(id, secret);
        else if (address.Setting(KmsProperties.AwsProfile) is { } profile && !new CredentialProfileStoreChain().TryGetAWSCredentials(profile, out own))
            throw new KmsException($"there is no profile '{profile}'", "Add it to the registry's AWS credentials file");
        // With a web identity the variable names the role that the library takes by itself.
        var variable = address.Options.Environment("AWS_WEB_IDENTITY_TOKEN_FILE") is null ? "AWS_ROLE_ARN" : null;
        if (address.Setting(KmsProperties.AwsRoleArn, variable) is not { } role)
            return own ?? AwsCredentialChain.Find();
        return new AssumeRoleAWSCredentials(own ?? AwsCredentialChain.Find(), role,
            address.Setting(KmsProperties.AwsRoleSessionName, "AWS_ROLE_SESSION_NAME") ?? DefaultSessionName,
            new AssumeRoleAWSCredentialsOptions { ExternalId = address.Setting(KmsProperties.AwsRoleExternalId, "AWS_ROLE_EXTERNAL_ID") });
    }

    private static async Task<byte[]> CallAsync(Func<Task<MemoryStream>> call)
    {
        try
        {
            return (await call()).ToArray();
        }
        catch (Exception error) when (error is AmazonClientException or AmazonServiceException)
        {
            throw Failed(error);
        }
    }

    private static KmsException Failed(Exception error)
    {
        if (error is not AmazonServiceException { ErrorCode: { Length: > 0 } code })
            return new KmsException("the service cannot be reached",
                "Check the registry's AWS credentials and its connection to the service", quote: error.Message);
        var isDenied = code == "AccessDeniedException";
        return new KmsException(code, isDenied
            ? "Grant kms:Encrypt and kms:Decrypt to the registry's identity" : "Check the key and the credentials", isDenied, error.Message);
    }
}
