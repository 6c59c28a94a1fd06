using System.Collections.Concurrent;
using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Platform.S3;

namespace Platform.Connectors.S3;

/// <summary>The requests to one bucket. The worker retries those that fail.</summary>
internal sealed class Bucket : IDisposable
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(4);

    /// <summary>A store can close the connection after a rejected conditional PUT, without announcing that.</summary>
    private const int StaleConnectionRetries = 1;

    private readonly AmazonS3Client _client;
    private readonly AssumedRole? _role;
    private readonly Config _config;
    private readonly string _name;
    private readonly TimeProvider _time;

    /// <summary>By key. A claim outlives a failed attempt, because the store can still apply its request.</summary>
    private readonly ConcurrentDictionary<string, NameClaim> _claims = [];

    private volatile Conditions _conditions;

    public Bucket(PluginContext context)
    {
        _config = context.Config;
        _time = context.Time;
        _name = _config.Get(S3Keys.Bucket);
        var credentials = S3Client.Credentials(_config.Get(S3Keys.AccessKeyId), _config.Get(S3Keys.SecretKey));
        _role = AssumedRole.ArnOf(_config) is { } arn ? new AssumedRole(context, arn, credentials) : null;
        _client = S3Client.Create(_config.Get(S3Keys.Endpoint), _config.Get(S3Keys.Region),
            _config.Get(S3Keys.PathStyle), _role ?? credentials, StaleConnectionRetries);
        _conditions = _config.IsSet(S3Keys.Endpoint) ? Conditions.Unknown : Conditions.Applied;
    }

    /// <summary>What the store does with If-None-Match on a PUT.</summary>
    private enum Conditions
    {
        Unknown,
        Applied,

        /// <summary>The store rejects or ignores the header.</summary>
        Unsupported,
    }

    /// <summary>Whether the store is known to apply If-None-Match.</summary>
    public bool HasConditionalWrites => _conditions == Conditions.Applied;

    /// <summary>Writes an object, unless that would replace the different content of another owner.</summary>
    public async Task PutAsync(
        string key, ArraySegment<byte> content, ObjectOwner owner, CancellationToken cancellation)
    {
        if (!HasConditionalWrites && !_claims.ContainsKey(key) && owner.RivalsFor(key) is [_, ..] rivals)
        {
            var claim = new NameClaim(this, key, owner);
            await claim.AcquireAsync(rivals, cancellation);
            _claims[key] = claim;
        }
        try
        {
            await WriteAsync(key, content, owner, cancellation);
        }
        catch (ConnectException error) when (error is not RetriableException)
        {
            await ReleaseAsync(key, cancellation);
            throw;
        }
        await ReleaseAsync(key, cancellation);
    }

    public async Task PutEmptyAsync(string key, ObjectOwner? owner, CancellationToken cancellation)
    {
        var request = PutRequest(key, new MemoryStream(), owner);
        await CallAsync("write", key, token => _client.PutObjectAsync(request, token), cancellation);
    }

    public async Task<bool> HasOwnerAsync(string key, CancellationToken cancellation) =>
        (await FindAsync(key, cancellation)).Existing?.Metadata[ObjectOwner.Header] is not null;

    public async Task<bool> ExistsAsync(string key, CancellationToken cancellation) =>
        (await FindAsync(key, cancellation)).Existing is not null;

    /// <summary>Returns false if the store denies the request.</summary>
    public Task<bool> TryDeleteAsync(string key, CancellationToken cancellation) =>
        CallAsync("delete", key, async token =>
        {
            try
            {
                await _client.DeleteObjectAsync(_name, key, token);
                return true;
            }
            catch (AmazonServiceException error) when (!S3Errors.IsTransient(error))
            {
                return false;
            }
        }, cancellation);

    public string UrlOf(string key) => $"s3://{_name}/{key}";

    /// <summary>Lists the objects that have content.</summary>
    public IAsyncEnumerable<(string Key, string ETag)> ListAsync(string prefix, CancellationToken cancellation) =>
        from item in S3Objects.ListAsync(_name, prefix,
            page => CallAsync("list", prefix, token => _client.ListObjectsV2Async(page, token), cancellation))
        where item.Size > 0
        select (item.Key, item.ETag.Trim('"'));

    /// <summary>Copies an object to a file that is deleted when it is closed. Returns null if the object does not exist.</summary>
    public Task<(Stream File, string ETag)?> DownloadAsync(string key, CancellationToken cancellation) =>
        CallAsync("read", key, token => _client.DownloadAsync(_name, key, token), cancellation);

    public void Dispose()
    {
        _client.Dispose();
        _role?.Dispose();
    }

    private async Task WriteAsync(
        string key, ArraySegment<byte> content, ObjectOwner owner, CancellationToken cancellation)
    {
        using var stream = new MemoryStream(content.Array!, content.Offset, content.Count, writable: false);
        var isTaken = false;
        if (await MayRelyOnConditionAsync(key, cancellation))
        {
            if (await TryCreateAsync(key, stream, owner, cancellation))
            {
                // Only a second PUT of the same object shows whether the store has looked at the condition.
                if (_conditions == Conditions.Unknown && await TryCreateAsync(key, stream, owner, cancellation))
                    _conditions = Conditions.Unsupported;
                return;
            }
            isTaken = _conditions == Conditions.Applied;
        }
        var request = PutRequest(key, stream, owner);
        var (existing, isDenied) = await FindAsync(key, cancellation);
        if (isDenied && !owner.ReplacesUnowned)
            throw await ExplainDeniedReadAsync(key, isTaken, cancellation);
        // The object was just deleted, or the store's reads lag. Only another conditional PUT is safe in both cases.
        if (isTaken && existing is null && !isDenied)
            throw new RetriableException($"The store reports s3://{_name}/{key} both as existing and as missing.");
        if (existing is not null)
        {
            var digest = Convert.ToHexString(Convert.FromBase64String(request.MD5Digest));
            if (digest.Equals(existing.ETag?.Trim('"'), StringComparison.OrdinalIgnoreCase))
                return;
            if (!owner.MayReplace(existing.Metadata[ObjectOwner.Header]))
                throw owner.Conflict(UrlOf(key), existing.Metadata[ObjectOwner.Header]);
        }
        await CallAsync("write", key, token => _client.PutObjectAsync(request, token), cancellation);
    }

    private Task ReleaseAsync(string key, CancellationToken cancellation) =>
        _claims.TryRemove(key, out var claim) ? claim.ReleaseAsync(cancellation) : Task.CompletedTask;

    private PutObjectRequest PutRequest(string key, Stream content, ObjectOwner? owner)
    {
        var request = S3Objects.PutRequest(_name, key, content);
        if (owner is not null)
            request.Metadata[ObjectOwner.Header] = owner.Id;
        if (_config.Get(S3Keys.Encryption) is { } encryption)
            request.ServerSideEncryptionMethod = encryption;
        if (_config.Get(S3Keys.KmsKey) is { } kmsKey)
            request.ServerSideEncryptionKeyManagementServiceKeyId = kmsKey;
        if (_config.Get(S3Keys.Acl) is { } acl)
            request.CannedACL = acl;
        return request;
    }

    private async Task<bool> MayRelyOnConditionAsync(string key, CancellationToken cancellation) =>
        _conditions == Conditions.Unknown ? !await ExistsAsync(key, cancellation) : _conditions == Conditions.Applied;

    private Task<bool> TryCreateAsync(string key, Stream content, ObjectOwner owner, CancellationToken cancellation) =>
        CallAsync("write", key, async token =>
        {
            var request = PutRequest(key, content, owner);
            request.IfNoneMatch = "*";
            try
            {
                await _client.PutObjectAsync(request, token);
                return true;
            }
            catch (AmazonServiceException error)
                when (error.StatusCode is HttpStatusCode.PreconditionFailed or HttpStatusCode.NotImplemented)
            {
                var isApplied = error.StatusCode == HttpStatusCode.PreconditionFailed;
                _conditions = isApplied ? Conditions.Applied : Conditions.Unsupported;
                return false;
            }
        }, cancellation);

    private Task<(GetObjectMetadataResponse? Existing, bool IsDenied)> FindAsync(
        string key, CancellationToken cancellation) =>
        CallAsync<(GetObjectMetadataResponse?, bool)>("read", key, async token =>
        {
            try
            {
                return (await _client.GetObjectMetadataAsync(_name, key, token), false);
            }
            catch (AmazonServiceException error)
                when (error.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
            {
                return (null, error.StatusCode == HttpStatusCode.Forbidden);
            }
        }, cancellation);

    // The response to a HEAD has no error code, so only a GET tells wrong credentials from a missing permission.
    private Task<ConnectException> ExplainDeniedReadAsync(string key, bool isTaken, CancellationToken cancellation) =>
        CallAsync("read", key, async token =>
        {
            try
            {
                using var response = await _client.GetObjectAsync(_name, key, token);
            }
            catch (AmazonServiceException error) when (error.ErrorCode == "AccessDenied")
            {
                // Without s3:ListBucket, a store also denies the request for an object that does not exist.
            }
            return new ConnectException(isTaken
                ? $"s3://{_name}/{key} exists, and the sink may not check whether it is its own. "
                    + "Grant s3:GetObject, and restart the task."
                : $"The store has no conditional writes, and the sink may not check whether s3://{_name}/{key} exists. "
                    + "Grant s3:GetObject and s3:ListBucket, and restart the task.");
        }, cancellation);

    private async Task<T> CallAsync<T>(string action, string key, Func<CancellationToken, Task<T>> call, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            if (_role is not null)
                await _role.RenewAsync(either.Token);
            return await call(either.Token);
        }
        catch (AmazonServiceException error) when (!S3Errors.IsTransient(error))
        {
            throw new ConnectException($"Failed to {action} s3://{_name}/{key}: {error.ErrorCode}: {error.Message} "
                + $"Check {S3Keys.Bucket.Name}, {S3Keys.Region.Name}, the credentials and their permissions.");
        }
        catch (Exception error) when (!cancellation.IsCancellationRequested && S3Errors.IsTransient(error))
        {
            throw new RetriableException($"Failed to {action} s3://{_name}/{key}: {error.Message}", error);
        }
    }
}
