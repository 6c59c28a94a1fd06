using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;

namespace Platform.S3;

/// <summary>Creates clients for Amazon S3 and compatible stores. By default they never retry or time out.</summary>
internal static class S3Client
{
    /// <summary>Without an access key, this searches the credential chain, which may block.</summary>
    /// <exception cref="AmazonClientException">No credentials or no region were found.</exception>
    public static AmazonS3Client Create(Uri? endpoint, string? region, bool isPathStyle,
        string? accessKeyId = null, string? secretKey = null, string? sessionToken = null) =>
        Create(endpoint, region, isPathStyle, Credentials(accessKeyId, secretKey, sessionToken));

    public static AmazonS3Client Create(Uri? endpoint, string? region, bool isPathStyle, AWSCredentials credentials,
        int staleConnectionRetries = 0)
    {
        var config = new AmazonS3Config
        {
            ForcePathStyle = isPathStyle,
            MaxErrorRetry = 0,
            MaxStaleConnectionRetries = staleConnectionRetries,
            Timeout = Timeout.InfiniteTimeSpan,
            // Many compatible stores reject the CRC headers and trailers that the SDK adds by default.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        Locate(config, endpoint, region);
        return new CompatibleClient(credentials, config);
    }

    public static void Locate(ClientConfig config, Uri? endpoint, string? region)
    {
        if (endpoint is not null)
        {
            config.ServiceURL = endpoint.ToString();
            config.AuthenticationRegion = region ?? RegionEndpoint.USEast1.SystemName;
        }
        else if (region is not null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }
    }

    public static AWSCredentials Credentials(string? accessKeyId, string? secretKey, string? sessionToken = null) =>
        (accessKeyId, sessionToken) switch
        {
            (null, _) => AwsCredentialChain.Find(),
            (_, null) => new BasicAWSCredentials(accessKeyId, secretKey),
            _ => new SessionAWSCredentials(accessKeyId, secretKey, sessionToken),
        };

    private sealed class CompatibleClient(AWSCredentials credentials, AmazonS3Config config)
        : AmazonS3Client(credentials, config)
    {
        protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline)
        {
            base.CustomizeRuntimePipeline(pipeline);
            pipeline.AddHandlerAfter<Marshaller>(new OperationIdRemover());
        }
    }

    /// <summary>The SDK adds x-id to some URLs. S3 does not need it, and a compatible store may not know it.</summary>
    private sealed class OperationIdRemover : PipelineHandler
    {
        public override Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            executionContext.RequestContext.Request.SubResources.Remove("x-id");
            return base.InvokeAsync<T>(executionContext);
        }
    }
}
