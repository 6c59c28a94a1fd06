namespace Platform.Tests.Backups;

/// <summary>An upgrade of the AWS SDK must not change the identity that a process uses.</summary>
public sealed class S3CredentialTests
{
    private const string AssumedRole = """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
          <AccessKeyId>role</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
          <Expiration>2100-01-01T00:00:00Z</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """;

    [Theory]
    [InlineData("arn:aws:iam::123456789012:role/backup", "backup", "role")]
    [InlineData("", "backup", "profile")]
    [InlineData("", "missing", "variable")]
    public async Task A_web_identity_precedes_a_profile_which_precedes_the_variables(
        string role, string profile, string expectedKey)
    {
        using var directory = new TemporaryDirectory();
        var (credentials, token) = (directory.PathOf("credentials"), directory.PathOf("token"));
        File.WriteAllLines(credentials, ["[backup]", "aws_access_key_id=profile", "aws_secret_access_key=secret"]);
        File.WriteAllText(token, "token");
        using var aws = new RecordingServer();
        aws.Respond = request => (200, request.Method == "POST" ? AssumedRole : "<ListBucketResult/>");
        var list = TestCommand.Platform("backup", "list", "s3://backups", "--s3-endpoint", aws.Url) with
        {
            Variables =
            [
                "AWS_ACCESS_KEY_ID=variable", "AWS_SECRET_ACCESS_KEY=secret", "AWS_REGION=us-east-1",
                $"AWS_PROFILE={profile}", $"AWS_SHARED_CREDENTIALS_FILE={credentials}",
                $"AWS_ROLE_ARN={role}", $"AWS_WEB_IDENTITY_TOKEN_FILE={token}", $"AWS_ENDPOINT_URL_STS={aws.Url}",
            ],
        };

        var result = await list.RunAsync();

        Assert.True(aws.Accepted.Count > 0, result.Errors);
        Assert.Contains($"Credential={expectedKey}/", aws.Accepted[^1].Headers["Authorization"]);
    }
}
