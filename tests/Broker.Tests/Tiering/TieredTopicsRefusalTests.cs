using Platform.Broker.Tiering;
using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;
using ConfigResourceType = Platform.Cluster.Metadata.ConfigResourceType;

namespace Platform.Broker.Tests.Tiering;

/// <summary>A broker without remote.log.storage.system.enable that runs while others make tiered topics.</summary>
public sealed class TieredTopicsRefusalTests : IDisposable
{
    private const string Properties = """
        process.roles=broker
        node.id=2
        controller.quorum.voters=1@localhost:9093
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://localhost:9092
        """;

    private readonly LogLines _log = new();
    private readonly TieredTopicsRefusal _refusal;
    private MetadataImage _image = MetadataImage.Empty;

    public TieredTopicsRefusalTests()
    {
        _refusal = new TieredTopicsRefusal(BrokerConfig.Parse(Properties), _log, error => Assert.Fail(error.Message));
        Publish(new TopicRecord { Name = "old", TopicId = new Uuid(1, 1) });
    }

    public void Dispose() => _log.Dispose();

    [Fact]
    public void Each_topic_that_becomes_tiered_is_told_once_with_the_setting_that_is_missing()
    {
        Publish(new TopicRecord { Name = "new", TopicId = new Uuid(1, 2) }, Setting("new", "remote.storage.enable", "true"));
        Publish(Setting("new", "retention.ms", "1000"), Setting("old", "retention.ms", "1000"));
        Publish(Setting("old", "remote.storage.enable", "true"));

        Assert.Collection(_log.Lines,
            line => Assert.StartsWith("Topic new has remote.storage.enable=true, but remote.log.storage.system.enable is false", line),
            line => Assert.StartsWith("Topic old ", line));
    }

    private static ConfigRecord Setting(string topic, string name, string value) =>
        new() { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = topic, Name = name, Value = value };

    private void Publish(params IMetadataRecord[] records)
    {
        var delta = new MetadataDelta(_image);
        delta.Replay(records);
        _image = delta.Apply(_image.Offset + records.Length, epoch: 1);
        _refusal.Publish(delta, _image);
    }
}
