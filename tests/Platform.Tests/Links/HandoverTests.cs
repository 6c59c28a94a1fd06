using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Connectors.Links;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>Standby copies and their handovers with lag, restarts, and topics that stop at different times.</summary>
[Trait("Suite", "Slow")]
public sealed class HandoverTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    private string DeadLetters => $"dlq.{Name}";

    [Fact]
    public async Task A_failover_after_a_drill_moves_the_queue_again()
    {
        await using var source = await StartQueueAsync("0");
        await using var target = await Proxy.StartAsync(Target, Name);
        await source.ReceiveAsync(1);
        await using (StartQueueLink())
        {
            await UntilQueueIsCopiedAsync(groupOffset: 1);
            Assert.Contains("continues with 1 unfinished message", (await RunAsync("failover")).Output);
        }
        await Target.Admin.DeleteTopicsAsync([Name, DeadLetters]).ThrowIfAnyFailed();
        await SendAsync("1");
        await source.ReceiveAsync(1);
        await using var link = StartQueueLink();
        await UntilQueueIsCopiedAsync(groupOffset: 2);

        Assert.Contains("continues with 2 unfinished messages", (await RunAsync("failover")).Output);

        Assert.Equal([0, 1], OffsetsOf(await target.ReceiveAsync(2)));
    }

    [Fact]
    public async Task A_queue_whose_group_was_not_copied_delivers_all_jobs_after_the_advised_PUT()
    {
        await using var source = await StartQueueAsync("in flight");
        await using var target = await Proxy.StartAsync(Target, Name);
        await source.ReceiveAsync(1);
        await SendAsync("new");
        await using var link = StartQueueLink(configs: "consumer.offset.sync.enable=false");
        await UntilEqualAsync();
        await UntilCopiedAsync(new(TopicKinds.Queues, Name, TopicKinds.Queues.DefaultName));

        Assert.Contains("because its share group was not copied. Repeat its PUT", (await RunAsync("failover")).Output);

        await target.CallAsync("PUT ", new { topic_name = Name, offset = "earliest" });
        var delivered = new SortedSet<int>();
        while (delivered.Count < 2)
            delivered.UnionWith(OffsetsOf(await target.ReceiveAsync(1)));
        Assert.Equal([0, 1], delivered);
    }

    [Fact]
    public async Task A_new_standby_copy_is_denied_to_those_who_may_not_read_the_targets_own_topic()
    {
        var denied = new AclBinding(AclResourceType.Topic, TopicKinds.ConnectConfigs.DefaultName,
            AclPatternType.Literal, $"User:{Name}analyst", "*", AclOperation.Read, AclPermission.Deny);
        var ofWorker = denied with { Principal = $"User:{Name}worker" };
        var prefix = ofWorker with { ResourceName = "_standby.", PatternType = AclPatternType.Prefixed };
        await Target.Admin.CreateAclsAsync([denied, ofWorker, prefix with { Permission = AclPermission.Allow }]);

        await using var link = await StartConnectorLinkAsync();

        var copy = new StandbyTopic(TopicKinds.ConnectConfigs, Name, denied.ResourceName).Name;
        var acls = await Target.Admin.DescribeAclsAsync(new AclBindingFilter(AclResourceType.Topic, copy));
        Assert.Equal([denied with { ResourceName = copy }], acls);
    }

    [Fact]
    public async Task A_repeated_import_keeps_the_messages_that_the_queue_has_received_meanwhile()
    {
        await using var source = await StartQueueAsync("0");
        await source.ReceiveAsync(1);
        await using var link = StartQueueLink();
        await UntilQueueIsCopiedAsync(groupOffset: 1);
        await using (var crashing = await Proxy.StartAsync(Target, Name))
        {
            await RunAsync("failover");
            await Target.SendAsync(BackupCluster.Record(Name, 0, "1"));
            foreach (var message in await crashing.ReceiveAsync(2))
                await crashing.SettleAsync("retry", message, delayMs: 0);
        }
        // This is the log after a crash between the import of the queue and the record of its outcome.
        var log = new HandoverLog(Target.Admin);
        var (finished, id) = ((await StatusAsync()).Handovers.Single(), $"{Name}interrupted");
        await log.AppendAsync(new(id) { Handover = finished.Handover with { Id = id } }, default);
        foreach (var item in finished.Items.Where(item => item.Name != Name))
            await log.AppendAsync(new(id) { Item = item }, default);

        await using var target = await Proxy.StartAsync(Target, Name);
        await Eventually.TrueAsync(async () => (await log.ReadAsync(default))[id].IsDone);

        Assert.Equal([0, 1], OffsetsOf(await target.ReceiveAsync(2)));
    }

    [Fact]
    public async Task A_first_copy_that_was_interrupted_moves_no_queue()
    {
        await using var source = await StartQueueAsync("0", "1");
        await source.ReceiveAsync(2);
        await using (StartQueueLink())
            await UntilQueueIsCopiedAsync(groupOffset: 2);
        var standby = new StandbyTopic(TopicKinds.Queues, Name, TopicKinds.Queues.DefaultName);
        var end = (await Target.OffsetsAsync(standby.Name, OffsetSpec.Latest))[0];
        var log = await HandOverAsync(LinkedService.Queues, new(standby.Name, standby.SourceTopic, [end - 1]));

        await using var target = await Proxy.StartAsync(Target, Name);

        var status = await Eventually.MatchAsync(async () => (await log.ReadAsync(default))[Name], one => one.IsDone);
        Assert.StartsWith("queues: No queue was moved, because the copy lacks records", status.Describe().Single());
        await target.CallAsync("PUT ", new { topic_name = Name, offset = "earliest" });
        Assert.Equal([0, 1], OffsetsOf(await target.ReceiveAsync(2)));
    }

    [Fact]
    public async Task An_import_that_outlasts_its_claim_does_not_start_in_another_server()
    {
        var standby = new StandbyTopic(TopicKinds.Dashboard, Name, Name);
        var log = await HandOverAsync(LinkedService.Dashboard, new(standby.Name, Name, [0]));
        var clock = new FakeClock();
        var imports = 0;
        var finish = new TaskCompletionSource();
        using var stop = new CancellationTokenSource();
        Task WatchAsync() => new HandoverWatch(LinkedService.Dashboard, Name, Target.Admin, NullLogger.Instance)
        {
            Time = clock,
        }.RunAsync(ImportAsync, stop.Token);
        Task ImportAsync(Handover handover, ImportOnce once, CancellationToken cancellation)
        {
            Interlocked.Increment(ref imports);
            return finish.Task;
        }
        var watches = Task.WhenAll(WatchAsync(), WatchAsync());

        await Eventually.TrueAsync(async () =>
        {
            clock.Advance(2_000);
            var claim = (await log.ReadAsync(default))[Name].Claim;
            return imports > 1 || claim?.TimeMs > FakeClock.StartMs + HandoverLog.ClaimMs * 3 / 2;
        });
        finish.SetResult();

        await Eventually.TrueAsync(async () => (await log.ReadAsync(default))[Name].IsDone);
        Assert.Equal(1, imports);
        await stop.CancelAsync();
        await watches;
    }

    [Fact]
    public async Task A_dead_letter_that_was_not_copied_is_written_again()
    {
        await using var source = await StartQueueAsync("0", "1");
        await using var target = await Proxy.StartAsync(Target, Name);
        var messages = await source.ReceiveAsync(2);
        await source.SettleAsync("reject", messages[0]);
        await using (StartQueueLink())
        {
            await UntilQueueIsCopiedAsync(groupOffset: 2);
            await RunAsync("pause", $"--topic {DeadLetters}");
        }
        await source.SettleAsync("reject", messages[1]);
        await SendAsync("2");
        await source.ReceiveAsync(1);
        await using var link = StartQueueLink();
        await UntilEqualAsync();
        await UntilGroupIsAtAsync(3);

        await RunAsync("failover");

        Assert.Equal([2], OffsetsOf(await target.ReceiveAsync(1)));
        await Eventually.EqualAsync("0:0 1:1", () => Target.ValuesAsync(DeadLetters));
    }

    [Fact]
    public async Task Two_tasks_follow_a_trimmed_log_with_a_redriven_message_through_a_restart()
    {
        await using var source = await StartQueueAsync("0", "1", "2");
        await using var target = await Proxy.StartAsync(Target, Name);
        var snapshots = source.App.Services.GetServices<IHostedService>().OfType<QueueSnapshots>().Single();
        var messages = await source.ReceiveAsync(3);
        var tasks = $"{ClusterLinkConnector.TaskCount}=2";
        await using (StartQueueLink(0, tasks))
        await using (StartQueueLink(1, tasks))
            await UntilQueueIsCopiedAsync(groupOffset: 3);
        await source.SettleAsync("acknowledge", messages[0]);
        await source.SettleAsync("reject", messages[1]);
        await Eventually.EqualAsync("0:1", () => Source.ValuesAsync(DeadLetters));
        await source.CallAsync("POST /dead-letters:redrive", new { all = true });
        for (var count = 0; count < 2; count++)
            await snapshots.WriteAsync(default);
        await using var first = StartQueueLink(0, tasks);
        await using var second = StartQueueLink(1, tasks);
        await snapshots.WriteAsync(default);
        var standby = new StandbyTopic(TopicKinds.Queues, Name, TopicKinds.Queues.DefaultName).Name;
        await Eventually.TrueAsync(async () => (await Target.OffsetsAsync(standby, OffsetSpec.Earliest))[0] > 0);

        Assert.Contains("continues with 2 unfinished messages", (await RunAsync("promote")).Errors);

        Assert.Equal([1, 2], OffsetsOf(await target.ReceiveAsync(2)));
        Assert.Empty((await target.CallAsync("GET /dead-letters"))!["data"]!.AsArray());
    }

    [Fact]
    public async Task The_offsets_of_connectors_do_not_pass_a_topic_that_was_failed_over_earlier()
    {
        await using var link = await StartConnectorLinkAsync();
        var offsets = await AppendToAsync(TopicKinds.ConnectOffsets);
        await UntilCopiedAsync(offsets);
        var copied = await Target.ValuesAsync(offsets.Name);
        await RunAsync("failover", $"--topic {Name}");
        await SendAsync("not copied");
        await Target.SendAsync(BackupCluster.Record(Name, 0, "own"));
        await Eventually.TrueAsync(async () => (await StatusAsync()).Mirrors.Any(mirror => mirror.Lag == 1));

        await AppendToAsync(TopicKinds.ConnectOffsets);

        // The link copies the offsets after the configs of each round.
        for (var round = 0; round < 3; round++)
            await UntilCopiedAsync(await AppendToAsync(TopicKinds.ConnectConfigs));
        Assert.Equal(copied, await Target.ValuesAsync(offsets.Name));
    }

    [Fact]
    public async Task A_promoted_topic_whose_source_has_grown_since_is_not_a_consistent_cut()
    {
        await using var link = await StartConnectorLinkAsync();
        Assert.Equal(0, (await RunAsync("promote", $"--topic {Name}")).ExitCode);
        await SendAsync("a later result of a query");
        await Eventually.TrueAsync(async () => (await StatusAsync()).Mirrors.Any(mirror => mirror.Lag == 1));

        var rest = (await StatusAsync()).Mirrors.Where(mirror => !mirror.Topic.IsStopped);
        await new LinkAdmin(Target.Admin).FailOverAsync(rest, default);

        var handovers = await Eventually.MatchAsync(async () => (await StatusAsync()).Handovers, all => all.Count > 0);
        Assert.False(handovers[0].Handover.IsConsistent([Name]));
    }

    [Fact]
    public async Task A_service_that_is_not_copied_fails_the_dry_run_for_the_last_topics()
    {
        await using var link = await StartConnectorLinkAsync();
        await Source.Admin.DeleteTopicsAsync([TopicKinds.ConnectConfigs.DefaultName]).ThrowIfAnyFailed();
        await UntilDescribedAsync("The service connectors is not copied");

        Assert.Equal(0, (await RunAsync("promote", $"--topic {Name} --dry-run")).ExitCode);
        Assert.Equal(0, (await RunAsync("promote", $"--topic {Name}")).ExitCode);

        var last = $"--topic {Name}other";
        var check = await RunAsync("promote", $"{last} --dry-run");
        Assert.Equal(1, (await RunAsync("promote", $"{last} --timeout 8")).ExitCode);
        Assert.Contains("would not finish. The service connectors is not copied", check.Errors);
    }

    private static IEnumerable<int> OffsetsOf(List<JsonNode> messages) => messages.Select(one => (int)one["offset"]!);

    private async Task<LinkStatus> StatusAsync() =>
        (await new LinkAdmin(Target.Admin).ListAsync(default)).Single(link => link.Name == Name);

    private async Task<HandoverLog> HandOverAsync(LinkedService service, HandedCopy copy)
    {
        var log = new HandoverLog(Target.Admin);
        await log.CreateAsync(default);
        var topics = new Dictionary<string, IdlePeriod?> { [Name] = null, [DeadLetters] = null };
        var handover = new Handover(Name, Name, service.Name, TimeMs: 0, IsFailover: true, copy, [], topics);
        await log.AppendAsync(new(Name) { Handover = handover }, default);
        return log;
    }

    private RunningLink StartQueueLink(int task = 0, params string[] configs) => new(
        Name, Source.Servers, Target.Client, task, [$"topics={Name},{DeadLetters}", "services=queues", .. configs]);

    private async Task<RunningLink> StartConnectorLinkAsync()
    {
        await Source.CreateTopicAsync(Name);
        await Source.CreateTopicAsync($"{Name}other");
        await SendAsync("copied");
        var configs = await AppendToAsync(TopicKinds.ConnectConfigs);
        var link = StartLink("services=connectors");
        await UntilEqualAsync();
        await UntilEqualAsync($"{Name}other");
        await UntilCopiedAsync(configs);
        return link;
    }

    private async Task<StandbyTopic> AppendToAsync(TopicKind kind)
    {
        await new StateTopic(kind, Source.Admin).OpenAsync(default);
        await Source.SendAsync(BackupCluster.Record(kind.DefaultName, 0, "value", key: $"{Guid.NewGuid()}"));
        return new(kind, Name, kind.DefaultName);
    }

    private Task UntilCopiedAsync(StandbyTopic standby) => Eventually.TrueAsync(async () =>
        await Target.HasTopicAsync(standby.Name)
        && await Target.ValuesAsync(standby.Name) == await Source.ValuesAsync(standby.SourceTopic));

    private async Task<Proxy> StartQueueAsync(params string[] jobs)
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync(jobs);
        var proxy = await Proxy.StartAsync(Source, Name);
        await proxy.CallAsync("PUT ", new { topic_name = Name });
        return proxy;
    }

    private async Task UntilQueueIsCopiedAsync(long groupOffset)
    {
        await UntilEqualAsync();
        await UntilEqualAsync(DeadLetters);
        await UntilGroupIsAtAsync(groupOffset);
    }

    // The link commits a group's offsets after it has copied the queues.
    private async Task UntilGroupIsAtAsync(long offset)
    {
        await Eventually.TrueAsync(async () => (await Target.Admin.ListGroupsAsync()).Any(one => one.GroupId == Name));
        await Eventually.EqualAsync(offset, async () =>
            (await Target.Admin.DescribeSharePartitionsAsync(Name, default)).Values.Sum(share => share.StartOffset));
    }

    /// <summary>A REST proxy in this process, and the calls of one queue.</summary>
    private sealed class Proxy(WebApplication app, string queue) : IAsyncDisposable
    {
        private static readonly HttpClient Http = new();

        public WebApplication App => app;

        public static async Task<Proxy> StartAsync(BackupCluster cluster, string queue)
        {
            var app = ApiHost.Build(new ApiOptions
            {
                BootstrapServers = cluster.Servers,
                RegistryPort = 0,
                RestPort = 0,
                ConfigureLogging = log => log.ClearProviders(),
            });
            await app.StartAsync();
            return new(app, queue);
        }

        public async Task<JsonNode?> CallAsync(string call, object? body = null)
        {
            var parts = call.Split(' ');
            var url = $"{app.Addresses().Rest}v3/queues/{queue}{parts[1]}";
            using var request = new HttpRequestMessage(HttpMethod.Parse(parts[0]), url);
            request.Content = body is null ? null : JsonContent.Create(body);
            using var response = await Http.SendAsync(request);
            var text = await response.Content.ReadAsStringAsync();
            Assert.True(response.IsSuccessStatusCode, $"{call}: {text}");
            return text.Length == 0 ? null : JsonNode.Parse(text);
        }

        public async Task<List<JsonNode>> ReceiveAsync(int count)
        {
            var messages = new List<JsonNode>();
            await Eventually.TrueAsync(async () =>
            {
                var request = new { max_records = 10, wait_ms = 500, visibility_timeout_ms = 600_000 };
                messages.AddRange((await CallAsync("POST /messages:receive", request))!["data"]!.AsArray()!);
                return messages.Count >= count;
            });
            return [.. messages.OrderBy(message => (int)message["offset"]!)];
        }

        public Task SettleAsync(string action, JsonNode message, int? delayMs = null)
        {
            string[] receipts = [$"{message["receipt"]}"];
            object body = delayMs is null ? new { receipts } : new { receipts, delay_ms = delayMs };
            return CallAsync($"POST /messages:{action}", body);
        }

        public async ValueTask DisposeAsync()
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }
    }
}
