using System.Text;
using System.Text.RegularExpressions;
using Platform.Connectors.Databases;
using Platform.Connectors.Http;

namespace Platform.Connectors.S3;

/// <summary>The configs that the S3 sinks and the source share, under Confluent's and Aiven's names.</summary>
internal static class S3Keys
{
    public const string FormatPackage = "io.confluent.connect.s3.format.";
    public const string Json = FormatPackage + "json.JsonFormat";
    public const string Avro = FormatPackage + "avro.AvroFormat";
    public const string Parquet = FormatPackage + "parquet.ParquetFormat";
    public const string Bytes = FormatPackage + "bytearray.ByteArrayFormat";

    public static readonly ConfigKey<string> Bucket =
        ConfigKey.String("s3.bucket.name", "The bucket. It must exist.").WithAliases("aws.s3.bucket.name");

    public static readonly ConfigKey<string> Region =
        ConfigKey.String("s3.region", "The AWS region of the bucket.", "us-west-2").WithAliases("aws.s3.region");

    public static readonly ConfigKey<Uri?> Endpoint = ConfigKey.OptionalString("store.url", "The URL of an S3-compatible service. The default is Amazon S3.")
        .Select(text => text is null ? null : HttpTarget.ParseUrl(text)).WithAliases("aws.s3.endpoint");

    public static readonly ConfigKey<bool> PathStyle =
        ConfigKey.Boolean("s3.path.style.access.enabled", "Whether the bucket is part of the URL's path instead of its host.", true);

    public static readonly ConfigKey<string?> AccessKeyId =
        ConfigKey.OptionalString("aws.access.key.id", "The access key. Without it, the connector uses the worker's default AWS credentials.");

    public static readonly ConfigKey<string?> SecretKey = ConfigKey.Password("aws.secret.access.key", "The secret of the access key.");

    public static readonly ConfigKey<string?> Encryption =
        ConfigKey.OptionalString("s3.ssea.name", "The server-side encryption of new objects: AES256 or aws:kms.")
        .Select(name => name is null or "AES256" or "aws:kms" ? name : throw new FormatException("Use AES256 or aws:kms"))
        .WithAliases("aws.s3.sse.algorithm");

    public static readonly ConfigKey<string?> KmsKey = ConfigKey.OptionalString("s3.sse.kms.key.id", "The KMS key for s3.ssea.name=aws:kms.");

    public static readonly ConfigKey<string?> Acl =
        ConfigKey.OptionalString("s3.acl.canned", "The canned ACL of new objects, such as bucket-owner-full-control.");

    public static readonly ConfigKey CustomerKey =
        UnsupportedConfig.Declare("s3.sse.customer.key", "Use s3.ssea.name.") with { Type = ConfigType.Password };

    public static readonly ConfigKey<string?> Provider = ConfigKey
        .OptionalString("s3.credentials.provider.class", $"AWS's default chain, or {AssumedRole.ProviderClass}.")
        .Select(CheckProvider).WithAliases("aws.credentials.provider");

    public static readonly ConfigKey Proxy = UnsupportedConfig.Declare("s3.proxy.url", "Set HTTPS_PROXY in the worker's environment.");

    public static readonly ConfigKey<string> TopicsDirectory = ConfigKey.String("topics.dir", "The directory above the directories of the topics.", "topics");

    public static readonly ConfigKey<string> FileDelimiter = ConfigKey.String("file.delim", "The text between topic, partition and offset in a name.", "+")
        .Select(text => text.Length > 0 ? text : throw new FormatException("String may not be empty"));

    public static readonly ConfigKey<string> BytesExtension = ConfigKey.String("format.bytearray.extension", "The extension of ByteArrayFormat.", ".bin");

    public static readonly ConfigKey<byte[]> BytesSeparator = ConfigKey
        .String("format.bytearray.separator", @"The text after each record of ByteArrayFormat. It can contain escapes such as \n and \u0000.", @"\n")
        .Select(text => Encoding.UTF8.GetBytes(Regex.Unescape(text)));

    /// <summary>The configs that locate the bucket and authenticate.</summary>
    public static ConfigKey[] Access =>
    [
        Bucket, Region, Endpoint, PathStyle, AccessKeyId, SecretKey, CustomerKey, Provider, Proxy,
        .. ConfigKey.DeclaredIn(typeof(AssumedRole)),
    ];

    /// <summary>The configs that protect new objects.</summary>
    public static ConfigKey[] Uploads => [Encryption, KmsKey, Acl];

    /// <summary>The start of all keys below <c>topics.dir</c>.</summary>
    public static string RootOf(Config config) => config.Get(TopicsDirectory).Trim('/') is { Length: > 0 } top ? $"{top}/" : "";

    /// <summary>Describes the configs that are set although their condition is not met.</summary>
    public static IEnumerable<string> WarnUnless(
        Config config, bool isMet, string condition, params ConfigKey[] keys) =>
        keys.Where(key => !isMet && config.IsSet(key)).Select(key => $"{key.Name} has no effect without {condition}.");

    /// <exception cref="ConfigException">The configs contradict each other.</exception>
    public static void Check(Config config)
    {
        if (config.IsSet(AccessKeyId) != config.IsSet(SecretKey))
            throw new ConfigException(SecretKey.Name, $"Set both {AccessKeyId.Name} and {SecretKey.Name}, or neither.");
        if (config.IsSet(KmsKey) && config.Get(Encryption) != "aws:kms")
            throw new ConfigException(KmsKey.Name, $"{KmsKey.Name} requires {Encryption.Name}=aws:kms.");
        AssumedRole.ArnOf(config);
    }

    private static string? CheckProvider(string? name)
    {
        string[] known =
        [
            AssumedRole.ProviderClass, "com.amazonaws.auth.DefaultAWSCredentialsProviderChain",
            "software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider",
        ];
        return name is null || known.Contains(name, StringComparer.OrdinalIgnoreCase)
            ? name
            : throw new FormatException($"Use one of {string.Join(", ", known)}");
    }
}
