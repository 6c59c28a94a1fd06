namespace Platform.ConfluentClient;

/// <summary>Transactions of Confluent.Kafka.</summary>
[Collection(nameof(CoordinatorCollection))]
public sealed class TransactionTests(PlatformFixture platform) : ConsumingTests(platform)
{
    [Fact]
    public async Task Readers_of_committed_records_see_neither_aborted_nor_open_transactions()
    {
        var topic = await Fixture.NewTopicAsync();
        using var producer = Transactional();

        Write(producer, topic, "kept");
        producer.CommitTransaction(PlatformFixture.Limit);
        Write(producer, topic, "dropped");
        producer.AbortTransaction(PlatformFixture.Limit);
        Write(producer, topic, "open");

        Assert.Equal(["kept"], Read(topic, IsolationLevel.ReadCommitted));
        Assert.Equal(["kept", "dropped", "open"], Read(topic, IsolationLevel.ReadUncommitted));
        producer.CommitTransaction(PlatformFixture.Limit);
        Assert.Equal(["kept", "open"], Read(topic, IsolationLevel.ReadCommitted));
    }

    [Fact]
    public async Task Offsets_of_a_group_move_with_the_transaction_or_not_at_all()
    {
        var (source, target) = (await Fixture.NewTopicAsync(), await Fixture.NewTopicAsync());
        await Fixture.WriteAsync(source, "a", "b");
        var consumer = NewConsumer();
        consumer.Subscribe(source);
        using var producer = Transactional();
        Assert.Equal("a", consumer.Next().Message.Value);

        Write(producer, target, "A");
        SendOffset(1);
        producer.AbortTransaction(PlatformFixture.Limit);
        Assert.Equal(Offset.Unset.Value, Committed());
        Write(producer, target, "A");
        SendOffset(1);
        producer.CommitTransaction(PlatformFixture.Limit);

        Assert.Equal(1, Committed());
        Assert.Equal(["A"], Read(target, IsolationLevel.ReadCommitted));

        void SendOffset(long offset) => producer.SendOffsetsToTransaction(
            [new TopicPartitionOffset(source, 0, offset)], consumer.ConsumerGroupMetadata, PlatformFixture.Limit);
        long Committed() => consumer.Committed([new TopicPartition(source, 0)], PlatformFixture.Limit).Single().Offset.Value;
    }

    [Fact]
    public async Task A_new_producer_with_the_same_id_fences_the_one_before_and_drops_what_it_left_open()
    {
        var topic = await Fixture.NewTopicAsync();
        var id = Fixture.NewName("id");
        using var first = Transactional(id);
        Write(first, topic, "left open");

        using var second = Transactional(id);
        Write(second, topic, "new");
        second.CommitTransaction(PlatformFixture.Limit);

        var error = Assert.ThrowsAny<KafkaException>(() => first.CommitTransaction(PlatformFixture.Limit)).Error;
        Assert.Equal((ErrorCode.Local_Fenced, true), (error.Code, error.IsFatal));
        Assert.Equal(["new"], Read(topic, IsolationLevel.ReadCommitted));
    }

    [Fact]
    public void Transactions_without_records_end_either_way()
    {
        using var producer = Transactional();

        for (var i = 0; i < 3; i++)
        {
            producer.BeginTransaction();
            producer.CommitTransaction(PlatformFixture.Limit);
            producer.BeginTransaction();
            producer.AbortTransaction(PlatformFixture.Limit);
        }
    }

    private IProducer<string, string> Transactional(string? id = null)
    {
        var producer = Fixture.NewProducer(config => config.TransactionalId = id ?? Fixture.NewName("id"));
        producer.InitTransactions(PlatformFixture.Limit);
        return producer;
    }

    private static void Write(IProducer<string, string> producer, string topic, string value)
    {
        producer.BeginTransaction();
        producer.Produce(topic, new() { Value = value });
        producer.Flush(PlatformFixture.Limit);
    }

    private List<string> Read(string topic, IsolationLevel isolation)
    {
        var consumer = NewConsumer(config => config.IsolationLevel = isolation);
        consumer.AssignFirst(topic);
        return consumer.ValuesToEnd();
    }
}
