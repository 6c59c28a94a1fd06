using System.Text;
using Platform.Cluster.Configuration;

namespace Platform.Broker.Tests.Security.Authentication;

/// <summary>JAAS files as they are written for Kafka.</summary>
public sealed class ListenerJaasTests : IDisposable
{
    private const string Plain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    private const string Contexts = $$"""
        Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="zk" password="}"; };
        KafkaServer {
            org.apache.kafka.common.security.scram.ScramLoginModule required username="node" password="a";
            {{Plain}} user_alice="secret"; // for all listeners
        };
        """;

    private const string ListenerContext = $$"""client.KafkaServer { {{Plain}} user_bob="secret"; };""";

    private readonly string _file = Path.GetTempFileName().WithSlashes();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("", "", "alice")]
    [InlineData(ListenerContext, "", "bob")]
    [InlineData(ListenerContext, $"listener.name.client.plain.sasl.jaas.config={Plain} user_carol=secret;", "carol")]
    public async Task Only_the_users_of_the_most_specific_entry_authenticate(string context, string config, string expected)
    {
        File.WriteAllText(_file, $"{Contexts}\n{context}".ReplaceLineEndings("\r\n"), new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));
        await using var listener = Listen(config);

        foreach (var user in (string[])["alice", "bob", "carol"])
        {
            using var client = new WireClient(await WireClient.ConnectAsync(listener.Port));
            await client.AskAsync(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1);
            var response = await client.AskAsync(new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes($"\0{user}\0secret") }, 2);
            Assert.Equal(user == expected, response.ErrorCode == ErrorCode.None);
        }
    }

    [Theory]
    [InlineData("KafkaClient { };", "has no login module for it")]
    [InlineData("KafkaServer { com.example.LdapLoginModule required; };", "com.example.LdapLoginModule is not supported")]
    [InlineData($"KafkaServer {{ {Plain} user_admin=\"${{admin.password}}\"; }};", "refers to a Java system property")]
    public void A_file_that_cannot_be_used_is_named_with_the_reason(string content, string reason)
    {
        File.WriteAllText(_file, content);

        var message = Assert.Throws<FormatException>(() => Listen("")).Message;

        Assert.Contains(_file, message);
        Assert.Contains(reason, message);
    }

    [Fact]
    public async Task Nodes_authenticate_to_each_other_with_the_file()
    {
        File.WriteAllText(_file, $"KafkaServer {{\n  {Plain}\n  username=node password=secret // itself\n  user_node=secret;\n}};");

        await using var cluster = await TestCluster.StartAsync(["controller", "broker"], new()
        {
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
            ["sasl.enabled.mechanisms"] = "PLAIN",
            ["sasl.mechanism.controller.protocol"] = "PLAIN",
            [BrokerConfigs.SaslJaasFile.Name] = _file,
        });
        await using var admin = cluster.Admin();

        await admin.CreateTopicsAsync([new NewTopic("orders", 1, 1)]).ThrowIfAnyFailed();
    }

    private ProtectedListener Listen(string config) =>
        new($"sasl.enabled.mechanisms=PLAIN\n{BrokerConfigs.SaslJaasFile.Name}={_file}\n{config}", usesTls: false, usesSasl: true);
}
