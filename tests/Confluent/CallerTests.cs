using System.Text.RegularExpressions;
using Avro;
using Avro.Generic;
using Confluent.Kafka.Admin;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;

namespace Platform.ConfluentClient;

/// <summary>Confluent's registry client and serializers, where the registry asks who is there.</summary>
public sealed partial class CallerTests : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("platform-callers-");
    private readonly BrokerProcess _broker;
    private TestProcess? _api;
    private string _registry = "";

    public CallerTests() => _broker = new BrokerProcess($"log.dirs={Path.Combine(_folder.FullName, "data")}",
        "listeners=CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
        "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT", "inter.broker.listener.name=INTERNAL",
        "sasl.enabled.mechanisms=PLAIN", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:ANONYMOUS;User:api",
        "listener.name.client.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
        + "user_api=\"proxy\" user_alice=\"wonder\" user_bob=\"builder\";");

    public async Task InitializeAsync()
    {
        await _broker.StartAsync();
        await StartApiAsync();
        using var admin = new AdminClientBuilder(Login(new AdminClientConfig(), "api", "proxy")).Build();
        await admin.CreateTopicsAsync([new TopicSpecification { Name = "orders", NumPartitions = 1 }]);
        await admin.CreateAclsAsync([new AclBinding
        {
            Pattern = new() { Type = ResourceType.Topic, Name = "orders", ResourcePatternType = ResourcePatternType.Literal },
            Entry = new() { Principal = "User:alice", Host = "*", Operation = AclOperation.Write, PermissionType = AclPermissionType.Allow },
        }]);
    }

    public async Task DisposeAsync()
    {
        if (_api is not null)
            await _api.DisposeAsync();
        await _broker.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(AuthCredentialsSource.UserInfo)]
    [InlineData(AuthCredentialsSource.SaslInherit)]
    public async Task A_serializer_registers_its_schema_as_the_user_of_its_settings(AuthCredentialsSource source)
    {
        var schema = (RecordSchema)Avro.Schema.Parse("""{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""");
        var order = new GenericRecord(schema);
        order.Add("id", 1L);
        using var registry = Client(source, "alice", "wonder");
        using var producer = new ProducerBuilder<Null, GenericRecord>(Login(new ProducerConfig(), "alice", "wonder"))
            .SetValueSerializer(new AvroSerializer<GenericRecord>(registry)).Build();

        var written = await producer.ProduceAsync("orders", new Message<Null, GenericRecord> { Value = order });

        Assert.Equal(PersistenceStatus.Persisted, written.Status);
    }

    [Theory]
    [InlineData("bob", "builder", 40301)]
    [InlineData("alice", "guess", 40101)]
    public async Task Who_may_not_reads_why(string user, string password, int code)
    {
        using var registry = Client(AuthCredentialsSource.UserInfo, user, password);

        var error = await Assert.ThrowsAsync<SchemaRegistryException>(() =>
            registry.RegisterSchemaAsync("orders-value", new Confluent.SchemaRegistry.Schema("\"string\"", SchemaType.Avro)));

        Assert.Equal(code, error.ErrorCode);
    }

    private CachedSchemaRegistryClient Client(AuthCredentialsSource source, string user, string password)
    {
        var config = new SchemaRegistryConfig { Url = _registry, BasicAuthCredentialsSource = source };
        if (source == AuthCredentialsSource.UserInfo)
            config.BasicAuthUserInfo = $"{user}:{password}";
        else
        {
            config.Set("sasl.username", user);
            config.Set("sasl.password", password);
        }
        return new CachedSchemaRegistryClient(config);
    }

    private T Login<T>(T config, string user, string password) where T : ClientConfig
    {
        config.BootstrapServers = _broker.BootstrapServers;
        config.SecurityProtocol = SecurityProtocol.SaslPlaintext;
        (config.SaslMechanism, config.SaslUsername, config.SaslPassword) = (SaslMechanism.Plain, user, password);
        return config;
    }

    private async Task StartApiAsync()
    {
        var (client, settings) = (Path.Combine(_folder.FullName, "client.properties"), Path.Combine(_folder.FullName, "http.properties"));
        await File.WriteAllTextAsync(client, "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=api\nsasl.password=proxy\n");
        await File.WriteAllTextAsync(settings, $"""
            bootstrap.servers={_broker.BootstrapServers}
            command.config={client}
            authentication.method=BASIC
            registry.port=0
            rest.port=0
            """);
        _api = TestCommand.Platform("api", settings).Start();
        _registry = Ready().Match(await _api.UntilReadyAsync()).Groups[1].Value;
    }

    [GeneratedRegex("^ready: registry (.+?),")]
    private static partial Regex Ready();
}
