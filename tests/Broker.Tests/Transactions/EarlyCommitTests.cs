using Platform.Client.Producing;

using static Platform.Broker.Tests.Transactions.Ledger;

namespace Platform.Broker.Tests.Transactions;

/// <summary>A small transaction whose partitions are led by its coordinator is committed in the same round trip that
/// delivers its records, whatever goes wrong on the way.</summary>
public sealed class EarlyCommitTests
{
    private const int MaxMessageBytes = 1000;
    private readonly PieceWire _wire = new();

    [Fact]
    public async Task The_commit_leaves_with_the_last_records()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var producer = await StartAsync(cluster);
        // The connection can open between two partitions of the first transaction, which then takes two requests.
        await CommitAsync(producer, 0);
        _wire.Pieces.Clear();

        await CommitAsync(producer, 1);
        await CommitAsync(producer, 2);

        Assert.Equal([[ApiKey.Produce, ApiKey.EndTxn], [ApiKey.Produce, ApiKey.EndTxn]], _wire.Pieces);
        Assert.Equal(["0", "0", "0", "1", "1", "1", "2", "2", "2"], await ReadCommittedAsync(cluster));
    }

    // How much arrives: nothing, the records alone, or everything but the answers.
    [Theory, InlineData(0), InlineData(1), InlineData(2)]
    public async Task A_connection_that_breaks_in_between_neither_loses_nor_repeats_records(int arriving)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var producer = await StartAsync(cluster);
        await CommitAsync(producer, 0);

        _wire.BreakOnce(arriving);
        await CommitAsync(producer, 1);
        await CommitAsync(producer, 2);

        Assert.Equal(["0", "0", "0", "1", "1", "1", "2", "2", "2"], await ReadCommittedAsync(cluster));
    }

    [Fact]
    public async Task Nothing_is_committed_when_one_of_the_records_is_refused()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var producer = await StartAsync(cluster);
        await CommitAsync(producer, 0);

        producer.BeginTransaction();
        await SendAsync(producer, 1);
        var tooLarge = new ProducerRecord(Topic, new byte[MaxMessageBytes]) { Partition = 1 };
        await producer.PostAsync(tooLarge, callback: null);

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.CommitTransactionAsync());
        Assert.Equal(ErrorCode.MessageTooLarge, refused.Code);
        await producer.AbortTransactionAsync();
        await CommitAsync(producer, 2);
        Assert.Equal(["0", "0", "0", "2", "2", "2"], await ReadCommittedAsync(cluster));
    }

    [Fact]
    public async Task A_commit_that_was_given_up_but_went_through_cannot_be_aborted()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var producer = await StartAsync(cluster);
        await CommitAsync(producer, 0);
        var answers = new TaskCompletionSource();
        using var impatience = new CancellationTokenSource();

        producer.BeginTransaction();
        await SendAsync(producer, 1);
        _wire.Answers = answers.Task;
        var commitLeaves = _wire.WhenCommitLeaves();
        var commit = producer.CommitTransactionAsync(impatience.Token);
        await commitLeaves;
        await impatience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => commit);
        answers.SetResult();

        var late = await Assert.ThrowsAsync<KafkaException>(() => producer.AbortTransactionAsync());
        Assert.Equal(ErrorCode.InvalidTxnState, late.Code);
        await CommitAsync(producer, 2);
        Assert.Equal(["0", "0", "0", "1", "1", "1", "2", "2", "2"], await ReadCommittedAsync(cluster));
    }

    private async Task<KafkaProducer> StartAsync(TestCluster cluster)
    {
        await CreateAsync(cluster, replicas: 1, new() { ["max.message.bytes"] = $"{MaxMessageBytes}" });
        // Nothing leaves before the commit.
        var producer = new KafkaProducer(Options(cluster) with { Connect = _wire.ConnectAsync, LingerMs = 60_000 });
        await producer.InitTransactionsAsync();
        return producer;
    }
}
