using Confluent.Kafka.Admin;

namespace Platform.ConfluentClient;

/// <summary>Access rules and users by Confluent.Kafka, on a broker that checks them.</summary>
public sealed class AccessTests : IAsyncLifetime
{
    private readonly string _data = Directory.CreateTempSubdirectory("platform-access-").FullName;
    private readonly BrokerProcess _broker;
    private IAdminClient _admin = null!;

    public AccessTests() => _broker = new BrokerProcess($"log.dirs={_data}", "allow.everyone.if.no.acl.found=true",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");

    public async Task InitializeAsync()
    {
        await _broker.StartAsync();
        _admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = _broker.BootstrapServers }).Build();
    }

    public async Task DisposeAsync()
    {
        _admin.Dispose();
        await _broker.DisposeAsync();
        Directory.Delete(_data, recursive: true);
    }

    [Fact]
    public async Task Rules_are_made_found_by_filters_and_deleted()
    {
        var alice = Rule("orders", ResourcePatternType.Literal, "User:alice", AclOperation.Read, AclPermissionType.Allow);
        var bob = Rule("ord", ResourcePatternType.Prefixed, "User:bob", AclOperation.Write, AclPermissionType.Deny);
        await _admin.CreateAclsAsync([alice, bob]);

        Assert.Equal([alice], (await _admin.DescribeAclsAsync(alice.ToFilter())).AclBindings);
        Assert.Equal(2, (await _admin.DescribeAclsAsync(Matching("orders"))).AclBindings.Count);
        var deleted = await _admin.DeleteAclsAsync([bob.ToFilter(), Matching("other")]);
        Assert.Equal([[bob], []], deleted.Select(result => result.AclBindings));
        Assert.Equal([alice], (await _admin.DescribeAclsAsync(Matching("orders"))).AclBindings);
    }

    [Fact]
    public async Task Users_with_passwords_are_made_described_and_deleted()
    {
        var upsert = new UserScramCredentialUpsertion
        {
            User = "alice",
            ScramCredentialInfo = new() { Mechanism = ScramMechanism.ScramSha512, Iterations = 5_000 },
            Password = "secret"u8.ToArray(),
        };
        await _admin.AlterUserScramCredentialsAsync([upsert]);

        var found = (await _admin.DescribeUserScramCredentialsAsync(["alice"])).UserScramCredentialsDescriptions.Single();
        Assert.Equal([(ScramMechanism.ScramSha512, 5_000)], found.ScramCredentialInfos.Select(info => (info.Mechanism, info.Iterations)));
        await _admin.AlterUserScramCredentialsAsync([new UserScramCredentialDeletion { User = "alice", Mechanism = ScramMechanism.ScramSha512 }]);

        var gone = await Assert.ThrowsAsync<DescribeUserScramCredentialsException>(() => _admin.DescribeUserScramCredentialsAsync(["alice"]));
        Assert.Equal(ErrorCode.ResourceNotFound, gone.Results.UserScramCredentialsDescriptions.Single().Error.Code);
    }

    private static AclBinding Rule(string topic, ResourcePatternType kind, string user, AclOperation operation, AclPermissionType permission) => new()
    {
        Pattern = new() { Type = ResourceType.Topic, Name = topic, ResourcePatternType = kind },
        Entry = new() { Principal = user, Host = "*", Operation = operation, PermissionType = permission },
    };

    private static AclBindingFilter Matching(string topic) => new()
    {
        PatternFilter = new() { Type = ResourceType.Topic, Name = topic, ResourcePatternType = ResourcePatternType.Match },
        EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
    };
}
