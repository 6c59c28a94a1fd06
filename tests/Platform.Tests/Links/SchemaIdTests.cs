using System.Net;
using System.Net.Http.Json;
using Platform.Connect;
using Platform.Connectors.Links;
using Platform.Operations.Copying;
using Platform.Serialization.Registry;
using Platform.Serialization.Schemas;
using Platform.Tests.Backups;
using Platform.Tests.Cli;
using Platform.Tests.Runbook;

namespace Platform.Tests.Links;

/// <summary>The schema id in a copied record never refers to another schema in the target.</summary>
[Trait("Suite", "Slow")]
public sealed class SchemaIdTests : IAsyncLifetime
{
    private const string Topic = "orders";
    private const int Gap = 200_000;

    private BackupCluster _source = null!;
    private BackupCluster _target = null!;
    private SchemaRegistryClient _from = null!;
    private SchemaRegistryClient _to = null!;

    public async Task InitializeAsync()
    {
        _source = await BackupCluster.StartAsync();
        _target = await BackupCluster.StartAsync();
        _from = await _source.StartRegistryAsync();
        _to = await _target.StartRegistryAsync();
        await _source.CreateTopicAsync(Topic);
        await _source.SendAsync(BackupCluster.Record(Topic, 0, "a"));
    }

    public async Task DisposeAsync()
    {
        _from.Dispose();
        _to.Dispose();
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    [Fact]
    public async Task After_a_failover_the_ids_of_missing_schemas_stay_free_for_their_import()
    {
        await _from.RegisterAsync("orders-value", Avro("int"));
        // A request without a subject also finds the ids of other contexts.
        await _from.RegisterAsync(":.staging:first", Avro("float"));
        await _from.RegisterAsync(":.staging:second", Avro("double"));
        await using (StartLink())
        {
            await UntilCopiedAsync("0:a");
            await Eventually.AssertAsync(async () => Assert.Contains(
                "To decode their records, import them with their ids", await RunAsync("failover --dry-run")));
        }
        var missing = await _from.RegisterAsync("payments-value", Avro("long"));
        var missingInContext = await _from.RegisterAsync(":.new:payments-value", Avro("long"));
        await RunAsync("failover");

        Assert.Equal((2, 1), (missing, missingInContext));
        Assert.InRange(await _to.RegisterAsync("refunds-value", Avro("string")), Gap, 2 * Gap);
        Assert.InRange(await _to.RegisterAsync(":.new:refunds-value", Avro("string")), Gap, 2 * Gap);
        Assert.DoesNotContain(ReservedIds.Subject, await _to.ListSubjectsAsync());
        using var http = new HttpClient { BaseAddress = _target.RegistryUrl };
        var lookup = await http.GetAsync($"schemas/ids/{missing}");
        Assert.Equal(HttpStatusCode.NotFound, lookup.StatusCode);
        Assert.Contains("A cluster link may not have copied it yet", await lookup.Content.ReadAsStringAsync());
        var guide = RunbookPage.BlocksOf(Manual.Read("cluster-link.md"))[^1];
        string[] variables =
            [$"REGISTRY={_target.RegistryUrl}".TrimEnd('/'), $"ID={missing}", "SCHEMA=\"\\\"long\\\"\""];
        await (TestCommand.Bash(guide) with { Variables = variables }).SucceedAsync();
        Assert.Equal("\"long\"", await http.GetStringAsync($"schemas/ids/{missing}/schema"));
    }

    [Fact]
    public async Task A_subject_with_new_versions_in_both_registries_keeps_all_ids()
    {
        using var sync = Sync(_source, _target, "move");
        await _from.RegisterAsync("orders-value", Avro("int"));
        await sync.RunAsync(SchemaWork.Import, default);
        var own = await _to.RegisterAsync("orders-value", Avro("long"));
        var same = await _from.RegisterAsync("orders-value", Avro("long"));
        var later = await _from.RegisterAsync("orders-value", Avro("double"));

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Empty(result.Conflicts);
        Assert.StartsWith("Version 2 of the subject orders-value has the id 2", Assert.Single(result.Divergences));
        Assert.Empty((await sync.CompareAsync(default)).Missing);
        using var http = new HttpClient { BaseAddress = _target.RegistryUrl };
        await http.PutAsJsonAsync("mode/orders-value?force=true", new { mode = "IMPORT" });
        var replacement = await http.PostAsJsonAsync(
            "subjects/orders-value/versions", new { id = later, version = 2, schema = "\"double\"" });
        Assert.Contains("Import the schema under a new subject", await replacement.Content.ReadAsStringAsync());
        foreach (var (id, type) in new[] { (own, "long"), (same, "long"), (later, "double") })
            Assert.Equal($"\"{type}\"", await http.GetStringAsync($"schemas/ids/{id}/schema?subject=orders-value"));
    }

    [Fact]
    public async Task A_schema_that_refers_to_a_diverged_version_is_not_copied()
    {
        using var sync = Sync(_source, _target, "move");
        await sync.RunAsync(SchemaWork.Import, default);
        await _to.RegisterAsync("key", new("""{"type":"fixed","name":"Key","size":8}""", "AVRO", []));
        await _from.RegisterAsync("key", new("""{"type":"fixed","name":"Key","size":4}""", "AVRO", []));
        await _from.RegisterAsync("keys", new("""{"type":"array","items":"Key"}""", "AVRO", [new("Key", "key", 1)]));

        var result = await sync.RunAsync(SchemaWork.Import, default);

        Assert.Contains("refers to version 1 of key, which is another schema", Assert.Single(result.Conflicts));
        Assert.DoesNotContain("keys", await _to.ListSubjectsAsync());
    }

    [Theory]
    [InlineData(true, "the id 1 has another schema in the target")]
    [InlineData(false, "The source will assign the id 1 of the target's subject own")]
    public async Task No_record_is_copied_while_the_target_has_an_id_of_the_source(bool isAssigned, string cause)
    {
        await _to.RegisterAsync("own", Avro("string"));
        if (isAssigned)
            await _from.RegisterAsync("orders-value", Avro("int"));
        var config = new Config(("source.cluster.bootstrap.servers", _source.Servers),
            ("source.schema.registry.url", $"{_source.RegistryUrl}"),
            ("target.schema.registry.url", $"{_target.RegistryUrl}"));
        var check = new LinkSurvey(new(new(config) { Kafka = _target.Client }), _source.Admin, _target.Admin);
        await check.RunAsync(default);
        await using var link = StartLink();

        await UntilDescribedAsync("because the target would decode them with the wrong schema");

        Assert.Contains(cause, string.Join(' ', check.Differences));
        Assert.Contains(cause, await RunAsync("describe"));
        Assert.Equal("", await _target.ValuesAsync(Topic));
        using var http = new HttpClient { BaseAddress = _target.RegistryUrl };
        await http.DeleteAsync("subjects/own");
        await http.DeleteAsync("subjects/own?permanent=true");
        await UntilCopiedAsync("0:a");
    }

    [Fact]
    public async Task An_unavailable_source_registry_delays_only_the_first_records()
    {
        var unavailable = new Uri($"http://127.0.0.1:{Ports.Free(1)[0]}");
        await using (StartLink(unavailable))
        {
            await UntilDescribedAsync("until it has compared the schema registries: the schema registry at");
            Assert.Equal("", await _target.ValuesAsync(Topic));
        }
        await using (StartLink())
        {
            await Eventually.AssertAsync(
                async () => Assert.Contains("To decode their records", await RunAsync("failover --dry-run")));
        }

        await _source.SendAsync(BackupCluster.Record(Topic, 0, "b"));
        var registry = _source.RegistryUrl;
        await _source.StopRegistryAsync();
        await using var link = StartLink(registry);

        await UntilCopiedAsync("0:a 1:b");
    }

    [Fact]
    public async Task A_task_that_moves_to_another_worker_does_not_wait_for_the_registries_again()
    {
        var (first, second) = ($"{_target.RegistryUrl}", $"http://localhost:{_target.RegistryUrl.Port}");
        var config = new Config(("source.cluster.bootstrap.servers", _source.Servers),
            ("source.schema.registry.url", $"{_source.RegistryUrl}"), ("target.schema.registry.url", first));
        // Each worker of a site lists its nearest registry first.
        LinkState OnWorker(string urls) =>
            new(new(new(config) { Kafka = _target.Client, ReadRegistry = () => new(urls) })) { IsFollowing = true };
        using var sync = Sync(_source, _target, "move");
        await using var before = OnWorker($"{first},{second}");
        await new SchemaLoop(before, sync).RunAsync(default);
        await using var after = OnWorker($"{second},{first}");
        after.EarlierReports = new Dictionary<string, LinkReport>
        {
            [LinkReports.TaskPrefix + 0] = new(1) { SeparateRegistries = before.SeparateRegistries },
        };

        _ = new SchemaLoop(after, sync);

        Assert.Null(after.SchemaHold);
    }

    [Fact]
    public async Task A_later_collision_stops_the_records_of_every_task()
    {
        await _to.RegisterAsync(":.staging:own", Avro("string"));
        var task = LinkAdmin.TaskOf(Topic, tasks: 5);
        Assert.NotEqual(0, task);
        await using var link = new RunningLink(
            "standby", _source.Servers, _target.Client, task, [.. Registries(_source.RegistryUrl), "link.tasks=5"]);
        await UntilCopiedAsync("0:a");

        await _from.RegisterAsync(":.staging:orders-value", Avro("int"));

        await UntilDescribedAsync("because the target would decode them with the wrong schema");
    }

    [Fact]
    public async Task Opposite_links_that_start_together_choose_different_ids_and_then_stop_reserving()
    {
        using var forth = Sync(_source, _target, "forth");
        using var back = Sync(_target, _source, "back");

        await Task.WhenAll(forth.RunAsync(SchemaWork.Import, default), back.RunAsync(SchemaWork.Import, default));
        Assert.NotEqual(await ReservedIdAsync(_from), await ReservedIdAsync(_to));
        for (var round = 0; round < 10; round++)
        {
            Assert.Empty((await forth.RunAsync(SchemaWork.Import, default)).Conflicts);
            Assert.Empty((await back.RunAsync(SchemaWork.Import, default)).Conflicts);
        }

        var ids = new[] { await ReservedIdAsync(_from), await ReservedIdAsync(_to) };
        Assert.InRange(ids.Max() - ids.Min(), Gap / 2, 2 * Gap);
        Assert.InRange(ids.Max(), Gap, 3 * Gap);
    }

    [Fact]
    public async Task Links_stop_reserving_in_a_registry_that_both_clusters_share_under_two_names()
    {
        var alias = new SchemaRegistryOptions($"http://localhost:{_source.RegistryUrl.Port}");
        using var first = new SchemaSync(new($"{_source.RegistryUrl}"), alias, Gap, "first");
        using var second = new SchemaSync(new($"{_source.RegistryUrl}"), alias, Gap, "second");

        for (var round = 0; round < 10; round++)
        {
            await first.RunAsync(SchemaWork.Import, default);
            await second.RunAsync(SchemaWork.Import, default);
        }

        Assert.InRange(await _from.RegisterAsync("orders-value", Avro("int")), Gap, (3 * Gap) + 1);
    }

    private static async Task<int> ReservedIdAsync(SchemaRegistryClient registry)
    {
        var versions = await registry.ListVersionsAsync(ReservedIds.Subject, includeDeleted: true);
        return (await registry.GetSchemaAsync(ReservedIds.Subject, versions[^1], includeDeleted: true)).Id!.Value;
    }

    private static SchemaDraft Avro(string type) => new($"\"{type}\"", "AVRO", []);

    private static SchemaSync Sync(BackupCluster source, BackupCluster target, string owner) =>
        new(new($"{source.RegistryUrl}"), new($"{target.RegistryUrl}"), Gap, owner);

    private string[] Registries(Uri source) =>
        [$"source.schema.registry.url={source}", $"target.schema.registry.url={_target.RegistryUrl}"];

    private RunningLink StartLink(Uri? registry = null) =>
        new("standby", _source.Servers, _target.Client, Registries(registry ?? _source.RegistryUrl));

    private Task UntilDescribedAsync(string text) =>
        Eventually.AssertAsync(async () => Assert.Contains(text, await RunAsync("describe")));

    private async Task<string> RunAsync(string command)
    {
        var result = await CliCluster.RunAsync($"links {command} standby -b {_target.Servers}");
        return result.Output + result.Errors;
    }

    private Task UntilCopiedAsync(string values) => Eventually.TrueAsync(
        async () => await _target.HasTopicAsync(Topic) && await _target.ValuesAsync(Topic) == values);
}
