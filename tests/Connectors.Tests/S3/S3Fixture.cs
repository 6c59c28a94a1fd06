using Platform.Testing.S3;

namespace Platform.Connectors.Tests.S3;

[CollectionDefinition(S3Fixture.Collection)]
public sealed class S3Collection : ICollectionFixture<S3Fixture>;

/// <summary>One S3 service for all tests.</summary>
public sealed class S3Fixture : IAsyncLifetime
{
    public const string Collection = "S3";

    private int _buckets;

    public S3Server Server { get; private set; } = null!;

    public async Task InitializeAsync() => Server = await S3Server.StartAsync();

    public async Task DisposeAsync() => await Server.DisposeAsync();

    public async Task<string> CreateBucketAsync()
    {
        var name = $"bucket-{++_buckets}";
        await Server.CreateBucketAsync(name);
        return name;
    }

    public Config ConfigFor(string bucket) => new(("s3.bucket.name", bucket), ("store.url", Server.Endpoint.ToString()), ("s3.region", "us-east-1"),
        ("aws.access.key.id", Server.AccessKeyId), ("aws.secret.access.key", Server.Secret));
}
