namespace Platform.Commands;

/// <summary>`platform transactions`: what is open, for how long, and how to end what nobody else ends.</summary>
internal static class TransactionsCommand
{
    private static readonly Argument<string> Id = new("transactional-id") { Description = "The transactional id." };
    private static readonly Option<string?> IdOption = new("--transactional-id")
    {
        Description = "Abort the transaction of this transactional id, and fence its producer.",
    };

    private static readonly Option<string[]> State = new("--state") { Description = "Only transactions in this state, such as Ongoing; may be repeated." };
    private static readonly Option<long[]> ProducerId = new("--producer-id") { Description = "Only transactions of this producer id; may be repeated." };
    private static readonly Option<long> OpenFor = new("--open-for-ms")
    {
        Description = "Only transactions that have been running for longer than this many milliseconds.",
        DefaultValueFactory = _ => -1,
    };

    private static readonly Option<string?> Pattern = new("--pattern") { Description = "Only transactional ids that fully match this regular expression." };
    private static readonly Option<string?> Topic = new("--topic", "-t") { Description = "Name of the topic." };
    private static readonly Option<int?> Partition = new("--partition", "-p") { Description = "Partition number." };
    private static readonly Option<long?> StartOffset = new("--start-offset") { Description = "First offset of the transaction, as shown by find-hanging." };
    private static readonly Option<int> MaxTimeout = new("--max-transaction-timeout")
    {
        Description = "Check only transactions that have been open for longer than this many minutes.",
        DefaultValueFactory = _ => TransactionRepair.DefaultMaxTimeoutMinutes,
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("transactions", "List, describe and abort transactions, and find hanging ones.")
    {
        ClientCommand.ForAdmin("list", "List the transactional ids.", ListAsync, State, ProducerId, OpenFor, Pattern),
        ClientCommand.ForAdmin("describe", "Show the state and partitions of a transactional id.", DescribeAsync, Id),
        ClientCommand.ForAdmin("abort", "Abort a transaction by --transactional-id, or by --topic, --partition and --start-offset. "
            + "A hanging one gets an abort marker. A live one is aborted in all its partitions, and its producer is fenced.",
            AbortAsync, IdOption, Topic, Partition, StartOffset),
        ClientCommand.ForAdmin("find-hanging", "Find open transactions that are unknown to their coordinator. "
            + "They block read_committed consumers indefinitely.",
            FindHangingAsync, Topic, Partition, MaxTimeout),
    };

    private static async Task ListAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var filter = new TransactionFilter(
            parsed.GetValue(State), parsed.GetValue(ProducerId), parsed.GetValue(OpenFor), parsed.GetValue(Pattern));
        output.Rows(await admin.ListTransactionsAsync(filter, cancellation),
            ("TRANSACTIONAL ID", t => t.TransactionalId), ("COORDINATOR", t => t.CoordinatorId),
            ("PRODUCER ID", t => t.ProducerId), ("STATE", t => t.State));
    }

    private static async Task DescribeAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var found = await admin.DescribeTransactionAsync(parsed.GetValue(Id)!, cancellation);
        output.Rows([new
        {
            found.TransactionalId,
            found.CoordinatorId,
            found.ProducerId,
            found.ProducerEpoch,
            found.State,
            found.TimeoutMs,
            found.IsTwoPhase,
            StartTime = found.StartTimeMs < 0 ? (DateTimeOffset?)null : DateTimeOffset.FromUnixTimeMilliseconds(found.StartTimeMs),
            Partitions = found.Partitions.Select(p => p.ToString()).ToList(),
        }],
            ("TRANSACTIONAL ID", t => t.TransactionalId), ("COORDINATOR", t => t.CoordinatorId), ("PRODUCER ID", t => t.ProducerId),
            ("EPOCH", t => t.ProducerEpoch), ("STATE", t => t.State), ("TIMEOUT MS", t => t.IsTwoPhase ? "none" : t.TimeoutMs),
            ("STARTED", t => t.StartTime?.ToString("u")), ("PARTITIONS", t => string.Join(' ', t.Partitions)));
    }

    private static async Task AbortAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        if (parsed.GetValue(IdOption) is { } id)
        {
            await TransactionRepair.AbortAsync(admin, id, cancellation);
            output.Done($"aborted the transaction of {id}", new { TransactionalId = id, Aborted = true });
            return;
        }
        if (parsed.GetValue(Topic) is not { } topic || parsed.GetValue(Partition) is not { } number || parsed.GetValue(StartOffset) is not { } start)
            throw new CommandException("specify the transaction: --transactional-id, or --topic with --partition and --start-offset");
        var partition = new TopicPartition(topic, number);
        var producer = await TransactionRepair.AbortAsync(admin, partition, start, cancellation);
        output.Done($"aborted the transaction of producer {producer.ProducerId} in {partition}",
            new { topic, partition = number, producer.ProducerId, producer.ProducerEpoch, Aborted = true });
    }

    private static async Task FindHangingAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (found, unknown) = await TransactionRepair.FindHangingAsync(
            admin, parsed.GetValue(Topic), parsed.GetValue(Partition), parsed.GetValue(MaxTimeout), cancellation);
        output.Rows(found,
            ("TOPIC", h => h.Topic), ("PARTITION", h => h.Partition), ("PRODUCER ID", h => h.ProducerId), ("EPOCH", h => h.ProducerEpoch),
            ("COORDINATOR EPOCH", h => h.CoordinatorEpoch), ("START OFFSET", h => h.StartOffset),
            ("LAST RECORD", h => h.LastTimestamp?.ToString("u")));
        if (unknown.Count > 0)
            throw new UnfinishedException($"could not check {PartitionNames.InWords(unknown)} for hanging transactions, because the leader did not respond. "
                + $"'platform topics describe {unknown[0].Topic}' shows the leader");
    }
}
