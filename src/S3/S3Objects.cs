using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;

namespace Platform.S3;

/// <summary>Lists, uploads and downloads whole objects.</summary>
internal static class S3Objects
{
    /// <summary>Lists the objects below a prefix, and calls <paramref name="send"/> for each page.</summary>
    public static async IAsyncEnumerable<S3Object> ListAsync(
        string bucket, string prefix, Func<ListObjectsV2Request, Task<ListObjectsV2Response>> send)
    {
        var request = new ListObjectsV2Request { BucketName = bucket, Prefix = prefix };
        do
        {
            var page = await send(request);
            foreach (var item in page.S3Objects ?? [])
                yield return item;
            request.ContinuationToken = page.IsTruncated == true ? page.NextContinuationToken : null;
        }
        while (request.ContinuationToken is not null);
    }

    /// <summary>Creates the request that uploads a stream from its start, and leaves it open.</summary>
    public static PutObjectRequest PutRequest(string bucket, string key, Stream content)
    {
        content.Position = 0;
        // S3 checks the upload against this digest, and buckets with object lock require it.
        var digest = Convert.ToBase64String(MD5.HashData(content));
        content.Position = 0;
        return new PutObjectRequest
        {
            BucketName = bucket,
            Key = key,
            InputStream = content,
            AutoCloseStream = false,
            MD5Digest = digest,
            UseChunkEncoding = false,
            DisableDefaultChecksumValidation = true,
        };
    }

    /// <summary>Copies an object to a temporary file. Returns null if the object does not exist.</summary>
    public static async Task<(Stream File, string ETag)?> DownloadAsync(
        this AmazonS3Client client, string bucket, string key, CancellationToken cancellation)
    {
        var file = CreateTemporaryFile();
        try
        {
            using var response = await client.GetObjectAsync(bucket, key, cancellation);
            await response.ResponseStream.CopyToAsync(file, cancellation);
            file.Position = 0;
            return (file, response.ETag?.Trim('"') ?? "");
        }
        catch (Exception error)
        {
            await file.DisposeAsync();
            if (error is AmazonS3Exception { ErrorCode: "NoSuchKey" })
                return null;
            throw;
        }
    }

    public static FileStream CreateTemporaryFile(int bufferSize = 4096)
    {
        var path = Path.GetTempFileName();
        var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete, bufferSize);
        // Unlinked at once, so that a killed process leaves no records behind.
        File.Delete(path);
        return file;
    }
}
