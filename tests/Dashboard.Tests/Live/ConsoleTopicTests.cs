using System.Collections.Concurrent;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;
using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Live;

/// <summary>Goal: consoles of one cluster know the same, also after a restart. Method: consoles that keep mutes on a real broker.</summary>
public sealed class ConsoleTopicTests : KeepingConsoles
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Mute Disk = new("full-disk/", long.MaxValue, "A larger one is ordered: \"soon\" 💐");

    protected override Dictionary<string, string> BrokerSettings => new()
    {
        ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        ["allow.everyone.if.no.acl.found"] = "true",
    };

    [Fact]
    public async Task What_one_console_keeps_others_know_also_those_that_start_later()
    {
        var (first, _) = await OpenAsync();
        var (_, heardBySecond) = await OpenAsync();

        first.Keep("mute", Disk.Key, Disk);
        Assert.Equal(Disk, await heardBySecond.Task.WaitAsync(Patience));

        var (_, heardByThird) = await OpenAsync();
        Assert.Equal(Disk, await heardByThird.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task What_is_forgotten_is_forgotten_by_all()
    {
        var (first, _) = await OpenAsync();
        first.Keep<Mute>("mute", Disk.Key, null);

        var (_, heard) = await OpenAsync();

        Assert.Null(await heard.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_dashboard_reads_a_replaced_topic_of_the_same_length_from_its_start()
    {
        var ids = new ConcurrentQueue<string>();
        var running = await OpenTopicAsync(console => console.Read<Mute>("mute", (id, _) => ids.Enqueue(id)));
        running.Keep("mute", "old", Disk);
        await Eventually.TrueAsync(() => ids.Contains("old"));

        await using var admin = new AdminClient(Options.Client);
        await admin.DeleteTopicsAsync([Options.ConsoleTopic!]).ThrowIfAnyFailed();
        (await OpenTopicAsync()).Keep("mute", "new", Disk);

        await Eventually.TrueAsync(() => ids.Contains("new"));
    }

    [Fact]
    public async Task Mutes_and_audit_entries_of_a_replaced_topic_are_dropped()
    {
        MuteBook mutes = null!;
        AuditTrail trail = null!;
        await OpenTopicAsync(topic =>
        {
            mutes = new MuteBook(Options, topic);
            trail = new AuditTrail(Options, new AuditLog(Options, topic), topic);
        });
        ActiveFinding[] findings = [new(new Finding("full-disk", HealthLevel.Degraded, "", "", ""), 0)];
        var first = await OpenTopicAsync();
        first.Keep("mute", Disk.Key, Disk);
        new AuditLog(Options, first).Add("ann", "delete the topic", "old", null);
        new AuditTrail(Options, new AuditLog(Options), first).Add(Actor.Unknown, "delete the topic", "old", null);
        await Eventually.TrueAsync(() => trail.Entries.Count() == 2 && mutes.Mark(findings)[0].Mute is not null);

        await Admin.DeleteTopicsAsync([Options.ConsoleTopic!]).ThrowIfAnyFailed();
        new AuditLog(Options, await OpenTopicAsync()).Add("ann", "delete the topic", "new", null);

        await Eventually.TrueAsync(() => trail.Entries.Any(entry => entry.Name == "new"));
        Assert.Single(trail.Entries);
        Assert.Null(mutes.Mark(findings)[0].Mute);
    }

    [Fact]
    public async Task A_topic_that_an_administrator_has_created_needs_no_Create_ACL_and_may_have_more_partitions()
    {
        static AclBinding Allow(AclResourceType type, string name, AclOperation operation) =>
            new(type, name, AclPatternType.Literal, "User:*", "*", operation, AclPermission.Allow);
        var name = Options.ConsoleTopic!;
        await Admin.CreateTopicsAsync([new NewTopic(name, 8, 1)]).ThrowIfAnyFailed();
        await Admin.CreateAclsAsync(
        [
            Allow(AclResourceType.Topic, name, AclOperation.Read),
            Allow(AclResourceType.Topic, name, AclOperation.Write),
            Allow(AclResourceType.Cluster, "kafka-cluster", AclOperation.ClusterAction),
        ]);
        await Eventually.EqualAsync(ErrorCode.TopicAuthorizationFailed,
            async () => (await Admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]))[0].Error);
        var ids = new ConcurrentQueue<string>();
        var topic = await OpenTopicAsync(console => console.Read<Mute>("mute", (id, _) => ids.Enqueue(id)));

        foreach (var id in "abcdef")
            topic.Keep("mute", $"{id}", Disk);

        await Eventually.TrueAsync(() => string.Concat(ids) == "abcdef");
    }

    [Fact, Trait("Suite", "Slow")]
    public async Task A_deleted_topic_is_created_again_as_a_compacted_one()
    {
        var ids = new ConcurrentQueue<string>();
        var topic = await OpenTopicAsync(console => console.Read<Mute>("mute", (id, _) => ids.Enqueue(id)));
        topic.Keep("mute", "old", Disk);
        await Eventually.TrueAsync(() => ids.Contains("old"));

        await Admin.DeleteTopicsAsync([Options.ConsoleTopic!]).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => (await Admin.ListTopicsAsync()).All(one => one.Name != Options.ConsoleTopic));
        topic.Keep("mute", "new", Disk);

        await Eventually.TrueAsync(() => ids.Contains("new"));
        var configs = await Admin.DescribeConfigsAsync([ConfigResource.Topic(Options.ConsoleTopic!)]);
        Assert.Equal("compact", configs[0].Entries.Single(entry => entry.Name == "cleanup.policy").Value);
    }

    [Fact]
    public async Task A_dashboard_that_stops_first_writes_its_queued_records()
    {
        var (stopping, heard) = await OpenAsync();
        stopping.Keep("mute", Disk.Key, Disk);
        await heard.Task.WaitAsync(Patience);

        stopping.Keep("mute", "second", Disk);
        stopping.Keep("mute", "last", Disk);
        await stopping.StopAsync(default);

        var ids = new ConcurrentQueue<string>();
        await OpenTopicAsync(console => console.Read<Mute>("mute", (id, _) => ids.Enqueue(id)));
        await Eventually.TrueAsync(() => ids.Contains("last"));
    }

    [Fact]
    public async Task A_record_with_an_impossible_time_costs_only_itself()
    {
        AuditLog log = null!;
        var topic = await OpenTopicAsync(console => log = new AuditLog(Options, console));

        topic.Keep("audit", "corrupt", new AuditEntry(long.MaxValue, "ann", "delete the topic", "old", null));
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        topic.Keep("audit", "valid", new AuditEntry(nowMs, "ann", "delete the topic", "new", null));

        await Eventually.TrueAsync(() => log.Entries.Any(entry => entry.Name == "new"));
    }

    private async Task<(ConsoleTopic Console, TaskCompletionSource<Mute?> Heard)> OpenAsync()
    {
        var heard = new TaskCompletionSource<Mute?>(TaskCreationOptions.RunContinuationsAsynchronously);
        return (await OpenTopicAsync(console => console.Read<Mute>("mute", (_, mute) => heard.TrySetResult(mute))), heard);
    }
}
