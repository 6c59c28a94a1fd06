namespace Platform.Cluster.Configuration;

/// <content>Object storage that speaks S3.</content>
public static partial class BrokerConfigs
{
    /// <summary>Bucket.</summary>
    public static readonly ConfigKey<string?> S3BucketName = Group.OptionalString("rsm.config.s3.bucket.name",
        "An existing bucket for remote segments. Required for the s3 backend.");

    /// <summary>Prefix of keys.</summary>
    public static readonly ConfigKey<string> S3KeyPrefix = Group.String("rsm.config.s3.key.prefix", "",
        "Prefix of all object keys, such as kafka/. Clusters that share a bucket need different prefixes.");

    /// <summary>Address of the service.</summary>
    public static readonly ConfigKey<string?> S3EndpointUrl = Group.OptionalString("rsm.config.s3.endpoint.url",
        "URL of an S3-compatible service other than Amazon's, as http://host:port or https://host:port.");

    /// <summary>Region.</summary>
    public static readonly ConfigKey<string?> S3Region = Group.OptionalString("rsm.config.s3.region",
        "Region of the bucket. Defaults to AWS_REGION, or to us-east-1 if an endpoint is set.");

    /// <summary>Bucket in the path.</summary>
    public static readonly ConfigKey<bool?> S3PathStyle = Group.OptionalBoolean("rsm.config.s3.path.style.access.enabled",
        "Put the bucket name in the URL's path instead of its host name. Defaults to true if an endpoint is set.");

    /// <summary>Key id.</summary>
    public static readonly ConfigKey<string?> S3AccessKeyId = Group.OptionalString("rsm.config.s3.access.key.id",
        "AWS access key id. Without it, the broker tries a web identity token, the shared credentials file, "
        + "the AWS environment variables, and the role of its container or instance, in that order.");

    /// <summary>Secret key.</summary>
    public static readonly ConfigKey<string?> S3SecretAccessKey = Group.OptionalPassword(
        "rsm.config.s3.secret.access.key", "The secret that belongs to rsm.config.s3.access.key.id.");

    /// <summary>Token of temporary credentials.</summary>
    public static readonly ConfigKey<string?> S3SessionToken = Group.OptionalPassword("rsm.config.s3.session.token",
        "The token of temporary credentials.");

    /// <summary>Size of a part.</summary>
    public static readonly ConfigKey<int> S3PartSizeBytes = Group.Int("rsm.config.s3.multipart.part.size.bytes",
        16 * Size.MiB, min: 5 * Size.MiB, max: Size.GiB,
        doc: "Segments larger than this are uploaded in parts of this size, several at a time. S3 allows 5 MiB or more.");

    /// <summary>Uploads at once.</summary>
    public static readonly ConfigKey<int> S3UploadParallelism = Group.Int("rsm.config.s3.upload.parallelism", 4, min: 1,
        max: 64, doc: "Number of concurrent uploads per broker. Each reads its part from the page cache.");

    /// <summary>Time for a request.</summary>
    public static readonly ConfigKey<int> S3RequestTimeoutMs = Group.Int("rsm.config.s3.request.timeout.ms",
        30 * (int)Time.Second, min: 1,
        doc: "Timeout for an S3 request, including the transfer of a whole part or chunk.");

    /// <summary>Retries.</summary>
    public static readonly ConfigKey<int> S3Retries = Group.Int("rsm.config.s3.retries", 4, min: 0, max: 100,
        doc: "Number of retries after a network or service error. Tiered storage later repeats operations that still fail.");

    /// <summary>First pause.</summary>
    public static readonly ConfigKey<int> S3RetryBackoffMs = Group.Int("rsm.config.s3.retry.backoff.ms", 100, min: 0,
        doc: "Initial backoff before an S3 request is retried. It doubles with each retry.");

    /// <summary>Longest pause.</summary>
    public static readonly ConfigKey<int> S3RetryBackoffMaxMs = Group.Int("rsm.config.s3.retry.backoff.max.ms",
        5 * (int)Time.Second, min: 0, doc: "Maximum backoff before an S3 request is retried.");

    /// <summary>Signing of bodies.</summary>
    public static readonly ConfigKey<bool> S3PayloadSigning = Group.Boolean("rsm.config.s3.payload.signing.enabled", true,
        "Sign the SHA-256 of uploads, so that the service rejects data that changed in transit. false saves CPU time and requires HTTPS.");

    /// <summary>Encryption.</summary>
    public static readonly ConfigKey<string?> S3ServerSideEncryption = Group.OptionalString(
        "rsm.config.s3.server.side.encryption", oneOf: ["AES256", "aws:kms"],
        doc: "Server-side encryption for uploaded objects. Defaults to the bucket's configuration.");

    /// <summary>Key of the encryption.</summary>
    public static readonly ConfigKey<string?> S3SseKmsKeyId = Group.OptionalString("rsm.config.s3.sse.kms.key.id",
        "KMS key for aws:kms. Defaults to the account's managed key.");

    /// <summary>Storage class.</summary>
    public static readonly ConfigKey<string?> S3StorageClass = Group.OptionalString("rsm.config.s3.storage.class",
        "Storage class, such as STANDARD_IA. Classes that require a restore before reading (GLACIER) cannot be used.");
}
