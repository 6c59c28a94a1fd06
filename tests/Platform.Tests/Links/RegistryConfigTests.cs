using Platform.Client.Admin;
using Platform.Connectors.Links;
using Platform.Protocol;
using Platform.Serialization.Registry;
using Platform.Tests.Backups;

namespace Platform.Tests.Links;

/// <summary>A link with the service registry copies all configs, and replaces none of the target's own.</summary>
[Trait("Suite", "Slow")]
public sealed class RegistryConfigTests : TwoRegistries
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_global_config_is_copied_unless_the_target_has_its_own(bool hasOwn)
    {
        await SendAsync(Source, "PUT config", new { compatibility = "FULL", normalize = true });
        await SendAsync(Source, "PUT config/users-value", new { compatibilityGroup = "major" });
        await SendAsync(Source, "POST subjects/users-value/versions", new { schema = "\"string\"" });
        if (hasOwn)
            await SendAsync(Target, "PUT config", new { compatibility = "NONE" });
        using var sync = Sync();

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Equal(hasOwn, await SendAsync(Source, "GET config") != await SendAsync(Target, "GET config"));
        Assert.Equal(hasOwn, result.Divergences.Exists(text => text.Contains("keeps its global config")));
        Assert.Contains("major", await SendAsync(Target, "GET config/users-value"));
    }

    [Fact]
    public async Task Later_changes_of_the_global_config_are_copied()
    {
        await SendAsync(Source, "PUT config", new { compatibility = "FORWARD", compatibilityGroup = "major" });
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, "DELETE config");
        await SendAsync(Source, "PUT config", new { compatibility = "FULL" });

        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Differences);

        Assert.Equal(await SendAsync(Source, "GET config"), await SendAsync(Target, "GET config"));
    }

    [Fact]
    public async Task A_later_config_of_a_subject_is_copied_unless_the_target_has_changed_its_own()
    {
        const string Config = "config/users-value";
        await SendAsync(Source, $"PUT {Config}", new { compatibility = "NONE", compatibilityGroup = "major" });
        await From.RegisterAsync("users-value", Avro("string"));
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, $"DELETE {Config}");
        await SendAsync(Source, $"PUT {Config}", new { compatibility = "FULL" });

        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Differences);
        Assert.Equal(await SendAsync(Source, $"GET {Config}"), await SendAsync(Target, $"GET {Config}"));

        await SendAsync(Target, $"PUT {Config}", new { compatibility = "FORWARD" });
        await SendAsync(Source, "PUT mode/users-value", new { mode = "READONLY" });

        Assert.Collection((await sync.RunAsync(SchemaWork.Finish, default)).Divergences,
            config => Assert.Contains("users-value keeps another config in the target", config),
            mode => Assert.Contains("The mode READONLY of the subject users-value is not copied", mode));
        Assert.Contains("FORWARD", await SendAsync(Target, $"GET {Config}"));

        await SendAsync(Target, $"PUT {Config}", new { compatibility = "FULL" });
        await SendAsync(Target, "PUT mode/users-value", new { mode = "READONLY" });
        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
    }

    [Fact]
    public async Task A_new_version_does_not_replace_a_config_that_the_target_has_changed()
    {
        await SendAsync(Source, "PUT config/users", new { compatibility = "NONE" });
        await From.RegisterAsync("users", Avro("string"));
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Target, "PUT config/users", new { compatibility = "FORWARD" });
        await From.RegisterAsync("users", Avro("int"));

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Equal([1, 2], await To.ListVersionsAsync("users"));
        Assert.Contains("FORWARD", await SendAsync(Target, "GET config/users"));
        Assert.Contains("users keeps another config in the target", Assert.Single(result.Divergences));
    }

    [Fact]
    public async Task Aliases_and_the_configs_of_contexts_and_of_subjects_without_versions_are_copied()
    {
        await From.RegisterAsync("users", Avro("string"));
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, "PUT config/people", new { alias = "users" });
        await SendAsync(Source, "PUT config/planned", new { compatibility = "FULL" });
        await SendAsync(Source, "PUT config/:.staging:", new { compatibility = "NONE" });

        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Differences);

        foreach (var route in (string[])["subjects/people/versions/1/schema", "config/planned", "config/:.staging:"])
            Assert.Equal(await SendAsync(Source, $"GET {route}"), await SendAsync(Target, $"GET {route}"));

        await SendAsync(Source, "DELETE config/planned");
        await SendAsync(Source, "DELETE config/people");
        await From.RegisterAsync("people", Avro("int"));

        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
        Assert.Contains("BACKWARD", await SendAsync(Target, "GET config/planned?defaultToGlobal=true"));
        Assert.Contains("int", await SendAsync(Target, "GET subjects/people/versions/1"));
    }

    [Theory]
    [InlineData("own", "own")]
    [InlineData(":.staging:", ":.staging:own")]
    [InlineData(":.__GLOBAL:", "own")]
    public async Task A_config_that_would_affect_a_subject_of_the_target_is_only_reported(string name, string own)
    {
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await To.RegisterAsync(own, Avro("string"));
        await SendAsync(Source, $"PUT config/{name}", new { compatibility = "NONE" });

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Contains(result.Divergences, text => text.StartsWith($"The config of {name} is not copied"));
        Assert.Contains("BACKWARD", await SendAsync(Target, $"GET config/{own}?defaultToGlobal=true"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_alias_in_the_target_blocks_the_promotion_of_that_subject_until_it_is_deleted(bool hasService)
    {
        await From.RegisterAsync("users", Avro("string"));
        using var sync = Sync(hasService: hasService);
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Target, "PUT config/people", new { alias = "users" });
        await From.RegisterAsync("people", Avro("int"));

        var conflict = Assert.Single((await sync.RunAsync(SchemaWork.Finish, default)).Conflicts);

        Assert.Contains("people is not copied: it is an alias of users in the target", conflict);
        await SendAsync(Target, "DELETE config/people");
        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
        Assert.Contains("int", await SendAsync(Target, "GET subjects/people/versions/1"));
    }

    [Fact]
    public async Task A_link_that_cannot_read_the_topic_of_the_registry_says_which_configs_it_omits()
    {
        await using var cluster = await BackupCluster.StartAsync(
            brokers: 1, "super.users=User:admin", "allow.everyone.if.no.acl.found=true");
        await SendAsync(Source, "PUT config/planned", new { compatibility = "FULL" });
        using var sync = Sync(cluster.Admin);
        var absent = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Differences);
        await cluster.CreateTopicAsync("_schemas");
        await cluster.SendAsync([.. (await Source.ReadAsync("_schemas"))
            .Select(record => BackupCluster.Record("_schemas", 0, record.Value, record.Key))]);
        var describe = new AclBinding(AclResourceType.Topic, "_schemas", AclPatternType.Literal,
            "User:ANONYMOUS", "*", AclOperation.Describe, AclPermission.Allow);
        await cluster.Admin.CreateAclsAsync([describe]);

        var denied = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Differences);

        Assert.Contains("are not copied, because the source has no topic _schemas", absent.Description);
        Assert.Contains("has the topic _schemas, allow Read on it", denied.Description);
        Assert.True(absent.IsExpected && denied.IsExpected);
        await cluster.Admin.CreateAclsAsync([describe with { Operation = AclOperation.Read }]);
        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
        Assert.Contains("FULL", await SendAsync(Target, "GET config/planned"));
    }

    [Theory]
    [InlineData("config")]
    [InlineData("config/users")]
    public async Task A_switch_that_is_off_is_copied(string path)
    {
        await SendAsync(Source, "PUT config", new { normalize = true });
        await SendAsync(Source, $"PUT {path}", new { validateNewSchemas = false, normalize = false });
        await From.RegisterAsync("users", Avro("string"));
        using var sync = Sync();

        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);

        const string Route = "GET config/users?defaultToGlobal=true";
        Assert.Equal(await SendAsync(Source, Route), await SendAsync(Target, Route));
    }

    [Theory]
    [InlineData("config", "keeps its global config, which differs in overrideMetadata")]
    [InlineData("config/planned", "planned keeps another config in the target")]
    public async Task A_config_that_was_deleted_between_two_tasks_is_reported(string path, string report)
    {
        await SendAsync(Source, $"PUT {path}", ConfigOfOwner("old"));
        using (var first = Sync())
            await first.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, $"DELETE {path}");
        using var sync = Sync();

        Assert.Contains(report, Assert.Single((await sync.RunAsync(SchemaWork.Finish, default)).Divergences));
    }

    [Fact]
    public async Task A_deleted_alias_is_reported_although_compaction_has_removed_its_tombstone()
    {
        IReadOnlyList<string> stored = [];
        CopiedItems Load() => new(stored, (items, _) => Task.FromResult(stored = items));
        await SendAsync(Source, "PUT config/people", new { alias = "users" });
        using (var first = Sync(copied: Load()))
            await first.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, "DELETE config/people");
        await using var compacted = await BackupCluster.StartAsync(brokers: 1);
        await compacted.CreateTopicAsync("_schemas");
        using var sync = Sync(compacted.Admin, copied: Load());

        var report = Assert.Single((await sync.RunAsync(SchemaWork.Finish, default)).Divergences);

        Assert.Contains("people keeps another config in the target", report);
        await SendAsync(Target, "DELETE config/people");
        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
        await sync.RunAsync(SchemaWork.Import, default);
        Assert.Empty(stored);
    }

    [Fact]
    public async Task A_source_whose_topic_was_replaced_does_not_delete_the_configs_of_the_target()
    {
        await using var cluster = await BackupCluster.StartAsync(brokers: 1);
        await SendAsync(Source, "PUT config/people", new { alias = "users" });
        await cluster.CreateTopicAsync("_schemas");
        await cluster.SendAsync([.. (await Source.ReadAsync("_schemas"))
            .Select(record => BackupCluster.Record("_schemas", 0, record.Value, record.Key))]);
        using var sync = Sync(cluster.Admin, copied: new([], (_, _) => Task.CompletedTask));
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, "DELETE config/people");
        await cluster.Admin.DeleteTopicsAsync(["_schemas"]).ThrowIfAnyFailed();
        await cluster.CreateTopicAsync("_schemas");

        var report = Assert.Single((await sync.RunAsync(SchemaWork.Import, default)).Divergences);

        Assert.Contains("people keeps another config in the target", report);
        Assert.Contains("users", await SendAsync(Target, "GET config/people"));
    }

    [Fact]
    public async Task An_imported_version_gets_nothing_from_the_outdated_config_of_the_target()
    {
        await SendAsync(Source, "PUT config/users", ConfigOfOwner("old"));
        await From.RegisterAsync("users", Avro("int"));
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, "PUT config/users", ConfigOfOwner("new"));
        await From.RegisterAsync("users", Avro("long"));

        await sync.RunAsync(SchemaWork.Import, default);

        Assert.Contains("""{"owner":"new"}""", await SendAsync(Target, "GET subjects/users/versions/2"));
    }

    [Fact]
    public async Task A_rejected_config_leaves_the_earlier_one_in_effect()
    {
        await SendAsync(Source, "PUT config/users", ConfigOfOwner("old"));
        await SendAsync(Source, "PUT config/users", new { compatibility = "FULL" });
        await SendAsync(Target, "PUT config", new { compatibility = "FULL", compatibilityPolicy = "LOGICAL" });
        using var sync = Sync();
        await sync.RunAsync(SchemaWork.Import, default);
        await SendAsync(Source, "PUT config/users", new { compatibility = "FORWARD" });

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Contains(result.Divergences, text => text.StartsWith("The config of the subject users is not copied"));
        Assert.Contains("""{"owner":"old"}""", await SendAsync(Target, "GET config/users"));
    }

    [Fact]
    public async Task A_copied_alias_is_not_an_id_collision_for_a_later_task()
    {
        const string Unsorted = """{"type":"record","name":"U","fields":[],"z":"1","a":"2"}""";
        await SendAsync(Target, "PUT config", new { normalize = true });
        await From.RegisterAsync("old", new(Unsorted, "AVRO", []));
        await From.RegisterAsync("new", Avro("int"));
        using (var first = Sync())
        {
            await first.RunAsync(SchemaWork.Import, default);
            await SendAsync(Source, "PUT config/old", new { alias = "new" });
            await first.RunAsync(SchemaWork.Import, default);
        }
        Assert.Contains("alias", await SendAsync(Target, "GET config/old"));
        using var sync = Sync();

        Assert.Empty((await sync.RunAsync(SchemaWork.Import, default)).Collisions);
    }

    [Fact]
    public async Task The_same_alias_in_both_registries_does_not_hide_an_id_collision()
    {
        await From.RegisterAsync("old", Avro("string"));
        await To.RegisterAsync("old", Avro("long"));
        await SendAsync(Source, "PUT config/old", new { alias = "new" });
        await SendAsync(Target, "PUT config/old", new { alias = "new" });
        using var sync = Sync();

        Assert.Contains("the id 1 has another schema", $"{(await sync.RunAsync(SchemaWork.Finish, default)).Blocker}");
    }

    [Fact]
    public async Task A_subject_that_another_task_has_imported_gets_its_whole_config()
    {
        await SendAsync(Source, "PUT config/users", new { compatibility = "FULL", compatibilityGroup = "major" });
        await From.RegisterAsync("users", Avro("string"));
        using var first = Sync();
        using var second = new SchemaSync(new($"{Source.RegistryUrl}"), new($"{Target.RegistryUrl}"), 200_000, "move")
        {
            CopiesCompatibility = false,
        };
        await second.RunAsync(SchemaWork.Finish, default);

        Assert.Empty((await first.RunAsync(SchemaWork.Finish, default)).Differences);

        Assert.Contains("major", await SendAsync(Target, "GET config/users"));
    }

    [Fact]
    public async Task A_frozen_source_is_not_reported_as_a_mode_of_each_subject()
    {
        await From.RegisterAsync("users", Avro("string"));
        await SendAsync(Source, "PUT mode", new { mode = "READONLY_OVERRIDE" });
        using var sync = Sync();

        Assert.Empty((await sync.RunAsync(SchemaWork.Finish, default)).Differences);
    }

    private static object ConfigOfOwner(string owner) => new { overrideMetadata = new { properties = new { owner } } };

    private SchemaSync Sync(AdminClient? cluster = null, bool hasService = true, CopiedItems? copied = null) =>
        new(new($"{Source.RegistryUrl}"), new($"{Target.RegistryUrl}"), idGap: 200_000, "move")
        {
            Configs = hasService ? new(cluster ?? Source.Admin, () => "_schemas") : null,
            CopiedConfigs = copied,
        };
}
