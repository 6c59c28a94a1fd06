using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Export;
using Platform.Dashboard.Records.Filters.Expressions;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Dashboard.Records.Writing;
using Platform.Operations.Records;

namespace Platform.Dashboard.Tests.Records;

/// <summary>Reading and writing on a real broker.</summary>
public sealed class BrokerTests : IAsyncLifetime
{
    private const string Topic = "orders";

    private TestCluster _broker = null!;
    private KafkaCluster _cluster = null!;
    private KafkaRecordSource _source = null!;
    private RecordScanner _scanner = null!;
    private RecordWriter _writer = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestCluster.StartAsync(["broker,controller"]);
        _cluster = new KafkaCluster(new ClientOptions { BootstrapServers = _broker.BootstrapServers });
        var admin = new AdminClient(_cluster);
        await admin.CreateTopicsAsync([new NewTopic(Topic, 3, 1)]).ThrowIfAnyFailed();
        _source = new KafkaRecordSource(_cluster, admin);
        _scanner = new RecordScanner(_source, new RecordDecoder(null), [], TimeProvider.System);
        _writer = new RecordWriter(new() { BootstrapServers = _broker.BootstrapServers }, new ContentEncoder(null), _source);
    }

    public async Task DisposeAsync()
    {
        await _writer.DisposeAsync();
        await _cluster.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task What_was_typed_is_read_again_byte_for_byte()
    {
        var draft = new RecordDraft(new TypedContent("42", WriteAs.Int64), new TypedContent("""{"id": 1.10, "name": "💐"}""", WriteAs.Json))
        {
            Partition = 2,
            Headers = [new("source", "console"u8.ToArray()), new("empty", (byte[]?)null)],
        };

        var written = Assert.Single(await _writer.WriteAsync(Topic, [draft]));
        var again = await _writer.WriteAgainAsync(Topic, 2, written.Offset);
        var (first, second) = (await _scanner.FindAsync(Topic, 2, written.Offset), await _scanner.FindAsync(Topic, 2, again.Offset));

        Assert.Equal((2, written.Offset + 1), (again.TopicPartition.Partition, again.Offset));
        Assert.Equal(("42", """{"id": 1.10, "name": "💐"}"""), (first!.Row.Key.Text, first.Row.Value.Text));
        Assert.Equal([new("source", "console"), new("empty", null)], first.Headers);
        Assert.Equal(first.Headers, second!.Headers);
        Assert.Equal((first.Row.Key, first.Row.Value), (second.Row.Key, second.Row.Value));
    }

    [Fact]
    public async Task Null_is_not_the_empty_text()
    {
        await _writer.WriteAsync(Topic, [new RecordDraft(new TypedContent(null), new TypedContent("")) { Partition = 0 }]);
        await _writer.WriteAsync(Topic, [new RecordDraft(new TypedContent(""), new TypedContent(null)) { Partition = 0 }]);

        var rows = await ReadAsync(ScanStart.Oldest);

        Assert.Equal([("null", "empty"), ("empty", "null")], rows.Select(row => (row.Key.Format, row.Value.Format)));
    }

    [Fact]
    public async Task Several_records_are_written_all_or_none()
    {
        RecordDraft[] drafts = [.. Enumerable.Range(0, 20).Select(i => new RecordDraft(new TypedContent($"{i}"), new TypedContent($"{i}", WriteAs.Int32)))];

        var error = await Assert.ThrowsAsync<DraftException>(() =>
            _writer.WriteAsync(Topic, [.. drafts, new RecordDraft(new TypedContent("x"), new TypedContent("x", WriteAs.Int32))]));
        Assert.Equal("value: 'x' is not a valid 32-bit integer", error.Message);
        Assert.Empty(await ReadAsync(ScanStart.Oldest));

        Assert.Equal(20, (await _writer.WriteAsync(Topic, drafts)).Count);
        Assert.Equal(20, (await ReadAsync(ScanStart.Newest, committedOnly: true)).Count);
    }

    [Fact]
    public async Task A_record_that_the_topic_refuses_leaves_none_of_the_others()
    {
        var large = new TypedContent(new string('x', 2_000_000));

        await Assert.ThrowsAsync<KafkaException>(() => _writer.WriteAsync(Topic, [new RecordDraft(new("a"), new("small")), new RecordDraft(new("b"), large)]));

        Assert.Empty(await ReadAsync(ScanStart.Oldest, committedOnly: true));
        await _writer.WriteAsync(Topic, [new RecordDraft(new("a"), new("1")), new RecordDraft(new("b"), new("2"))]);
        Assert.Equal(2, (await ReadAsync(ScanStart.Oldest, committedOnly: true)).Count);
    }

    [Fact]
    public async Task Half_an_emoji_is_refused_rather_than_changed()
    {
        var error = await Assert.ThrowsAsync<DraftException>(() => _writer.WriteAsync(Topic, [new RecordDraft(new(null), new("ab\ud83d"))]));

        Assert.Equal("value: character 3 is an unpaired surrogate; remove or retype it", error.Message);
    }

    [Fact]
    public async Task Records_of_an_aborted_transaction_are_marked()
    {
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = _broker.BootstrapServers, TransactionalId = "test" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(Topic, "gone"u8.ToArray()) { Partition = 0 });
        await producer.AbortTransactionAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(Topic, "kept"u8.ToArray()) { Partition = 0 });
        await producer.CommitTransactionAsync();

        Assert.Equal([("kept", TransactionMark.None), ("gone", TransactionMark.Aborted)],
            (await ReadAsync(ScanStart.Newest)).Select(row => (row.Value.Text, row.Transaction)));
        Assert.Equal(["kept"], (await ReadAsync(ScanStart.Oldest, committedOnly: true)).Select(row => row.Value.Text));
    }

    [Fact]
    public async Task The_end_is_followed()
    {
        await _writer.WriteAsync(Topic, [new RecordDraft(new(null), new("before"))]);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var tail = new RecordTail(_scanner, TimeProvider.System);
        var seen = new List<string>();

        await foreach (var round in tail.FollowAsync(new ScanRequest(Topic, ScanStart.End), RecordRow.With(), limit.Token))
        {
            seen.AddRange(round.Items.Select(row => row.Value.Text));
            if (seen.Count == 3)
                break;
            await _writer.WriteAsync(Topic, [new RecordDraft(new(null), new($"{seen.Count}"))]);
        }

        Assert.Equal(["0", "1", "2"], seen);
    }

    [Fact]
    public async Task An_export_finds_what_the_search_finds()
    {
        await _writer.WriteAsync(Topic, [.. Enumerable.Range(0, 3_000).Select(i => new RecordDraft(new($"{i}"), new($$"""{"n": {{i}}}""")))]);
        var file = new MemoryStream();
        var request = new ScanRequest(Topic, ScanStart.Newest) { Filter = ExpressionParser.Parse("value.n >= 1000") };

        var count = await new RecordExport(_scanner).WriteAsync(request, ExportFormat.Find("ndjson", [])!, long.MaxValue, file, default);

        Assert.Equal(2_000, count);
        Assert.Equal(2_000, Encoding.UTF8.GetString(file.ToArray()).Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct().Count());
    }

    [Fact]
    public async Task A_topic_that_is_not_there_is_an_error() =>
        await Assert.ThrowsAsync<KafkaException>(() => _scanner.ReadAsync(new ScanRequest("nothing", ScanStart.Newest), RecordRow.With()));

    private async Task<IReadOnlyList<RecordRow>> ReadAsync(ScanStart start, bool committedOnly = false) =>
        (await _scanner.ReadAsync(new ScanRequest(Topic, start) { CommittedOnly = committedOnly }, RecordRow.With())).Items;
}
