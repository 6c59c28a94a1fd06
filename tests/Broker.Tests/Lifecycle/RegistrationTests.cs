using Platform.Broker.Lifecycle;
using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Cluster.Configuration;

namespace Platform.Broker.Tests.Lifecycle;

/// <summary>A broker that registers, and what it says when the controller will not have it.</summary>
public sealed class RegistrationTests
{
    private readonly LogLines _log = new();

    [Theory]
    [InlineData(ErrorCode.InconsistentClusterId, "format empty log.dirs with its cluster id")]
    [InlineData(ErrorCode.InvalidRegistration, "another broker has registered one of its log directories")]
    [InlineData(ErrorCode.UnsupportedVersion, "Run the same release as the other nodes")]
    public async Task A_refusal_ends_the_start_and_says_what_to_do(ErrorCode error, string advice)
    {
        var broker = Broker(error);

        var refused = await Assert.ThrowsAsync<BrokerStartException>(() => broker.StartAsync(default));

        Assert.StartsWith($"the controller rejected broker 2 ({error.KafkaName()}): ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(advice, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_id_that_is_taken_is_waited_for_and_the_log_says_how_to_give_another()
    {
        var broker = Broker(ErrorCode.DuplicateBrokerRegistration, ErrorCode.DuplicateBrokerRegistration, ErrorCode.None);

        await broker.StartAsync(default);
        await broker.StopBeatingAsync();

        Assert.True(broker.IsUnfenced);
        Assert.Single(_log.Lines, line => line.Contains("give each its own node.id and log.dirs", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_broker_whose_id_was_taken_over_is_told_so()
    {
        var broker = Broker(ErrorCode.None);
        await broker.StartAsync(default);

        await broker.StopAsync();

        Assert.Contains(_log.Lines, line => line.Contains("another process has registered with the same node.id", StringComparison.Ordinal));
    }

    private BrokerLifecycleManager Broker(params ErrorCode[] answers) => new(
        new BrokerIdentity(2, "here", Uuid.Random(), null, [], []), new Controller(answers), new MetadataCache("here", 2),
        TimeSpan.FromHours(1), TimeProvider.System, _log);

    // Takes a broker in once, and knows another one of its id when that wants to go.
    private sealed class Controller(ErrorCode[] answers) : IControllerChannel
    {
        private readonly Queue<ErrorCode> _answers = new(answers);

        public ValueTask<TResponse> SendAsync<TResponse>(
            IRequest<TResponse> request, RequestContext? client = null, CancellationToken cancellation = default)
            where TResponse : class, IResponse, new() => new((TResponse)(request switch
            {
                BrokerRegistrationRequest => new BrokerRegistrationResponse { ErrorCode = _answers.Dequeue(), BrokerEpoch = 7 },
                BrokerHeartbeatRequest { WantShutDown: true } => new BrokerHeartbeatResponse { ErrorCode = ErrorCode.StaleBrokerEpoch },
                _ => (IResponse)new BrokerHeartbeatResponse { IsFenced = false },
            }));
    }
}
