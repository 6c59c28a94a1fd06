using System.Net.Http.Headers;
using System.Text.Json;
using Platform.Hosting;
using static Platform.Connect.Tests.Support.WorkerApi;

namespace Platform.Connect.Tests;

/// <summary>Workers on a cluster with SCRAM and ACLs. The worker's user has exactly the ACLs that docs/guides/connect.md lists.</summary>
public sealed class SecurityTests(SecurityTests.SecuredKafka kafka) : IClassFixture<SecurityTests.SecuredKafka>
{
    private readonly string _name = kafka.NewName("orders");

    [Fact]
    public async Task Reading_needs_Describe_on_the_cluster_and_changing_needs_Alter()
    {
        await using var worker = await TestWorker.StartAsync(SecuredCluster(("authentication.method", "BASIC")));

        async Task<List<int>> StatusesAsAsync(string? login)
        {
            var header = login is null ? null : new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
            worker.Http.DefaultRequestHeaders.Authorization = header;
            var config = JsonSerializer.Serialize(Counter(_name).Values);
            return
            [
                (await worker.SendAsync("GET", "/health")).Status,
                (await worker.SendAsync("GET", "/connectors")).Status,
                (await worker.SendAsync("PUT", "/connector-plugins/CounterSource/config/validate", config)).Status,
                (await worker.SendAsync("PUT", $"/connectors/{_name}/config", config)).Status,
            ];
        }

        Assert.Equal([200, 401, 401, 401], await StatusesAsAsync(null));
        Assert.Equal([200, 401, 401, 401], await StatusesAsAsync("operator:wrong"));
        Assert.Equal([200, 403, 403, 403], await StatusesAsAsync("worker:worker-secret"));
        Assert.Equal([200, 200, 403, 403], await StatusesAsAsync("viewer:viewer-secret"));
        Assert.Equal([200, 200, 200, 201], await StatusesAsAsync("operator:operator-secret"));
    }

    [Theory]
    [InlineData("disabled")]
    [InlineData("enabled")]
    public async Task A_missing_ACL_is_reported_with_user_operation_and_resource(string exactlyOnce)
    {
        await kafka.Admin.CreateTopicsAsync([new NewTopic(_name, 1, 1)]).ThrowIfAnyFailed();
        await using var worker = await TestWorker.StartAsync(SecuredCluster(("exactly.once.source.support", exactlyOnce)));
        await worker.PutAsync(_name, Counter(_name));
        var trace = (string?)(await worker.TasksAsync(_name, "FAILED"))[0]!["trace"];
        Assert.StartsWith($"User:worker is not authorized. It needs Write on the topic '{_name}'", trace, StringComparison.Ordinal);

        await kafka.AllowAsync("worker", AclResourceType.Topic, _name, AclOperation.Write);
        await worker.CallAsync("POST", $"/connectors/{_name}/tasks/0/restart");

        await worker.OffsetsAsync(_name, """{"n":10}""");
    }

    [Fact]
    public async Task An_https_listener_serves_the_certificate_of_its_own_keystore()
    {
        var authority = CertificateAuthority.Open(Directory.CreateDirectory(kafka.PathOf(_name)).FullName, TimeProvider.System);
        var keystore = kafka.PathOf($"{_name}.pem");
        await File.WriteAllTextAsync(keystore, authority.Issue("connect", 1, "127.0.0.1"));
        await using var worker = await TestWorker.StartAsync(
            SecuredCluster(("listeners", "https://127.0.0.1:0"), ("listeners.https.ssl.keystore.location", keystore)));
        string? subject = null;
        using var handler = new HttpClientHandler();
        handler.ServerCertificateCustomValidationCallback = (_, certificate, _, _) => (subject = certificate!.Subject) is not null;
        using var http = new HttpClient(handler);

        Assert.Equal("[]", await http.GetStringAsync($"https://{worker.Id}/connectors"));
        Assert.Equal("CN=connect", subject);
    }

    [Theory]
    [InlineData("rest.extension.classes", "org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension", "would be open")]
    [InlineData("authentication.metod", "BASIC", "did you mean authentication.method?")]
    [InlineData("listeners", "https://127.0.0.1:0", "listeners.https.ssl.keystore.location")]
    public async Task A_worker_that_would_be_less_protected_than_its_configs_say_does_not_start(string name, string value, string message)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => TestWorker.StartAsync(SecuredCluster((name, value))));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_providers_and_client_overrides_stay_closed_unless_the_worker_opens_them()
    {
        await using var worker = await TestWorker.StartAsync(SecuredCluster(("connector.client.config.override.policy", "None")));

        async Task<string?> RejectionOfAsync(Config config) =>
            (string?)(await worker.SendAsync("PUT", $"/connectors/{_name}/config", JsonSerializer.Serialize(config.Values))).Body!["message"];

        var file = new Config(("connector.class", "FileStreamSource"), ("topic", _name), ("file", kafka.PathOf("secret.txt")));
        Assert.Contains("connector.allowed.paths", await RejectionOfAsync(file), StringComparison.Ordinal);
        Assert.Contains("config.providers", await RejectionOfAsync(Counter(_name, ("count", "${env:HOME}"))), StringComparison.Ordinal);
        Assert.Contains("'None' policy", await RejectionOfAsync(Counter(_name, ("producer.override.acks", "1"))), StringComparison.Ordinal);
    }

    private Config SecuredCluster(params (string Name, string Value)[] overrides)
    {
        var login = new Config(("security.protocol", "SASL_PLAINTEXT"), ("sasl.mechanism", "SCRAM-SHA-512"),
            ("sasl.jaas.config", "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"worker\" password=\"worker-secret\";"));
        return kafka.NewCluster(overrides).With(
            from prefix in (string[])["", "producer.", "consumer.", "admin."]
            from property in login.Values
            select KeyValuePair.Create(prefix + property.Key, property.Value));
    }

    public sealed class SecuredKafka : KafkaFixture
    {
        protected override IReadOnlyDictionary<string, string> Security { get; } = new Dictionary<string, string>
        {
            ["listener.security.protocol.map"] = "CLIENT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["sasl.enabled.mechanisms"] = "SCRAM-SHA-512",
            ["connection.failed.authentication.delay.ms"] = "1",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:ANONYMOUS",
        };

        public override async Task InitializeAsync()
        {
            await base.InitializeAsync();
            foreach (var user in (string[])["worker", "viewer", "operator"])
                await Admin.SetScramPasswordAsync(user, $"{user}-secret");
            await AllowAsync("worker", AclResourceType.Group, "cluster-", AclOperation.Read);
            await AllowAsync("worker", AclResourceType.Topic, "cluster-", AclOperation.Read, AclOperation.Write, AclOperation.Create,
                AclOperation.DescribeConfigs);
            await AllowAsync("worker", AclResourceType.TransactionalId, "cluster-", AclOperation.Write, AclOperation.Describe);
            await AllowAsync("viewer", AclResourceType.Cluster, AclBinding.ClusterName, AclOperation.Describe);
            await AllowAsync("operator", AclResourceType.Cluster, AclBinding.ClusterName, AclOperation.Alter);
        }

        public Task AllowAsync(string user, AclResourceType type, string name, params AclOperation[] operations)
        {
            var pattern = name.EndsWith('-') ? AclPatternType.Prefixed : AclPatternType.Literal;
            return Admin.CreateAclsAsync(
                [.. operations.Select(operation => new AclBinding(type, name, pattern, $"User:{user}", AclBinding.Wildcard, operation, AclPermission.Allow))]);
        }
    }
}
