namespace Platform.Cluster.Tests.Controller;

/// <summary>An older broker would accept producers on a mirror topic.</summary>
public sealed class MirrorSupportTests
{
    private readonly TestController _controller = new();

    [Fact]
    public void No_mirror_topic_is_created_next_to_an_older_broker()
    {
        Register(1, supportsMirrors: true);
        Register(2, supportsMirrors: false);

        Assert.Contains("broker 2 runs Apache Kafka or an older release", CreateMirror().ErrorMessage);
    }

    [Fact]
    public void An_older_broker_joins_only_after_the_mirror_topics_have_stopped()
    {
        Register(1, supportsMirrors: true);
        Assert.Equal(ErrorCode.None, CreateMirror().ErrorCode);
        Assert.Equal(ErrorCode.UnsupportedVersion, Register(2, supportsMirrors: false));

        _controller.Replay([new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = "orders",
            Name = "platform.mirror.stopped",
            Value = "failover",
        }]);

        Assert.Equal(ErrorCode.None, Register(2, supportsMirrors: false));
    }

    private ErrorCode Register(int broker, bool supportsMirrors)
    {
        var registration = TestController.Registration(broker);
        if (supportsMirrors)
            registration.Features.Add(new() { Name = SupportedFeatures.Mirror, MaxSupportedVersion = 1 });
        var error = _controller.Run(context => RegisterBroker.Handle(context, registration)).ErrorCode;
        if (error == ErrorCode.None)
            _controller.Run(context => BrokerHeartbeat.Handle(context, _controller.Heartbeat(broker)));
        return error;
    }

    private CreateTopicsResponse.CreatableTopicResult CreateMirror()
    {
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = "orders",
            NumPartitions = 1,
            ReplicationFactor = 1,
            Configs = [new() { Name = "platform.mirror.link", Value = "move" }],
        };
        return _controller.Run(context => CreateTopics.Handle(context, new() { Topics = [topic] })).Topics[0];
    }
}
