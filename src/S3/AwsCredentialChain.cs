using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.Runtime.Credentials;

namespace Platform.S3;

/// <summary>
/// Finds credentials in the order of version 3 of the AWS SDK. Version 4 prefers AWS_ACCESS_KEY_ID, which would change
/// the identity of an existing deployment.
/// </summary>
internal static class AwsCredentialChain
{
    public static AWSCredentials Find()
    {
        if (Path.IsPathRooted(Variable("AWS_WEB_IDENTITY_TOKEN_FILE")) && Variable("AWS_ROLE_ARN") is not null)
            return AssumeRoleWithWebIdentityCredentials.FromEnvironmentVariables();
        var profile = Variable("AWS_PROFILE") ?? SharedCredentialsFile.DefaultProfileName;
        if (new CredentialProfileStoreChain().TryGetAWSCredentials(profile, out var credentials))
            return credentials;
        return DefaultAWSCredentialsIdentityResolver.GetCredentials();
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
