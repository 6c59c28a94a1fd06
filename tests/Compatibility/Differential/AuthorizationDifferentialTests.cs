namespace Platform.Compatibility.Differential;

/// <summary>Users with few ACLs make every Admin API call, produce, consume and run transactions, against Apache Kafka and
/// against Platform. The program is in <c>clients/java/authorization</c>.</summary>
public sealed class AuthorizationDifferentialTests
{
    private const string MainClass = "AuthorizationMatrix";
    private const string Calls = "authorization";

    [Fact, Requires(Need.ApacheKafka), Trait("Suite", "Long")]
    public async Task The_recorded_outcomes_are_those_of_Apache_Kafka()
    {
        using var program = await JavaProgram.CompileAsync(Calls);
        var users = await program.RunAsync(MainClass, "users");

        RecordedOutcomes.AssertCurrent(Calls, await RunAsync(Implementation.ApacheKafka, program, users));
    }

    [Fact, Requires(Need.ApacheKafka), Trait("Suite", "Slow")]
    public async Task Every_call_of_every_user_has_the_same_outcome_as_in_Apache_Kafka()
    {
        using var program = await JavaProgram.CompileAsync(Calls);
        var users = await program.RunAsync(MainClass, "users");

        var platform = await RunAsync(Implementation.Platform, program, users);

        var kafka = RecordedOutcomes.Read(Calls);
        var differences = kafka.Keys.Union(platform.Keys)
            .Where(call => kafka.GetValueOrDefault(call) != platform.GetValueOrDefault(call))
            .Select(call => $"{call}: Apache Kafka {kafka.GetValueOrDefault(call)}, Platform {platform.GetValueOrDefault(call)}")
            .ToList();
        Assert.True(differences.Count == 0, $"{differences.Count} outcomes differ:\n{string.Join('\n', differences)}");
        // Equal outcomes would prove nothing if the ACLs had no effect.
        Assert.Equal("TopicAuthorizationException", kafka["no_acls | produce ok-"]);
        Assert.Equal("ok", kafka["owner | transaction ok-"]);
    }

    // Returns the outcomes by "user | call".
    private static async Task<Dictionary<string, string>> RunAsync(Implementation implementation, JavaProgram program, string[] users)
    {
        await using var node = new KafkaProcess(implementation);
        var adminPort = Ports.Free();
        await node.StartAsync(Configs(node, adminPort, users));
        var lines = await program.RunAsync(MainClass, node.BootstrapServers, $"127.0.0.1:{adminPort}");
        return lines.Select(line => line.Split(" | ")).ToDictionary(parts => $"{parts[0]} | {parts[1]}", parts => parts[2]);
    }

    // Users authenticate on CLIENT, and on the controller listener ADMIN. The node itself uses the other two listeners.
    private static string[] Configs(KafkaProcess node, int adminPort, string[] users)
    {
        var passwords = string.Join(' ', users.Append("root").Select(user => $"user_{user}=\"secret\""));
        var jaas = $"org.apache.kafka.common.security.plain.PlainLoginModule required {passwords};";
        return
        [
            $"listeners=CLIENT://127.0.0.1:{node.Port},INTERNAL://127.0.0.1:{Ports.Free()},"
                + $"CONTROLLER://127.0.0.1:{node.ControllerPort},ADMIN://127.0.0.1:{adminPort}",
            "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,ADMIN:SASL_PLAINTEXT",
            "inter.broker.listener.name=INTERNAL",
            "controller.listener.names=CONTROLLER,ADMIN",
            "sasl.enabled.mechanisms=PLAIN",
            $"listener.name.client.plain.sasl.jaas.config={jaas}",
            $"listener.name.admin.plain.sasl.jaas.config={jaas}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS;User:root",
            "delegation.token.secret.key=of-this-test",
            "auto.create.topics.enable=false",
            "group.consumer.min.heartbeat.interval.ms=500",
            "group.consumer.heartbeat.interval.ms=500",
            "group.share.min.heartbeat.interval.ms=500",
            "group.share.heartbeat.interval.ms=500",
        ];
    }
}
