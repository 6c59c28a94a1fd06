using Platform.Api.RestProxy.Queues.State;
using Platform.Operations.Monitoring;

namespace Platform.Api.Tests.Queues;

public sealed class QueueTableTests
{
    private static readonly Lease Worker = new(TimeoutMs: 30_000);

    private readonly QueueTable _table = new();
    private readonly List<string> _log = [];
    private long _nowMs = 1_000_000;
    private int _admitted;

    public QueueTableTests() =>
        Apply(new DefineQueue("orders", new RetryPolicy(4, 30_000, 1_000, 10_000), new RedrivenOffsets("id", [])));

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 10)];

    private MessageTable Messages => _table.Queues["q"].Messages;

    [Fact]
    public void The_backoff_grows_up_to_its_maximum_and_the_last_attempt_ends_the_message()
    {
        var message = Admit(1, Worker)[0];
        foreach (var delayMs in (int[])[1_000, 4_000, 10_000])
        {
            Settle(SettleAction.Retry, message);
            Assert.Empty(ClaimAfter(delayMs - 1));
            message = Assert.Single(ClaimAfter(1));
        }

        Assert.Equal(MessageState.Exhausted, Settle(SettleAction.Retry, message)[0].State);
    }

    [Fact]
    public void An_extension_restarts_the_visibility_timeout()
    {
        var messages = Admit(2, Worker);
        _nowMs += 20_000;
        Settle(SettleAction.Extend, messages[0]);
        _nowMs += 20_000;

        Assert.Equal(messages[0].Id, Assert.Single(Settle(SettleAction.Acknowledge, messages)).Id);
    }

    [Fact]
    public void After_timeouts_the_last_attempt_of_each_message_is_a_batch_of_its_own()
    {
        Admit(3, Worker);

        Assert.Equal([3, 3, 1, 1, 1], new[] { 30_000, 30_000, 30_000, 0, 0 }.Select(ms => ClaimAfter(ms).Count).ToList());
    }

    [Fact]
    public void A_rejected_message_keeps_its_error_until_its_dead_letter_is_stored()
    {
        Apply(new SettleMessages(SettleAction.Reject, [Admit(1, Worker)[0].Id], Error: "unknown address"));

        var dead = Assert.Single(ClaimAfter(QueueState.ArchiveTimeoutMs));

        Assert.Equal((MessageState.Rejected, "unknown address"), (dead.State, dead.Error));
        Settle(SettleAction.Archive, dead);
        Assert.Equal(0, Messages.Count);
    }

    [Fact]
    public void A_new_pusher_gets_the_messages_of_a_lost_one_without_using_an_attempt()
    {
        var webhook = new WebhookDefinition(Guid.NewGuid(), "url", "secret", 1, 1);
        Lease lost = new(0, Guid.NewGuid()), next = new(0, Guid.NewGuid());
        Apply(new SetWebhook(webhook));
        Assert.NotNull(Report(lost));
        Admit(1, lost);
        Assert.Null(Report(next));

        _nowMs += 10_000;
        Assert.NotNull(Report(next));
        Admit(1, lost);

        Assert.Null(Apply(new ClaimMessages(10, lost)));
        Assert.Equal([1, 1], Apply(new ClaimMessages(10, next))!.Select(message => (int)message.Attempts));

        List<QueueMessage>? Report(Lease lease) =>
            Apply(new ReportPusher(webhook.Id, new(lease.Pusher!.Value, _nowMs + 10_000, WebhookStates.Active)));
    }

    [Fact]
    public void A_log_that_starts_after_its_last_snapshot_began_is_incomplete()
    {
        var snapshot = _table.TakeSnapshot(Guid.NewGuid());
        Admit(1, Worker);
        snapshot.ForEach(part => Apply(part));

        Assert.True(Replay(from: 1).IsComplete);
        Assert.False(Replay(from: 2).IsComplete);
    }

    [Fact]
    public void The_marker_of_another_programs_transaction_is_not_a_missing_command()
    {
        _table.Apply(1, command: null);
        _table.Apply(3, new MarkDeleting(false));
        Assert.True(_table.IsComplete);

        _table.Apply(5, new MarkDeleting(false));

        Assert.False(_table.IsComplete);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_message_is_lost_or_doubled_and_a_proxy_that_starts_from_a_snapshot_agrees(int seed)
    {
        var random = new Random(seed);
        var finished = new List<long>();
        for (var step = 0; step < 60; step++)
            RandomStep(random, finished);
        var snapshot = _table.TakeSnapshot(Guid.NewGuid());
        foreach (var part in snapshot)
        {
            RandomStep(random, finished);
            Apply(part);
        }
        for (var step = 0; step < 60; step++)
            RandomStep(random, finished);

        var other = Replay(from: random.Next(1, (int)snapshot[0].Offset + 1));

        Assert.Equal(_table.TakeSnapshot(Guid.Empty).Select(JsonOf), other.TakeSnapshot(Guid.Empty).Select(JsonOf));
        var offsets = Messages.All.Select(message => message.Offset).Concat(finished).Order();
        Assert.Equal(Enumerable.Range(0, _admitted), offsets.Select(offset => (int)offset));
        Assert.Equal(Messages.All.Select(message => message.DueMs).Append(long.MaxValue).Min(), Messages.NextDueMs);
    }

    private static string JsonOf(QueueCommand command) =>
        JsonSerializer.Serialize(command, QueueCommandJson.Default.QueueCommand);

    private void RandomStep(Random random, List<long> finished)
    {
        Admit(random.Next(60), random.Next(4) == 0 ? null : Worker);
        var chosen = Messages.All.Where(_ => random.Next(3) == 0).ToList();
        ClaimAfter(random.Next(8_000));
        var action = random.GetItems(Enum.GetValues<SettleAction>(), 1)[0];
        var settled = Settle(action, chosen);
        if (action is SettleAction.Acknowledge or SettleAction.Archive)
            finished.AddRange(settled.Select(message => message.Offset));
    }

    private QueueTable Replay(int from)
    {
        var table = new QueueTable();
        for (var offset = from; offset < _log.Count; offset++)
            table.Apply(offset, JsonSerializer.Deserialize(_log[offset], QueueCommandJson.Default.QueueCommand));
        return table;
    }

    private List<QueueMessage>? Apply(QueueCommand command)
    {
        command = command with { Queue = "q", QueueId = 7, AtMs = _nowMs };
        _log.Add(JsonOf(command));
        return _table.Apply(_log.Count - 1, command);
    }

    private List<QueueMessage> Admit(int count, Lease? lease) =>
        Apply(new AdmitMessages([.. Enumerable.Range(0, count).Select(_ => new QueueMessage(0, _admitted++, 5))], lease))!;

    private List<QueueMessage> Settle(SettleAction action, params IEnumerable<QueueMessage> messages) =>
        Apply(new SettleMessages(action, [.. messages.Select(message => message.Id)]))!;

    private List<QueueMessage> ClaimAfter(int delayMs)
    {
        _nowMs += delayMs;
        return Apply(new ClaimMessages(100, Worker))!;
    }
}
