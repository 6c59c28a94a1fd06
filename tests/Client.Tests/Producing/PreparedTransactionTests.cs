using Platform.Client.Producing;

namespace Platform.Client.Tests.Producing;

/// <summary>Two-phase commit as its callers see it: the text that they store, and what they are told when they call too early or
/// in the wrong order.</summary>
public sealed class PreparedTransactionTests
{
    [Fact]
    public void A_prepared_transaction_is_stored_as_text()
    {
        var prepared = new PreparedTransaction(1000, 3);

        Assert.Equal("1000:3", prepared.ToString());
        Assert.Equal(prepared, PreparedTransaction.Parse("1000:3"));
        Assert.Null(PreparedTransaction.Parse(""));
    }

    [Theory, InlineData("1000"), InlineData("1000:x"), InlineData("-1:-1"), InlineData("1000:99999"), InlineData("1:2:3"), InlineData(" 1:2")]
    public void Other_text_is_refused(string text) =>
        Assert.Contains($"'{text}'", Assert.Throws<FormatException>(() => PreparedTransaction.Parse(text)).Message);

    [Fact]
    public void Options_that_contradict_each_other_are_refused()
    {
        var options = new ProducerOptions { BootstrapServers = "127.0.0.1:1", TransactionTwoPhaseCommitEnable = true };

        Assert.Contains("requires transactional.id", Refusal(options));
        Assert.Contains("transaction.timeout.ms=5000", Refusal(options with { TransactionalId = "t", TransactionTimeoutMs = 5000 }));
    }

    [Fact]
    public async Task Calls_in_the_wrong_order_are_refused()
    {
        await using var cluster = Cluster();
        await using var plain = new KafkaProducer(Options(cluster) with { TransactionTwoPhaseCommitEnable = false });
        await using var producer = new KafkaProducer(Options(cluster));
        await producer.InitTransactionsAsync();

        Assert.Contains("transaction.two.phase.commit.enable", await RefusalAsync(() => plain.PrepareTransactionAsync()));
        Assert.Contains("no transaction is open", await RefusalAsync(() => producer.PrepareTransactionAsync()));
        Assert.Contains("no transaction is prepared", await RefusalAsync(() => producer.CompleteTransactionAsync(null)));
        producer.BeginTransaction();
        Assert.Contains("no transaction is prepared", await RefusalAsync(() => producer.CompleteTransactionAsync(null)));
    }

    [Fact]
    public async Task Where_nothing_was_left_open_there_is_nothing_to_complete()
    {
        await using var cluster = Cluster();
        await using var producer = new KafkaProducer(Options(cluster));
        await producer.InitTransactionsAsync(keepPrepared: true);

        await producer.CompleteTransactionAsync(new PreparedTransaction(1000, 3));
        producer.BeginTransaction();

        Assert.Empty(cluster.Received<EndTxnRequest>());
        Assert.Contains("no transaction is prepared", await RefusalAsync(() => producer.CompleteTransactionAsync(null)));
    }

    [Theory, InlineData("1000:3", true), InlineData("1000:2", false), InlineData("", false)]
    public async Task What_was_left_open_is_committed_only_if_it_is_what_is_stored(string stored, bool expected)
    {
        await using var cluster = Cluster();
        cluster.Interfere<InitProducerIdRequest>(times: 1, _ => new Reaction.Respond(
            new InitProducerIdResponse { ErrorCode = ErrorCode.TransactionalIdAuthorizationFailed }));
        cluster.Interfere(exchange => exchange.Request switch
        {
            InitProducerIdRequest => new Reaction.Respond(new InitProducerIdResponse
            {
                ProducerId = 1001,
                ProducerEpoch = 0,
                OngoingTxnProducerId = 1000,
                OngoingTxnProducerEpoch = 3,
            }),
            EndTxnRequest => new Reaction.Respond(new EndTxnResponse { ProducerId = 1001, ProducerEpoch = 1 }),
            _ => null,
        });
        await using var producer = new KafkaProducer(Options(cluster));
        await Assert.ThrowsAsync<KafkaException>(() => producer.InitTransactionsAsync(keepPrepared: true));
        await producer.InitTransactionsAsync(keepPrepared: true);

        await producer.CompleteTransactionAsync(PreparedTransaction.Parse(stored));

        var end = Assert.Single(cluster.Received<EndTxnRequest>());
        Assert.Equal((expected, 1001L, (short)0), (end.Committed, end.ProducerId, end.ProducerEpoch));
    }

    [Fact]
    public async Task Clusters_in_which_transactions_share_an_epoch_are_refused()
    {
        await using var cluster = Cluster(transactionVersion: 1);
        await using var producer = new KafkaProducer(Options(cluster));

        var refused = await Assert.ThrowsAsync<KafkaException>(() => producer.InitTransactionsAsync());

        Assert.Equal(ErrorCode.UnsupportedVersion, refused.Code);
        Assert.Contains("transaction.version 2", refused.Message);
    }

    private static FakeCluster Cluster(short transactionVersion = 2)
    {
        var cluster = new FakeCluster { Versions = new() { [ApiKey.InitProducerId] = (0, 6) } };
        var versions = cluster.ApiVersions();
        versions.FinalizedFeatures.Add(new() { Name = "transaction.version", MaxVersionLevel = transactionVersion });
        cluster.Interfere(exchange => exchange.Request is ApiVersionsRequest ? new Reaction.Respond(versions) : null);
        return cluster;
    }

    private static ProducerOptions Options(FakeCluster cluster) =>
        new() { BootstrapServers = cluster.BootstrapServers, TransactionalId = "t", TransactionTwoPhaseCommitEnable = true };

    private static string Refusal(ProducerOptions options) => Assert.Throws<ArgumentException>(() => new KafkaProducer(options)).Message;

    private static async Task<string> RefusalAsync(Func<Task> call) => (await Assert.ThrowsAsync<InvalidOperationException>(call)).Message;
}
