using System.Net;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;

namespace Platform.Backup.Stores;

/// <summary>Backups below a prefix of a bucket. Objects pass through temporary files, so that a transfer can be retried without holding it in
/// memory. Credentials come from the AWS SDK's default chain.</summary>
internal sealed class S3Store : IBackupStore
{
    public const string Scheme = "s3://";

    private const int Attempts = 4;
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMinutes(10);

    private readonly AmazonS3Client _client;
    private readonly string _bucket;
    private readonly string _prefix;

    public S3Store(string location, Uri? endpoint, string? region)
    {
        var parts = location[Scheme.Length..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Length == 0)
            throw new FormatException($"'{location}' names no bucket; use {Scheme}BUCKET/PREFIX");
        _bucket = parts[0];
        _prefix = string.Concat(parts.Skip(1).Select(part => part + "/"));
        try
        {
            _client = new AmazonS3Client(Config(endpoint, region));
        }
        catch (Exception error) when (error is AmazonClientException or AmazonServiceException)
        {
            throw new BackupException($"cannot use {location}: {error.Message} Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and --s3-region", error);
        }
    }

    // S3 has no locks. The manual asks for one run at a time.
    public void BeginWriting()
    {
    }

    public async Task<Dictionary<string, long>> ListAsync(string folder, CancellationToken cancellation)
    {
        var files = new Dictionary<string, long>();
        var request = new ListObjectsV2Request { BucketName = _bucket, Prefix = $"{_prefix}{folder}/" };
        do
        {
            var page = await CallAsync("list", folder, token => _client.ListObjectsV2Async(request, token), cancellation);
            foreach (var item in page.S3Objects ?? [])
                files[item.Key[_prefix.Length..]] = (long)item.Size;
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
        return files;
    }

    public Task<Stream?> OpenAsync(string name, CancellationToken cancellation) => CallAsync("read", name, token => DownloadAsync(name, token), cancellation);

    public IPendingFile Create(string name) => new Upload(this, name);

    public Task DeleteAsync(string name, CancellationToken cancellation) =>
        CallAsync("delete", name, token => _client.DeleteObjectAsync(_bucket, _prefix + name, token), cancellation);

    public void Dispose() => _client.Dispose();

    public override string ToString() => $"{Scheme}{_bucket}/{_prefix}".TrimEnd('/');

    private static AmazonS3Config Config(Uri? endpoint, string? region)
    {
        var config = new AmazonS3Config { MaxErrorRetry = 0, RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED };
        if (endpoint is not null)
        {
            config.ServiceURL = endpoint.ToString();
            config.ForcePathStyle = true;
            config.AuthenticationRegion = region ?? RegionEndpoint.USEast1.SystemName;
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }
        return config;
    }

    private static FileStream CreateTemporaryFile()
    {
        var path = Path.GetTempFileName();
        var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);
        // Unlinked at once, so that a killed process leaves no records behind.
        File.Delete(path);
        return file;
    }

    private async Task<Stream?> DownloadAsync(string name, CancellationToken cancellation)
    {
        var file = CreateTemporaryFile();
        var isComplete = false;
        try
        {
            using var response = await _client.GetObjectAsync(_bucket, _prefix + name, cancellation);
            await response.ResponseStream.CopyToAsync(file, cancellation);
            file.Position = 0;
            isComplete = true;
            return file;
        }
        catch (AmazonS3Exception error) when (error.ErrorCode == "NoSuchKey")
        {
            return null;
        }
        finally
        {
            if (!isComplete)
                await file.DisposeAsync();
        }
    }

    private async Task<T> CallAsync<T>(string action, string name, Func<CancellationToken, Task<T>> call, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            timeout.CancelAfter(AttemptTimeout);
            try
            {
                return await call(timeout.Token);
            }
            catch (Exception error) when (error is AmazonServiceException or AmazonClientException or HttpRequestException or IOException
                or WebException or OperationCanceledException or TimeoutException)
            {
                cancellation.ThrowIfCancellationRequested();
                if (attempt == Attempts || IsPermanent(error))
                    throw new IOException($"cannot {action} {this}/{name}: {error.Message}", error);
            }
            await Task.Delay(TimeSpan.FromSeconds(attempt), cancellation);
        }
    }

    private static bool IsPermanent(Exception error) => error is AmazonServiceException
    {
        StatusCode: >= HttpStatusCode.MultipleChoices and < HttpStatusCode.InternalServerError and not HttpStatusCode.TooManyRequests,
        ErrorCode: not "RequestTimeout",
    };

    private sealed class Upload(S3Store store, string name) : IPendingFile
    {
        private readonly FileStream _file = CreateTemporaryFile();

        public void Write(ReadOnlySpan<byte> bytes) => _file.Write(bytes);

        public async Task CommitAsync(CancellationToken cancellation)
        {
            _file.Position = 0;
            // S3 checks the upload against this digest, and buckets with object lock require it.
            var digest = Convert.ToBase64String(await CryptographicOperations.HashDataAsync(HashAlgorithmName.MD5, _file, cancellation));
            await store.CallAsync("write", name, token => PutAsync(digest, token), cancellation);
        }

        public void Dispose() => _file.Dispose();

        private Task<PutObjectResponse> PutAsync(string digest, CancellationToken cancellation)
        {
            _file.Position = 0;
            var request = new PutObjectRequest
            {
                InputStream = _file,
                AutoCloseStream = false,
                BucketName = store._bucket,
                Key = store._prefix + name,
                MD5Digest = digest,
                UseChunkEncoding = false,
                DisableDefaultChecksumValidation = true,
            };
            return store._client.PutObjectAsync(request, cancellation);
        }
    }
}
