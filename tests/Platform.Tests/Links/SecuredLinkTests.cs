using System.Buffers.Text;
using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Security;
using Platform.Operations.Copying;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>Links over TLS and SASL, with no other permissions than those that the manual lists.</summary>
[Trait("Suite", "Slow")]
public sealed class SecuredLinkTests(CliCluster cli, ClusterPair clusters, SecuredBroker secured)
    : LinkTestBase(cli, clusters), IClassFixture<CliCluster>, IClassFixture<SecuredBroker>
{
    private const string Password = "a long password";

    private string RootLogin => secured.Login("root", "PLAIN", "a word");

    [Fact]
    public async Task A_secured_source_is_moved_with_read_access()
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        await root.CreateTopicsAsync([new NewTopic(Name, 1, 1)]).ThrowIfAnyFailed();
        await secured.PlatformAsync(RootLogin, "produce", Name, "--file", Cli.Write("a\nb\n"));
        await root.AlterGroupOffsetsAsync(Name, Offset(1)).ThrowIfAnyFailed();
        var login = await CreateUserAsync(root,
        [
            .. Allow(AclResourceType.Topic, Name, AclOperation.Read, AclOperation.DescribeConfigs),
            .. Allow(AclResourceType.Topic, "__consumer_offsets", AclOperation.Describe),
            .. Allow(AclResourceType.Group, "*", AclOperation.Describe),
            .. Allow(AclResourceType.Cluster, "kafka-cluster", AclOperation.Describe, AclOperation.DescribeConfigs),
        ]);
        var check = await CliCluster.SucceedAsync(
            $"links create {Name} --source {secured.BootstrapServers} --dry-run --source-config", login);
        Assert.Contains("would copy 1 topic", check);
        Assert.DoesNotContain("permission", check);
        Assert.DoesNotContain(Password, check);

        await using var link = new RunningLink(Name, secured.BootstrapServers, Target.Client,
            ["credential.check.enable=false", .. File.ReadLines(login).Select(line => $"source.cluster.{line}")]);
        await UntilDescribedAsync("ACTIVE");
        // The source does not describe this group to the link, which may not see its topic.
        await using var unrelated = await JoinOtherTopicAsync(root);
        var promotion = await RunAsync("promote");

        Assert.Equal((0, ""), (promotion.ExitCode, WarningsOf(promotion.Errors)));
        Assert.Equal("0:a 1:b", await Target.ValuesAsync(Name));
        Assert.Equal(1, await CommittedAsync(Name));
        Assert.NotEmpty(await Target.Admin.DescribeAclsAsync(new AclBindingFilter(ResourceName: Name)));
    }

    [Fact]
    public async Task A_user_of_a_mirror_topic_is_reported_until_the_target_has_a_password_for_it()
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        await root.CreateTopicsAsync([new NewTopic(Name, 1, 1)]).ThrowIfAnyFailed();
        await CreateUserAsync(root, [.. Allow(AclResourceType.Topic, Name, AclOperation.Read)]);
        var check = $"no password or API key in the target: {Name}.";
        await using var link = new RunningLink(Name, secured.BootstrapServers, Target.Client,
            [$"topics={Name}", .. File.ReadLines(RootLogin).Select(line => $"source.cluster.{line}")]);
        await UntilDescribedAsync(check);

        await Target.Admin.SetScramPasswordAsync(Name, Password);

        await Eventually.AssertAsync(async () => Assert.DoesNotContain(check, (await RunAsync("describe")).Output));
    }

    [Fact]
    public async Task A_link_that_sees_no_group_is_reported_by_the_check_and_cannot_be_promoted()
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        await root.CreateTopicsAsync([new NewTopic(Name, 1, 1)]).ThrowIfAnyFailed();
        await root.AlterGroupOffsetsAsync(Name, Offset(0)).ThrowIfAnyFailed();
        var login = await CreateUserAsync(
            root, [.. Allow(AclResourceType.Topic, Name, AclOperation.Read, AclOperation.DescribeConfigs)]);
        var check = await CliCluster.SucceedAsync(
            $"links create {Name} --source {secured.BootstrapServers} --dry-run --source-config", login);
        await using var link = new RunningLink(Name, secured.BootstrapServers, Target.Client,
            [.. File.ReadLines(login).Select(line => $"source.cluster.{line}")]);
        await UntilDescribedAsync("ACTIVE");

        await new LinkAdmin(Target.Admin).RequestAsync(
            (await new LinkAdmin(Target.Admin).ListAsync(default)).Single(one => one.Name == Name).Mirrors,
            MirrorTopic.PromoteRequest, default);

        await UntilDescribedAsync("The last sync has failed: The link may see only 0 of the source's groups");
        await UntilDescribedAsync("The ACLs are not copied. Allow Describe in the source");
        Assert.Contains("The link may see only 0 of the source's groups", check);
    }

    [Fact]
    public async Task A_link_that_sees_only_some_groups_is_promoted_only_with_inexact_offsets()
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        await root.CreateTopicsAsync([new NewTopic(Name, 1, 1)]).ThrowIfAnyFailed();
        foreach (var group in new[] { Name, Name + "hidden" })
            await root.AlterGroupOffsetsAsync(group, Offset(0)).ThrowIfAnyFailed();
        var login = await CreateUserAsync(root,
        [
            .. Allow(AclResourceType.Topic, Name, AclOperation.Read, AclOperation.DescribeConfigs),
            .. Allow(AclResourceType.Group, Name, AclOperation.Describe),
        ]);
        await using var link = new RunningLink(Name, secured.BootstrapServers, Target.Client,
            [.. File.ReadLines(login).Select(line => $"source.cluster.{line}")]);
        await UntilDescribedAsync("ACTIVE");

        var blocked = RunAsync("promote");

        await UntilDescribedAsync("To promote anyway");
        Assert.False(blocked.IsCompleted);
        var allowed = await RunAsync("promote", "--allow-inexact-offsets");
        Assert.Equal((0, 0), (allowed.ExitCode, (await blocked).ExitCode));
        Assert.Contains("Any other group has no offsets in the target", allowed.Errors);
    }

    [Fact]
    public async Task A_secured_target_needs_no_super_user()
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        var login = await CreateUserAsync(root,
        [
            .. Allow(AclResourceType.Topic, Name, AclOperation.All),
            .. Allow(AclResourceType.Topic, LinkReports.Topic, AclOperation.All),
            .. Allow(AclResourceType.Group, "*", AclOperation.Read),
            .. Allow(AclResourceType.Cluster, "kafka-cluster", AclOperation.Alter, AclOperation.AlterConfigs,
                AclOperation.Describe, AclOperation.DescribeConfigs),
        ]);
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b");
        await CommitAsync(Source, Name, 1);

        await using var link = new RunningLink(Name, Source.Servers, ClientOf(login), $"topics={Name}");
        await Eventually.TrueAsync(async () => (await root.ListGroupOffsetsAsync(Name)).ContainsKey(Partition));
        var promotion = await CliCluster.RunAsync(
            $"links promote {Name} -b {secured.BootstrapServers} --command-config", login);

        Assert.Equal((0, ""), (promotion.ExitCode, WarningsOf(promotion.Errors)));
        Assert.Equal(2, (await root.OffsetsAsync([Partition], OffsetSpec.Latest, default))[Partition]);
        await root.DeleteAclsAsync([new AclBindingFilter(AclResourceType.Topic, Name)]);
        await Eventually.AssertAsync(async () => Assert.Contains("Some mirror topics are left out", (await CliCluster
            .RunAsync($"links describe {Name} -b {secured.BootstrapServers} --command-config", login)).Output));
    }

    [Fact]
    public async Task A_partition_that_the_link_could_not_add_blocks_nothing_once_it_exists()
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        var alter = Allow(AclResourceType.Topic, Name, AclOperation.Alter).Single();
        var login = await CreateUserAsync(root,
        [
            .. Allow(AclResourceType.Topic, Name, AclOperation.All),
            alter with { Permission = AclPermission.Deny },
            .. Allow(AclResourceType.Topic, LinkReports.Topic, AclOperation.All),
            .. Allow(AclResourceType.Group, "*", AclOperation.Read),
            .. Allow(AclResourceType.Cluster, "kafka-cluster", AclOperation.All),
        ]);
        Task<CommandResult> CheckAsync() => CliCluster.RunAsync(
            $"links promote {Name} --dry-run -b {secured.BootstrapServers} --command-config", login);
        await Source.CreateTopicAsync(Name);
        await using var link = new RunningLink(Name, Source.Servers, ClientOf(login), $"topics={Name}");
        await Eventually.EqualAsync(0, async () => (await CheckAsync()).ExitCode);
        await Source.Admin.CreatePartitionsAsync([new NewPartitions(Name, 2)]).ThrowIfAnyFailed();
        await Eventually.AssertAsync(
            async () => Assert.Contains("Partitions cannot be added", (await CheckAsync()).Errors));

        await root.CreatePartitionsAsync([new NewPartitions(Name, 2)]).ThrowIfAnyFailed();

        await Eventually.EqualAsync(0, async () => (await CheckAsync()).ExitCode);
    }

    [Theory]
    [InlineData("source.basic.auth.user.info=own:secret", "own:secret")]
    [InlineData("source.schema.registry.url=http://own:secret@REGISTRY", "own:secret")]
    [InlineData("source.schema.registry.max.retries=0", "shared")]
    public async Task The_registry_gets_the_password_of_the_brokers_only_if_no_option_gives_it_its_own(
        string config, string expected)
    {
        await using var root = new AdminClient(ClientOf(RootLogin));
        var login = await CreateUserAsync(root, [.. Allow(AclResourceType.Topic, Name, AclOperation.Read)]);
        using var registry = new RecordingServer { Respond = _ => (200, "[]") };

        await CliCluster.SucceedAsync(
            $"links create {Name} --source {secured.BootstrapServers} --source-schema-registry {registry.Url} "
            + $"--set {config.Replace("REGISTRY", new Uri(registry.Url).Authority)} --dry-run --source-config", login);

        var sent = registry.Accepted.Select(request => request.Headers["Authorization"]!["Basic ".Length..])
            .Select(encoded => Encoding.UTF8.GetString(Convert.FromBase64String(encoded)));
        Assert.Equal([expected == "shared" ? $"{Name}:{Password}" : expected], sent.Distinct());
    }

    [Fact]
    public async Task With_iam_a_link_sends_a_signed_url_as_its_token_over_tls()
    {
        var authority = new TestAuthority();
        var certificate = TestAuthority.ForTls(authority.Issue("CN=broker", "127.0.0.1"));
        await using var msk = new OldBrokerProxy(Source.Servers) { Certificate = certificate };
        await Source.CreateTopicAsync(Name);
        await SendAsync("a");

        await using var link = new RunningLink(Name, msk.Servers, Target.Client, $"topics={Name}",
            "source.cluster.security.protocol=SASL_SSL", "source.cluster.sasl.mechanism=AWS_MSK_IAM",
            "source.cluster.sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;",
            $"source.cluster.ssl.ca.location={Cli.Write(authority.Certificate.ExportCertificatePem())}",
            "source.aws.region=eu-west-1", "source.aws.access.key.id=MADEUPKEYID",
            "source.aws.secret.access.key=made-up");

        await UntilEqualAsync();
        var url = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(msk.Tokens.First()));
        Assert.StartsWith("https://kafka.eu-west-1.amazonaws.com/?Action=kafka-cluster%3AConnect&", url);
        Assert.Contains("X-Amz-Credential=MADEUPKEYID%2F", url);
    }

    private static string WarningsOf(string errors) =>
        string.Join('\n', errors.Split('\n').Where(line => !line.StartsWith("waiting", StringComparison.Ordinal)));

    private async Task<KafkaConsumer> JoinOtherTopicAsync(AdminClient root)
    {
        var other = "other-" + Name;
        await root.CreateTopicsAsync([new NewTopic(other, 1, 1)]).ThrowIfAnyFailed();
        var consumer = new KafkaConsumer(
            ConsumerOptions.From(ClientOf(RootLogin)) with { GroupId = other, GroupProtocol = GroupProtocol.Consumer });
        consumer.Subscribe([other]);
        await Eventually.TrueAsync(async () =>
        {
            await consumer.PollAsync(TimeSpan.FromMilliseconds(100));
            return (await root.DescribeGroupAsync(other)).Members is [{ Assignment.Count: 1 }];
        });
        return consumer;
    }

    private Dictionary<TopicPartition, OffsetAndMetadata> Offset(long offset) =>
        new() { [Partition] = new(offset, -1, null) };

    private ClientOptions ClientOf(string login) =>
        new() { BootstrapServers = secured.BootstrapServers, Security = ClientSecurity.FromProperties(login) };

    private IEnumerable<AclBinding> Allow(AclResourceType type, string name, params AclOperation[] operations) =>
        operations.Select(operation =>
            new AclBinding(type, name, AclPatternType.Literal, $"User:{Name}", "*", operation, AclPermission.Allow));

    /// <summary>Returns the path of the user's client properties.</summary>
    private async Task<string> CreateUserAsync(AdminClient root, AclBinding[] acls)
    {
        await secured.PlatformAsync(RootLogin, "users", "set", Name, "--password-file", Cli.Write(Password));
        await root.CreateAclsAsync(acls);
        // The worker opens files only in this folder.
        var allowed = Directory.CreateDirectory(Path.Combine(Cli.Folder, "data", "connect", "files"));
        var authority = Path.Combine(allowed.FullName, $"{Name}.pem");
        File.Copy(secured.Authority, authority);
        return secured.Write(Name, "security.protocol=SASL_SSL", $"ssl.ca.location={authority.WithSlashes()}",
            "sasl.mechanism=SCRAM-SHA-512", $"sasl.username={Name}", $"sasl.password={Password}");
    }
}
