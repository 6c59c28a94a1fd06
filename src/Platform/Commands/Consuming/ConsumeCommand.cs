using Platform.Client;
using Platform.Client.Consuming;

namespace Platform.Commands.Consuming;

/// <summary>`platform consume`: prints records as values, through a template, or as JSON lines.</summary>
internal static class ConsumeCommand
{
    private const string Classic = "classic";
    private const string ReadCommitted = "read_committed";

    // Fetch responses are large objects, which the GC collects rarely. Their size determines the peak memory.
    private const int FetchMaxBytes = 2 << 20;

    private static readonly Argument<string> Topic = new("topic") { Description = "Name of the topic." };
    private static readonly Option<long?> MaxMessages = new("--max-messages", "-n") { Description = "Exit after this many records." };

    private static readonly Option<bool> ToEnd = new("--to-end", "-e")
    {
        Description = "Exit at the offsets that were the latest when the command started. Starts at the first record unless another start is specified.",
    };

    private static readonly Option<string?> Group = new("--group", "-g") { Description = "Consume as a member of this consumer group, and commit offsets." };
    private static readonly Option<string?> ShareGroup = new("--share-group")
    {
        Description = "Consume as a member of this share group. Each record is delivered to one member, and is accepted after it is printed.",
    };

    private static readonly Option<string> Protocol = new Option<string>("--group-protocol")
    {
        Description = "Rebalance protocol for --group: classic (a member assigns the partitions) or consumer (the broker assigns them).",
        DefaultValueFactory = _ => Classic,
    }.AcceptOnlyFromAmong(Classic, "consumer");

    private static readonly Option<string> Isolation = new Option<string>("--isolation-level")
    {
        Description = "read_committed hides aborted and open transactions. Default: read_committed with --to-end, otherwise read_uncommitted.",
    }.AcceptOnlyFromAmong(ReadCommitted, "read_uncommitted");

    private static readonly Option<int?> Partition = new("--partition", "-p") { Description = "Consume only this partition." };
    private static readonly Option<string?> Format = new("--format", "-f") { Description = $"Template for each record: {RecordTemplate.Placeholders}." };
    private static readonly Option<string?> KeySeparator = new("--key-separator", "-K")
    {
        Description = "Print the key before the value, with this separator.",
    };
    private static readonly Option<bool> Decode = new("--decode") { Description = "Print Avro, Protobuf and JSON Schema keys and values as JSON." };
    private static readonly Option<FileInfo?> OutputFile = new("--output") { Description = "File to create or overwrite, instead of standard output." };

    /// <summary>The verb.</summary>
    public static Command Create() => ClientCommand.For("consume", "Print the records of a topic.", RunAsync,
        Topic, StartOffsets.FromBeginning, StartOffsets.Last, StartOffsets.FromTime, StartOffsets.Offset, Partition, ToEnd, MaxMessages, Isolation,
        Group, Protocol, ShareGroup, Format, KeySeparator, Decode, Connection.SchemaRegistry, OutputFile);

    private static async Task RunAsync(ClientOptions client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        CheckOptions(parsed, output);
        var template = output.IsJson ? null : RecordTemplate.For(parsed.GetValue(Format), parsed.GetValue(KeySeparator));
        var maxRecords = parsed.GetValue(MaxMessages) ?? long.MaxValue;
        output.IsEndless = !parsed.Has(MaxMessages) && !parsed.GetValue(ToEnd);
        using var registry = parsed.GetValue(Decode) ? new Connection(parsed).OpenRegistry() : null;
        await using var printer = new RecordPrinter(template, registry is null ? null : new RecordDecoder(registry), parsed.GetValue(OutputFile));
        if (parsed.GetValue(ShareGroup) is { } shareGroup)
        {
            await SharedConsumption.PrintAsync(client, shareGroup, parsed.GetValue(Topic)!, maxRecords, printer, cancellation);
            return;
        }
        var options = Options(client, parsed);
        await using var consumer = new KafkaConsumer(options);
        var ends = await StartAsync(consumer, options, parsed, cancellation);
        var reader = new BoundedReader(consumer, ends);
        await PrintAsync(reader, parsed.Has(Group) ? consumer : null, printer, maxRecords, cancellation);
    }

    private static void CheckOptions(ParseResult parsed, Output output)
    {
        if (parsed.GetValue(StartOffsets.Offset) >= 0 && !parsed.Has(Partition))
            throw new CommandException("--offset needs --partition");
        if (parsed.Has(Group) && parsed.Has(Partition))
            throw new CommandException("--group cannot be combined with --partition, because the group assigns the partitions");
        if (parsed.GetValue(ShareGroup) is { } shared && (parsed.Has(Group) || parsed.Has(Partition) || parsed.GetValue(StartOffsets.FromBeginning)))
            throw new CommandException("--share-group cannot be combined with --group, --partition or --from-beginning. "
                + $"To start at the first record, run 'platform configs alter --group {shared} --set share.auto.offset.reset=earliest'");
        parsed.AllowOneOf(StartOffsets.Last, StartOffsets.FromTime, StartOffsets.Offset, Group, ShareGroup);
        parsed.AllowOneOf(StartOffsets.Last, StartOffsets.FromTime, StartOffsets.FromBeginning);
        parsed.AllowOneOf(ShareGroup, ToEnd);
        parsed.AllowOneOf(ShareGroup, Isolation);
        parsed.AllowOneOf(Format, KeySeparator);
        parsed.Require(!output.IsJson, "text output; remove --json", Format, KeySeparator);
        parsed.Require(parsed.GetValue(Decode), Decode.Name, Connection.SchemaRegistry);
    }

    private static ConsumerOptions Options(ClientOptions client, ParseResult parsed)
    {
        var isCommitted = parsed.Has(Isolation) ? parsed.GetValue(Isolation) == ReadCommitted : parsed.GetValue(ToEnd);
        // This also applies if retention deletes the next record: a reader that is behind continues with the oldest one.
        var readsHistory = parsed.GetValue(StartOffsets.FromBeginning) || parsed.GetValue(ToEnd) || StartOffsets.AreGiven(parsed);
        return ConsumerOptions.From(client) with
        {
            GroupId = parsed.GetValue(Group),
            GroupProtocol = parsed.GetValue(Protocol) == Classic ? GroupProtocol.Classic : GroupProtocol.Consumer,
            AutoOffsetReset = readsHistory ? AutoOffsetReset.Earliest : AutoOffsetReset.Latest,
            IsolationLevel = isCommitted ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted,
            AllowAutoCreateTopics = false,
            FetchMaxBytes = FetchMaxBytes,
        };
    }

    /// <summary>Subscribes or assigns, and seeks. Returns the end offsets for --to-end.</summary>
    private static async Task<Dictionary<TopicPartition, long>?> StartAsync(
        KafkaConsumer consumer, ConsumerOptions options, ParseResult parsed, CancellationToken cancellation)
    {
        var topic = parsed.GetValue(Topic)!;
        if (parsed.Has(Group))
            consumer.Subscribe([topic]);
        // A group member may wait for a topic that does not exist yet.
        if (parsed.Has(Group) && !parsed.GetValue(ToEnd))
            return null;
        await using var admin = ClientCommand.Admin(options);
        var offsets = await TopicOffsets.OpenAsync(admin, topic, parsed.GetValue(Partition), options.IsolationLevel, cancellation);
        var ends = parsed.GetValue(ToEnd) ? await offsets.EndsAsync(cancellation) : null;
        if (ends is not null)
            await offsets.WarnOfOpenTransactionsAsync(cancellation);
        if (parsed.Has(Group))
            return ends;
        consumer.Assign(offsets.Partitions);
        foreach (var (partition, offset) in await StartOffsets.FindAsync(parsed, offsets, options, cancellation))
            consumer.Seek(partition, offset);
        return ends;
    }

    private static async Task PrintAsync(BoundedReader reader, KafkaConsumer? member, RecordPrinter printer, long left, CancellationToken cancellation)
    {
        // An empty topic still gives an output file.
        printer.Flush();
        while (left > 0 && !reader.IsAtEnd)
        {
            var records = await reader.PollAsync(cancellation);
            var printed = new Dictionary<TopicPartition, OffsetAndMetadata>();
            foreach (var record in records.Take((int)Math.Min(left, int.MaxValue)))
            {
                await printer.PrintAsync(record, cancellation);
                if (member is not null)
                    printed[record.TopicPartition] = new OffsetAndMetadata(record.Offset + 1, record.LeaderEpoch);
                left--;
            }
            if (!printer.Flush())
                return;
            // Only what was printed is committed: a reader that stops here continues with the next record.
            if (member is not null && printed.Count > 0)
                await member.CommitAsync(printed, cancellation);
        }
    }
}
