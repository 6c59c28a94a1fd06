using Microsoft.Extensions.Configuration;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Client.Tests.Binding;

/// <summary>Options from property names and from <see cref="IConfiguration"/>. No test connects to the servers.</summary>
public sealed class KafkaPropertiesTests
{
    [Fact]
    public void Every_numeric_and_boolean_option_has_kafkas_property_name()
    {
        string[] withOtherNames = ["MaxResponseBytes", "MaxPipelinedRequests"];
        foreach (var read in new Func<KafkaProperties, ClientOptions>[] { one => one.ToProducerOptions(), one => one.ToConsumerOptions() })
        {
            var defaults = read(Properties());
            foreach (var option in defaults.GetType().GetProperties().Where(option => option.PropertyType.IsPrimitive && !withOtherNames.Contains(option.Name)))
            {
                var value = option.GetValue(defaults) is bool flag ? $"{!flag}" : "7";
                var options = read(Configuration("BootstrapServers=broker.invalid:9092", $"{option.Name}={value}"));
                Assert.Equal((option.Name, value), (option.Name, $"{option.GetValue(options)}"));
            }
        }
    }

    [Fact]
    public void Names_and_values_of_java_and_librdkafka_are_read()
    {
        var properties = Properties(
            "acks=1", "compression.codec=GZIP", "compression.gzip.level=3", "queue.buffering.max.ms= 20 ", "retries=2147483647", "client.id=both",
            "consumer.client.id=reader", "isolation.level=read_committed", "client.dns.lookup=use_all_dns_ips", "group.protocol=consumer",
            "partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor, roundrobin");

        var (producer, consumer) = (properties.ToProducerOptions(), properties.ToConsumerOptions());

        var expected = new ProducerOptions { BootstrapServers = "broker.invalid:9092", ClientId = "both", Acks = Acks.Leader, LingerMs = 20 };
        Assert.Equal(expected with { CompressionType = CompressionType.Gzip, CompressionLevel = 3 }, producer);
        Assert.Equal(("reader", IsolationLevel.ReadCommitted, GroupProtocol.Consumer), (consumer.ClientId, consumer.IsolationLevel, consumer.GroupProtocol));
        Assert.Equal(["cooperative-sticky", "roundrobin"], consumer.PartitionAssignmentStrategy.Select(assignor => assignor.Name));
    }

    [Theory]
    [InlineData("linger.sm=5", "linger.sm is not a supported property. Did you mean linger.ms?")]
    [InlineData("auto.register.schema=true", "auto.register.schema is not a supported property. Did you mean auto.register.schemas?")]
    [InlineData("interceptor.classes=a", "interceptor.classes is not a supported property. Remove it")]
    [InlineData("producer.group.id=a", "producer.group.id is not a supported producer property. Remove it")]
    [InlineData("key.serializer=a", "key.serializer is not supported. Pass the serializer to the producer")]
    [InlineData("linger.ms=1.5", "linger.ms must be an integer from 0 to 2147483647, not '1.5'")]
    [InlineData("acks=2", "acks must be all or -1 or 1 or 0 or leader or none, not '2'")]
    [InlineData("retries=3", "retries can only be 2147483647. Remove it, and limit retries with delivery.timeout.ms")]
    [InlineData("bootstrap.servers=", "bootstrap.servers is not set. Set it to the host and port of a broker, such as localhost:9092")]
    [InlineData("metadata.broker.list=b:1", "bootstrap.servers and metadata.broker.list are the same property but have different values. Remove one of them")]
    [InlineData("sasl.password=secret", "sasl.password has no effect with security.protocol=PLAINTEXT. Check its spelling and security.protocol, or remove it")]
    public void A_mistake_is_reported(string property, string message) =>
        Assert.Equal(message, Assert.Throws<FormatException>(() => Properties(property).ToProducerOptions()).Message);

    [Fact]
    public void A_section_may_use_every_spelling()
    {
        var options = Configuration(
            "BootstrapServers:0=a.invalid:1", "BootstrapServers:1=b.invalid:2", "GROUP_ID=shared", "Consumer:group.id=own", "Auto:Offset:Reset=Earliest",
            "IsolationLevel=ReadCommitted", "SecurityProtocol=SaslPlaintext", "SaslMechanism=ScramSha256", "SaslUsername=ada", "SaslPassword=secret")
            .ToConsumerOptions();

        Assert.Equal(("a.invalid:1,b.invalid:2", "own", AutoOffsetReset.Earliest), (options.BootstrapServers, options.GroupId, options.AutoOffsetReset));
        Assert.Equal(IsolationLevel.ReadCommitted, options.IsolationLevel);
        Assert.StartsWith("SASL_PLAINTEXT, ", $"{options.Security}");
        Assert.DoesNotContain("secret", options.ToString());
    }

    [Fact]
    public void Two_spellings_with_different_values_are_reported() =>
        Assert.Contains("both set group.id", Assert.Throws<FormatException>(() => Configuration("GroupId=a", "group.id=b")).Message);

    [Fact]
    public void A_file_may_use_config_providers()
    {
        var path = Path.GetTempFileName().WithSlashes();
        File.WriteAllText(path, $"\ufeffbootstrap.servers=a.invalid:1\r\nconfig.providers=file\r\nclient.id=${{file:{path}:bootstrap.servers}}\r\n");

        var options = KafkaProperties.Load(path).ToClientOptions();
        File.Delete(path);

        Assert.Equal("a.invalid:1", options.ClientId);
    }

    private static IEnumerable<KeyValuePair<string, string>> Parse(IEnumerable<string> lines) =>
        lines.Select(line => line.Split('=', 2)).Select(parts => KeyValuePair.Create(parts[0], parts[1]));

    [Fact]
    public void The_empty_value_of_a_parent_section_is_not_a_property()
    {
        var properties = Configuration("BootstrapServers=", "BootstrapServers:0=a:9092", "Consumer=", "Consumer:GroupId=billing");

        Assert.Equal("billing", properties.ToConsumerOptions().GroupId);
    }

    private static KafkaProperties Properties(params string[] lines) => new(Parse(lines.Prepend("bootstrap.servers=broker.invalid:9092")));

    private static KafkaProperties Configuration(params string[] lines) => KafkaProperties.From(new ConfigurationBuilder()
        .AddInMemoryCollection(Parse(lines).Select(line => KeyValuePair.Create($"Kafka:{line.Key}", (string?)line.Value))).Build().GetSection("Kafka"));
}
