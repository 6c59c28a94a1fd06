using System.Security.Cryptography;

namespace Platform.Tests.Backups;

public sealed class S3RetryTests
{
    [Fact]
    public async Task A_download_that_was_corrupted_in_transit_is_retried()
    {
        const string listing = """
            <ListBucketResult><Contents><Key>manifests/000001.json</Key><Size>2</Size></Contents></ListBucketResult>
            """;
        var downloads = new Queue<string>(["corrupt", "{}"]);
        using var s3 = new RecordingServer { ETag = $"\"{Convert.ToHexStringLower(MD5.HashData("{}"u8))}\"" };
        s3.Respond = request => (200, request.Path.Contains("list-type") ? listing : downloads.Dequeue());
        var verify = TestCommand.Platform("backup", "verify", "s3://backups", "--s3-endpoint", s3.Url);

        var result = await (verify with { Variables = ["AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=b"] }).RunAsync();

        Assert.True(downloads.Count == 0, result.Errors);
    }

    [Fact]
    public async Task A_bucket_in_another_region_is_an_error_that_names_the_option()
    {
        using var s3 = new RecordingServer { Respond = _ => (301, "<Error><Code>PermanentRedirect</Code></Error>") };
        var list = TestCommand.Platform("backup", "list", "s3://backups", "--s3-endpoint", s3.Url);

        var result = await (list with { Variables = ["AWS_ACCESS_KEY_ID=a", "AWS_SECRET_ACCESS_KEY=b"] }).RunAsync();

        Assert.Contains("check --s3-region", result.Errors);
    }
}
