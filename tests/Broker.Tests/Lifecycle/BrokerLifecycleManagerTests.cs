using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Lifecycle;
using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Quorum;

namespace Platform.Broker.Tests.Lifecycle;

public sealed class BrokerLifecycleManagerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task A_controller_that_is_busy_or_fails_is_asked_to_register_again()
    {
        var broker = Broker(new Controller(ErrorCode.UnknownServerError, ErrorCode.RequestTimedOut, ErrorCode.None));

        await broker.StartAsync(default).WaitAsync(Patience);

        Assert.Equal(Controller.Epoch, broker.BrokerEpoch);
        await broker.StopBeatingAsync();
    }

    [Fact]
    public async Task A_registration_that_is_refused_ends_the_start()
    {
        var broker = Broker(new Controller(ErrorCode.InconsistentClusterId));

        await Assert.ThrowsAsync<BrokerStartException>(() => broker.StartAsync(default).WaitAsync(Patience));
    }

    [Fact]
    public async Task A_controller_that_broke_with_the_disk_of_both_does_not_keep_the_broker_from_ending()
    {
        var controller = new Controller(ErrorCode.None);
        var broker = Broker(controller);
        await broker.StartAsync(default).WaitAsync(Patience);

        controller.Failure = new KafkaException(ErrorCode.UnknownServerError, "the disk is gone");

        await broker.StopAsync().WaitAsync(Patience);
    }

    [Fact]
    public async Task A_broker_that_stood_still_is_in_touch_again_once_it_has_had_time_to_get_the_metadata()
    {
        var (controller, time, session) = (new Controller(ErrorCode.None), new FakeClock(), TimeSpan.FromSeconds(6));
        var broker = Broker(controller, time);
        await broker.StartAsync(default).WaitAsync(Patience);
        Assert.True(broker.IsInTouch(session));

        time.Advance(TimeSpan.FromSeconds(9));
        Assert.False(broker.IsInTouch(session));
        Assert.True(SpinWait.SpinUntil(() => controller.Heartbeats >= 2, Patience));
        Assert.False(broker.IsInTouch(session));
        time.Advance(HeartbeatInterval);

        Assert.True(SpinWait.SpinUntil(() => broker.IsInTouch(session), Patience));
        await broker.StopBeatingAsync();
    }

    private static BrokerLifecycleManager Broker(Controller controller, TimeProvider? time = null) => new(
        new BrokerIdentity(1, "cluster", Uuid.Random(), null, [], []), controller, new MetadataCache("cluster", 1),
        HeartbeatInterval, time ?? TimeProvider.System, NullLogger.Instance);

    private sealed class Controller(params ErrorCode[] registrations) : IControllerChannel
    {
        public const long Epoch = 5;
        private readonly Queue<ErrorCode> _registrations = new(registrations);
        private int _heartbeats;

        public KafkaException? Failure { get; set; }

        public ValueTask<TResponse> SendAsync<TResponse>(
            IRequest<TResponse> request, RequestContext? client = null, CancellationToken cancellation = default)
            where TResponse : class, IResponse, new() => Failure is { } failure ? throw failure : new((TResponse)Answer(request));

        public int Heartbeats => Volatile.Read(ref _heartbeats);

        private IResponse Answer(IRequest request)
        {
            if (request is BrokerRegistrationRequest)
                return new BrokerRegistrationResponse { ErrorCode = _registrations.Dequeue(), BrokerEpoch = Epoch };
            Interlocked.Increment(ref _heartbeats);
            return new BrokerHeartbeatResponse { IsFenced = false };
        }
    }
}
