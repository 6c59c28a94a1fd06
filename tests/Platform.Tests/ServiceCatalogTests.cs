using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Metadata;
using Platform.Operations.Services;
using Platform.Protocol;

namespace Platform.Tests;

/// <summary>Services declare topics with configured names, so that other tools recognize them.</summary>
public sealed class ServiceCatalogTests
{
    [Fact]
    public async Task Service_topics_with_unusual_names_are_recognized_masked_and_kept_out_of_bulk_actions()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(1);
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 1)]).ThrowIfAnyFailed();
        await using var services = await UnusualServices.StartAsync(cluster.BootstrapServers);
        var expected = new Dictionary<string, TopicKind>
        {
            ["apple"] = TopicKinds.Schemas,
            ["banana"] = TopicKinds.Keys,
            ["cherry"] = TopicKinds.Exporters,
            ["date"] = TopicKinds.Instances,
            ["elder"] = TopicKinds.IdempotencyKeys,
            ["fig"] = TopicKinds.Queues,
            ["grape"] = TopicKinds.ConnectConfigs,
            ["hazel"] = TopicKinds.ConnectOffsets,
            ["kiwi"] = TopicKinds.ConnectStatus,
            ["lemon"] = TopicKinds.Dashboard,
            ["lemon-history"] = TopicKinds.DashboardHistory,
        };

        string[] own = ["dlq.work", "orders"];

        await services.UseAllAsync();

        await Eventually.AssertAsync(async () =>
        {
            var topics = await admin.ListTopicsAsync(includeInternal: false);
            var catalog = await ServiceCatalog.ReadAsync(admin, topics, default);
            Assert.All(expected, topic => Assert.Equal(topic.Value.Id, catalog.KindOf(topic.Key)?.Id));
            Assert.True(catalog.IsHiddenGroup("orchard"));
            Assert.Equal(own, topics.Select(topic => topic.Name).Where(name => catalog.MayLink(name, "*")));
            Assert.Equal(own, services.Snapshot?.Topics.Where(one => one.AllowsBulkActions).Select(one => one.Name));
        });
        foreach (var topic in new[] { "cherry", "fig", "grape" })
        {
            var shown = await services.ReadAsync(topic);
            Assert.True(shown.Contains("hidden: this record can contain credentials", StringComparison.Ordinal), shown);
            Assert.DoesNotContain("hunter2", shown, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_declaration_ends_with_its_topic_so_an_application_can_reuse_the_name()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(1);
        await using var admin = cluster.Admin();
        await new StateTopic(TopicKinds.Queues, admin, "jobs").OpenAsync(default);
        Assert.Same(TopicKinds.Queues, await KindAsync());

        await admin.DeleteTopicsPermanentlyAsync(["jobs"]).ThrowIfAnyFailed();
        await admin.CreateTopicsAsync([new NewTopic("jobs", 1)]).ThrowIfAnyFailed();

        Assert.Null(await KindAsync());

        async Task<TopicKind?> KindAsync() =>
            (await ServiceCatalog.ReadAsync(admin, await admin.ListTopicsAsync(), default)).KindOf("jobs");
    }

    [Fact]
    public async Task A_catalog_without_a_leader_is_unknown_at_once()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = $"127.0.0.1:{Ports.Free()}" });
        var reader = new CatalogReader(admin);
        var offline = new TopicMetadata(TopicKinds.Catalog.DefaultName, Uuid.Random(), false, ErrorCode.None, []);

        await reader.ReadAsync([offline], default);

        Assert.True(reader.IsUnknown);
        Assert.Contains("LEADER_NOT_AVAILABLE", reader.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_service_topic_gets_three_replicas_on_three_brokers()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(3);
        await using var admin = cluster.Admin();

        foreach (var kind in new[] { TopicKinds.Dashboard, TopicKinds.DashboardHistory, TopicKinds.LinkReports })
        {
            await new StateTopic(kind, admin).OpenAsync(default);
            Assert.Equal(3, (await admin.DescribeTopicAsync(kind.DefaultName)).Partitions[0].Replicas.Count);
        }
    }

    [Fact]
    public async Task The_dashboard_uses_an_uncompacted_topic_but_names_the_mistake()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(1);
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("_dashboard", 1)]).ThrowIfAnyFailed();
        var topic = new StateTopic(TopicKinds.Dashboard, admin);

        await topic.OpenAsync(default);

        Assert.Contains("--set cleanup.policy=compact", topic.Problem, StringComparison.Ordinal);
    }
}
