using System.Collections.Concurrent;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Diagnosis;

namespace Platform.Dashboard.Tests.Live;

/// <summary>Goal: consoles of one cluster know the same, also after a restart. Method: consoles that keep mutes on a real broker.</summary>
public sealed class ConsoleTopicTests : KeepingConsoles
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Mute Disk = new("full-disk/", long.MaxValue, "A larger one is ordered: \"soon\" 💐");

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

    private async Task<(ConsoleTopic Console, TaskCompletionSource<Mute?> Heard)> OpenAsync()
    {
        var heard = new TaskCompletionSource<Mute?>(TaskCreationOptions.RunContinuationsAsynchronously);
        return (await OpenTopicAsync(console => console.Read<Mute>("mute", (_, mute) => heard.TrySetResult(mute))), heard);
    }
}
