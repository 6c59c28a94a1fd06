using Platform.Api.Http;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Api.Kafka;

/// <summary>The connections to the Kafka cluster that all requests of a caller share.</summary>
internal sealed class ClusterGateway : IAsyncDisposable
{
    /// <summary>How long an operation is retried before the client gets an error.</summary>
    public const int OperationTimeoutMs = 15_000;

    /// <summary>After a proxy fails, its streams keep their partitions for this long.</summary>
    private const int ReaderSessionTimeoutMs = 15_000;

    private readonly KafkaCluster _cluster;
    private volatile string? _clusterId;

    public ClusterGateway(ApiOptions options)
    {
        Options = options.Client with
        {
            ClientId = "platform-api",
            DefaultApiTimeoutMs = OperationTimeoutMs,
            RequestTimeoutMs = OperationTimeoutMs,
        };
        Consumer = options.ClientConfigs.ApplyTo(ConsumerOptions.From(Options) with
        {
            ClientId = "platform-api-reader",
            SessionTimeoutMs = ReaderSessionTimeoutMs,
        });
        _cluster = new KafkaCluster(Options);
        Admin = new AdminClient(_cluster);
    }

    /// <summary>Settings that every client here shares.</summary>
    public ClientOptions Options { get; }

    /// <summary>The options from which the REST proxy's readers start.</summary>
    public ConsumerOptions Consumer { get; }

    /// <summary>Describes and changes the cluster.</summary>
    public AdminClient Admin { get; }

    /// <summary>The cluster's id; asked for once, because it never changes.</summary>
    public async ValueTask<string> ClusterIdAsync(CancellationToken cancellation) =>
        _clusterId ??= (await Admin.DescribeClusterAsync(cancellation)).ClusterId;

    /// <summary>Start or end of a partition.</summary>
    /// <exception cref="ProblemException">Its leader does not tell.</exception>
    public async Task<long> OffsetAsync(TopicPartition partition, OffsetSpec spec, CancellationToken cancellation)
    {
        var found = (await Admin.ListOffsetsAsync([partition], spec, cancellation))[partition];
        return found.Error == ErrorCode.None ? found.Offset
            : throw new ProblemException(KafkaProblems.CodeOf(found.Error), $"{partition}: {found.Error.Describe()}");
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }
}
