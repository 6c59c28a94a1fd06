using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Platform.Connectors.S3;

/// <summary>The requests to one bucket. The worker does the retries.</summary>
internal sealed class Bucket : IDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(4);

    private readonly AmazonS3Client _client;
    private readonly Config _config;
    private readonly string _name;
    private readonly TimeProvider _time;

    public Bucket(PluginContext context)
    {
        _config = context.Config;
        _time = context.Time;
        _name = _config.Get(S3Keys.Bucket);
        var options = new AmazonS3Config
        {
            ForcePathStyle = _config.Get(S3Keys.PathStyle),
            MaxErrorRetry = 0,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
        };
        if (_config.Get(S3Keys.Endpoint) is { } endpoint)
        {
            options.ServiceURL = endpoint.ToString();
            options.AuthenticationRegion = _config.Get(S3Keys.Region);
        }
        else
        {
            options.RegionEndpoint = RegionEndpoint.GetBySystemName(_config.Get(S3Keys.Region));
        }
        _client = _config.Get(S3Keys.AccessKeyId) is { } id ? new(new BasicAWSCredentials(id, _config.Get(S3Keys.SecretKey)), options) : new(options);
    }

    public async Task PutAsync(string key, ArraySegment<byte> content, CancellationToken cancellation)
    {
        using var stream = new MemoryStream(content.Array!, content.Offset, content.Count, writable: false);
        var request = new PutObjectRequest
        {
            BucketName = _name,
            Key = key,
            InputStream = stream,
            UseChunkEncoding = false,
            // Buckets with object lock require the digest. The SDK would compute it with a slower, managed MD5.
            MD5Digest = Convert.ToBase64String(MD5.HashData(content)),
            DisableDefaultChecksumValidation = true,
        };
        if (_config.Get(S3Keys.Encryption) is { } encryption)
            request.ServerSideEncryptionMethod = encryption;
        if (_config.Get(S3Keys.KmsKey) is { } kmsKey)
            request.ServerSideEncryptionKeyManagementServiceKeyId = kmsKey;
        if (_config.Get(S3Keys.Acl) is { } acl)
            request.CannedACL = acl;
        await CallAsync("write", key, token => _client.PutObjectAsync(request, token), cancellation);
    }

    /// <summary>Lists the objects that have content.</summary>
    public async IAsyncEnumerable<(string Key, string ETag)> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var request = new ListObjectsV2Request { BucketName = _name, Prefix = prefix };
        do
        {
            var page = await CallAsync("list", prefix, token => _client.ListObjectsV2Async(request, token), cancellation);
            foreach (var item in (page.S3Objects ?? []).Where(item => item.Size > 0))
                yield return (item.Key, item.ETag.Trim('"'));
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    /// <summary>Copies an object to a file that is deleted when it is closed. Returns null if the object does not exist.</summary>
    public Task<(Stream File, string ETag)?> DownloadAsync(string key, CancellationToken cancellation) =>
        CallAsync("read", key, token => CopyToFileAsync(key, token), cancellation);

    public void Dispose() => _client.Dispose();

    private async Task<(Stream File, string ETag)?> CopyToFileAsync(string key, CancellationToken cancellation)
    {
        var file = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
        // The open file stays readable, and nothing is left behind if the worker is killed.
        File.Delete(file.Name);
        try
        {
            using var response = await _client.GetObjectAsync(_name, key, cancellation);
            await response.ResponseStream.CopyToAsync(file, cancellation);
            file.Position = 0;
            return (file, response.ETag.Trim('"'));
        }
        catch (Exception error)
        {
            await file.DisposeAsync();
            if (error is AmazonS3Exception { ErrorCode: "NoSuchKey" })
                return null;
            throw;
        }
    }

    private static bool IsTemporary(AmazonServiceException error) => error.ErrorCode is "RequestTimeout" or "OperationAborted"
        || error.StatusCode is 0 or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests
        || error.StatusCode is >= HttpStatusCode.InternalServerError and not HttpStatusCode.NotImplemented;

    private async Task<T> CallAsync<T>(string action, string key, Func<CancellationToken, Task<T>> call, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            return await call(either.Token);
        }
        catch (AmazonServiceException error) when (!IsTemporary(error))
        {
            throw new ConnectException($"Failed to {action} s3://{_name}/{key}: {error.ErrorCode}: {error.Message} "
                + $"Check {S3Keys.Bucket.Name}, the credentials and their permissions.");
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested
            && error is AmazonServiceException or HttpRequestException or IOException or WebException or OperationCanceledException or TimeoutException)
        {
            throw new RetriableException($"Failed to {action} s3://{_name}/{key}: {error.Message}", error);
        }
    }
}
