using System.Text.Json;
using Platform.Client.Admin;
using Platform.Connect;
using Platform.Connectors.Links;
using Platform.Operations.Admin;
using Platform.Protocol;
using Platform.Serialization.Registry;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>The encryption keys follow the schemas, and a withdrawn version is reported.</summary>
[Trait("Suite", "Slow")]
public sealed class RegistryStateTests : TwoRegistries
{
    private const string Keks = "dek-registry/v1/keks";
    private const string Dek = $"{Keks}/pii/deks/users-value";
    private const string Switch = "encryption.key.sync.enable";

    [Fact]
    public async Task A_new_link_lets_the_target_decrypt_each_version_of_a_shared_key()
    {
        await Source.CreateTopicAsync("users");
        await CreateKeysAsync(Source);
        var creation = new LinkCreation("move", Source.Servers) { SourceRegistry = $"{Source.RegistryUrl}" };
        var config = creation.ToConfig(() => $"{Target.RegistryUrl}");
        config.Remove(LinkCreation.SourceConfig);
        await using var link = new RunningLink(
            "move", Source.Servers, Target.Client, [.. config.Select(one => $"{one.Key}={one.Value}")]);
        await Eventually.AssertAsync(() => AssertSameKeyAsync(Dek));

        await SendAsync(Source, $"POST {Keks}/pii/deks", new { subject = "users-value", version = 2 });
        await SendAsync(Source, $"POST {Keks}/pii/deks", new { subject = ":.eu:a/b", algorithm = "AES256_SIV" });
        await Eventually.TrueAsync(() => Target.HasTopicAsync("users"));
        await Eventually.AssertAsync(() => CliCluster.SucceedAsync($"links promote move -b {Target.Servers}"));

        await AssertSameKeyAsync($"{Dek}/versions/2");
        await AssertSameKeyAsync($"{Keks}/pii/deks/:.eu:a%2Fb?algorithm=AES256_SIV");
    }

    [Fact]
    public async Task An_exporter_of_the_source_is_a_difference_until_the_target_has_one_of_that_name()
    {
        const string Reported = "Schema exporters are not copied. After the switch, create these in the target: backup";
        var describe = $"links describe move -b {Target.Servers}";
        await CreateExporterAsync(Source, Target);
        await using var link = new RunningLink("move", Source.Servers, Target.Client,
            $"source.schema.registry.url={Source.RegistryUrl}", $"target.schema.registry.url={Target.RegistryUrl}");
        await Eventually.AssertAsync(
            async () => Assert.Contains(Reported, (await CliCluster.RunAsync(describe)).Output));

        await CreateExporterAsync(Target, Source);

        await Eventually.AssertAsync(
            async () => Assert.DoesNotContain(Reported, await CliCluster.SucceedAsync(describe)));

        static Task CreateExporterAsync(BackupCluster from, BackupCluster to) => SendAsync(from, "POST exporters", new
        {
            name = "backup",
            subjects = new[] { "none" },
            config = new Dictionary<string, string> { ["schema.registry.url"] = $"{to.RegistryUrl}" },
        });
    }

    [Fact]
    public async Task A_key_that_the_target_has_of_its_own_stays_until_the_operator_deletes_it()
    {
        await CreateKeysAsync(Source);
        await CreateKeysAsync(Target);
        var own = await KeyOfAsync(Target, Dek);
        using var sync = Sync("true");

        var conflict = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);

        Assert.Contains("data encryption key of the subject users-value (version 1, under pii)", conflict);
        Assert.Contains("delete it permanently", conflict);
        Assert.Equal(own, await KeyOfAsync(Target, Dek));
        await SendAsync(Target, $"DELETE {Dek}");
        await SendAsync(Target, $"DELETE {Dek}?permanent=true");
        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);
        await AssertSameKeyAsync(Dek);
    }

    [Fact]
    public async Task No_data_key_is_copied_under_another_key_encryption_key()
    {
        await CreateKeysAsync(Source);
        await SendAsync(Target, $"POST {Keks}", new { name = "pii", kmsType = "local-kms", kmsKeyId = "other" });
        using var sync = Sync("true");

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Contains("key encryption key pii: it has another key", Assert.Single(result.Conflicts));
        Assert.Equal("[]", await SendAsync(Target, $"GET {Keks}/pii/deks"));
    }

    [Fact]
    public async Task A_key_that_the_target_cannot_decrypt_is_reported_without_its_secret()
    {
        await CreateKeysAsync(Source);
        await CreateKekAsync(Target, secret: "another secret");
        using var sync = Sync("true");

        foreach (var _ in Enumerable.Range(0, 2))
        {
            var conflict = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);
            Assert.Contains("local-kms failed to decrypt", conflict);
            Assert.DoesNotContain("sesame", conflict);
        }
    }

    [Fact]
    public async Task A_deleted_key_is_copied_as_deleted_and_a_later_deletion_is_not_copied()
    {
        await CreateKeysAsync(Source);
        await SendAsync(Source, $"DELETE {Dek}");
        await SendAsync(Source, $"DELETE {Keks}/pii");
        using var sync = Sync("true");
        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);
        Assert.Equal("[]", await SendAsync(Target, $"GET {Keks}"));
        await AssertSameKeyAsync($"{Dek}?deleted=true");

        await SendAsync(Source, $"POST {Keks}/pii/undelete");
        await SendAsync(Source, $"POST {Dek}/undelete");
        await sync.RunAsync(SchemaWork.Import, default);
        var key = await KeyOfAsync(Source, Dek);
        await SendAsync(Source, $"DELETE {Dek}");
        await sync.RunAsync(SchemaWork.Import, default);

        Assert.Equal(key, await KeyOfAsync(Target, Dek));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("false", 0)]
    public async Task An_existing_link_reports_uncopied_keys_until_the_config_is_set(string? value, int reports)
    {
        await CreateKeysAsync(Source);
        using var sync = Sync(value);

        var result = await sync.RunAsync(SchemaWork.Finish, default);

        Assert.Empty(result.Conflicts);
        Assert.Equal(reports, result.Divergences.Count(text => text.Contains(Switch, StringComparison.Ordinal)));
        Assert.Equal("[]", await SendAsync(Target, $"GET {Keks}"));
    }

    [Fact]
    public async Task Keys_that_the_source_cluster_does_not_have_are_a_conflict()
    {
        await CreateKeysAsync(Source);
        await using var other = await BackupCluster.StartAsync();
        using var sync = Sync("true", other.Admin);

        var conflict = Assert.Single((await sync.RunAsync(SchemaWork.Finish, default)).Conflicts);

        Assert.Contains("_dek_registry_keys does not have them", conflict);
        Assert.Contains($"set {Switch}=false", conflict);
    }

    [Theory]
    [InlineData("alias")]
    [InlineData("aliasForDeks")]
    public async Task The_key_of_a_subject_that_has_become_an_alias_does_not_reach_the_other_subject(string field)
    {
        var alias = new Dictionary<string, string> { [field] = "renamed" };
        await CreateKeysAsync(Source);
        await SendAsync(Source, $"POST {Keks}/pii/deks", new { subject = "renamed" });
        await SendAsync(Source, "PUT config/users-value", alias);
        await SendAsync(Target, "PUT config/users-value", alias);
        using var sync = Sync("true");

        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
        await AssertSameKeyAsync($"{Keks}/pii/deks/renamed");

        await SendAsync(Source, "DELETE config/users-value");
        var conflict = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);
        Assert.Contains("its subject is an alias of renamed there. Delete that alias.", conflict);

        await SendAsync(Target, "DELETE config/users-value");
        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Differences);
        await AssertSameKeyAsync(Dek);
    }

    [Fact]
    public async Task Keys_are_copied_only_with_read_access_to_their_topic()
    {
        await CreateKeysAsync(Source);
        await using var cluster = await BackupCluster.StartAsync(
            brokers: 1, "super.users=User:admin", "allow.everyone.if.no.acl.found=true");
        await cluster.CreateTopicAsync("_dek_registry_keys");
        await cluster.SendAsync([.. (await Source.ReadAsync("_dek_registry_keys"))
            .Select(record => BackupCluster.Record("_dek_registry_keys", 0, record.Value, record.Key))]);
        var describe = new AclBinding(AclResourceType.Topic, "_dek_registry_keys", AclPatternType.Literal,
            "User:ANONYMOUS", "*", AclOperation.Describe, AclPermission.Allow);
        await cluster.Admin.CreateAclsAsync([describe]);
        using var sync = Sync("true", cluster.Admin);

        var conflict = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);

        Assert.Matches("encryption keys are not copied.*_dek_registry_keys", conflict);
        Assert.Equal("[]", await SendAsync(Target, $"GET {Keks}"));
        await cluster.Admin.CreateAclsAsync([describe with { Operation = AclOperation.Read }]);
        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Conflicts);
        await AssertSameKeyAsync(Dek);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_withdrawn_version_is_reported_until_it_is_deleted_in_the_target(bool isPermanent)
    {
        const string version = "subjects/orders-value/versions/2";
        await From.RegisterAsync("orders-value", Avro("int"));
        await From.RegisterAsync("orders-value", Avro("long"));
        await From.RegisterAsync("moved-value", Avro("int"));
        using var sync = Sync("true");
        await sync.RunAsync(SchemaWork.Import, default);
        // The link does not report a version that the target has added.
        await To.RegisterAsync("moved-value", Avro("double"));
        await SendAsync(Source, $"DELETE {version}");
        if (isPermanent)
            await SendAsync(Source, $"DELETE {version}?permanent=true");

        var report = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Divergences);

        Assert.StartsWith("Version 2 of the subject orders-value is the latest in the target", report);
        await SendAsync(Target, $"DELETE {version}");
        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Divergences);
        Assert.Equal([1], await To.ListVersionsAsync("orders-value"));
    }

    private static async Task CreateKeysAsync(BackupCluster cluster)
    {
        await CreateKekAsync(cluster, secret: "sesame");
        await SendAsync(cluster, $"POST {Keks}/pii/deks", new { subject = "users-value" });
    }

    private static Task<string> CreateKekAsync(BackupCluster cluster, string secret) => SendAsync(
        cluster, $"POST {Keks}",
        new { name = "pii", kmsType = "local-kms", kmsKeyId = "pii", kmsProps = new { secret }, shared = true });

    private static async Task<string?> KeyOfAsync(BackupCluster cluster, string path) =>
        JsonElement.Parse(await SendAsync(cluster, $"GET {path}")).GetProperty("keyMaterial").GetString();

    private async Task AssertSameKeyAsync(string path) =>
        Assert.Equal(await KeyOfAsync(Source, path), await KeyOfAsync(Target, path));

    private SchemaSync Sync(string? isEnabled, AdminClient? cluster = null) =>
        new(new($"{Source.RegistryUrl}"), new($"{Target.RegistryUrl}"), idGap: 200_000, "move")
        {
            Keys = new KeySync(isEnabled is null ? new Config() : new((Switch, isEnabled)), cluster ?? Source.Admin),
        };
}
