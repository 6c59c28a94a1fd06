namespace Platform.Broker.Tiering;

/// <summary>What remote storage says in the log.</summary>
internal static partial class RemoteStorageLog
{
    [LoggerMessage(LogLevel.Information, "Retrying {Asked} s3://{Bucket}/{Key}: {Reason}")]
    public static partial void S3Retry(this ILogger logger, string asked, string bucket, string? key, string reason);

    [LoggerMessage(LogLevel.Warning, "The incomplete upload of s3://{Bucket}/{Key} could not be aborted. "
        + "It is removed when the segment is deleted, or by a lifecycle rule of the bucket: {Reason}")]
    public static partial void S3UploadLeftOver(this ILogger logger, string bucket, string key, string reason);

    [LoggerMessage(LogLevel.Warning, "Incomplete uploads cannot be listed, so their parts may remain in the bucket. "
        + "Allow s3:ListBucketMultipartUploads, or add a lifecycle rule that aborts them. This is logged once: {Reason}")]
    public static partial void S3UploadsNotListed(this ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning,
        "The remote storage cache cannot use a file, and reads from remote storage instead: {What}. This is logged at most once a minute")]
    public static partial void CacheFailed(this ILogger logger, Exception? error, string what);
}
