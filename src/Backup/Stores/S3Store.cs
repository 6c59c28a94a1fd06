using Amazon.Runtime;
using Amazon.S3;
using Platform.S3;

namespace Platform.Backup.Stores;

/// <summary>Backups below a prefix of a bucket. Objects pass through temporary files, so that a transfer can be retried without holding it in
/// memory.</summary>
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
            _client = S3Client.Create(endpoint, region, isPathStyle: endpoint is not null);
        }
        catch (Exception error) when (S3Errors.IsRequestFailure(error))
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
        var objects = S3Objects.ListAsync(_bucket, $"{_prefix}{folder}/",
            page => CallAsync("list", folder, token => _client.ListObjectsV2Async(page, token), cancellation));
        await foreach (var item in objects)
            files[item.Key[_prefix.Length..]] = item.Size ?? 0;
        return files;
    }

    public Task<Stream?> OpenAsync(string name, CancellationToken cancellation) => CallAsync(
        "read", name, async token => (await _client.DownloadAsync(_bucket, _prefix + name, token))?.File, cancellation);

    public IPendingFile Create(string name) => new Upload(this, name);

    public Task DeleteAsync(string name, CancellationToken cancellation) =>
        CallAsync("delete", name, token => _client.DeleteObjectAsync(_bucket, _prefix + name, token), cancellation);

    public void Dispose() => _client.Dispose();

    public override string ToString() => $"{Scheme}{_bucket}/{_prefix}".TrimEnd('/');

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
            catch (Exception error) when (S3Errors.IsRequestFailure(error))
            {
                cancellation.ThrowIfCancellationRequested();
                if (S3Errors.IsWrongRegion(error))
                    throw new IOException($"cannot {action} {this}/{name}; check --s3-region: {error.Message}", error);
                // An error of the SDK itself can be a hash mismatch after a corrupt download.
                var isRejected = error is AmazonServiceException && !S3Errors.IsTransient(error);
                if (attempt == Attempts || isRejected)
                    throw new IOException($"cannot {action} {this}/{name}: {error.Message}", error);
            }
            await Task.Delay(TimeSpan.FromSeconds(attempt), cancellation);
        }
    }

    private sealed class Upload(S3Store store, string name) : IPendingFile
    {
        private readonly FileStream _file = S3Objects.CreateTemporaryFile(bufferSize: 0);

        public void Write(ReadOnlySpan<byte> bytes) => _file.Write(bytes);

        public Task CommitAsync(CancellationToken cancellation) => store.CallAsync("write", name, token =>
            store._client.PutObjectAsync(S3Objects.PutRequest(store._bucket, store._prefix + name, _file), token),
            cancellation);

        public void Dispose() => _file.Dispose();
    }
}
