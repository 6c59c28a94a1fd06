using System.Text;
using Platform.Client;
using Platform.Client.Producing;
using Platform.Commands.Producing.Csv;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Serialization.Values;

namespace Platform.Commands.Producing;

/// <summary>`platform produce`: sends lines, JSON records or CSV rows to a topic.</summary>
internal static class ProduceCommand
{
    private const string Lines = "lines";
    private const string Json = "json";
    private const string Csv = "csv";

    private static readonly Argument<string> Topic = new("topic") { Description = "Name of the topic." };
    private static readonly Option<FileInfo?> InputFile = new("--file") { Description = "File to read instead of standard input." };

    private static readonly Option<string> InputFormat = new Option<string>("--input-format")
    {
        Description = "lines: one value on each line. json: the output of consume --json. csv: a table with a header row.",
        DefaultValueFactory = _ => Lines,
    }.AcceptOnlyFromAmong(Lines, Json, Csv);

    private static readonly Option<string?> InputEncoding = new("--encoding") { Description = "Encoding of input that is not UTF-8, such as windows-1252." };
    private static readonly Option<long> FromLine = new("--from-line") { Description = "Skip the records before this line, to continue after an error." };

    private static readonly Option<string?> KeySeparator = new("--key-separator", "-K")
    {
        Description = "Separator between key and value, such as : or \\t. Without it, records have no key.",
    };

    private static readonly Option<bool> Tombstones = new("--tombstones", "-Z") { Description = "Send the empty value of a line as null." };
    private static readonly Option<string[]> Header = new("--header", "-H") { Description = "Header to add to each record, as name=value; may be repeated." };
    private static readonly Option<int?> Partition = new("--partition", "-p") { Description = "Send all records to this partition." };
    private static readonly Option<bool> Repartition = new("--repartition") { Description = "Ignore the partitions in JSON input, and assign records by key." };
    private static readonly SubjectOptions KeySubject = new(RecordPart.Key);
    private static readonly SubjectOptions ValueSubject = new(RecordPart.Value, "--subject");

    private static readonly Option<string> Compression = new("--compression", "-z")
    {
        Description = "Compression codec: none, gzip, snappy, lz4 or zstd.",
        DefaultValueFactory = _ => "none",
        CompletionSources = { "none", "gzip", "snappy", "lz4", "zstd" },
    };

    private static readonly Option<string> AcksOption = new("--acks")
    {
        Description = "all, 1 or 0.",
        DefaultValueFactory = _ => "all",
    };

    /// <summary>The verb.</summary>
    public static Command Create() => ClientCommand.For("produce", "Send lines, JSON records or CSV rows to a topic.", RunAsync,
    [
        Topic, InputFile, InputFormat, InputEncoding, FromLine, KeySeparator, Tombstones, Header, Partition, Repartition, .. CsvOptions.All,
        .. ValueSubject.All, .. KeySubject.All, Connection.SchemaRegistry, Compression, AcksOption,
    ]);

    private static async Task RunAsync(ClientOptions client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        CheckOptions(parsed);
        var topic = parsed.GetValue(Topic)!;
        var deliveries = new Deliveries();
        await using var sender = new RecordSender(ProducerSettings.From(client, parsed.GetValue(AcksOption)!, parsed.GetValue(Compression)!), deliveries);
        var registry = new Lazy<SchemaRegistryClient>(() => new Connection(parsed).OpenRegistry());
        try
        {
            await using var file = parsed.GetValue(InputFile)?.OpenRead();
            using var progress = new LoadProgress(deliveries, file);
            var key = await KeySubject.LoadAsync(parsed, registry, cancellation);
            var value = await ValueSubject.LoadAsync(parsed, registry, cancellation);
            var source = await OpenSourceAsync(file, new SourceContext(topic, key, value, progress.Warn), registry, parsed, cancellation);
            await LoadAsync(source, sender, deliveries, parsed, cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Ctrl-C ends the input. The records before it are still sent and counted.
            await sender.FlushAsync();
        }
        finally
        {
            if (registry.IsValueCreated)
                registry.Value.Dispose();
        }
        deliveries.ThrowIfAnyFailed();
        output.Done($"sent {Output.Count(deliveries.Count, "record")} to {topic}", new { Topic = topic, Records = deliveries.Count });
        cancellation.ThrowIfCancellationRequested();
    }

    private static void CheckOptions(ParseResult parsed)
    {
        var format = parsed.GetValue(InputFormat);
        parsed.Require(format == Lines, $"{InputFormat.Name} {Lines}", KeySeparator, Tombstones);
        parsed.Require(format == Json, $"{InputFormat.Name} {Json}", Repartition);
        parsed.Require(format == Csv, $"{InputFormat.Name} {Csv}", CsvOptions.All);
        parsed.Require(format != Lines || parsed.Has(KeySeparator), KeySeparator.Name, KeySubject.Subject);
        parsed.Require(format != Csv || parsed.Has(CsvOptions.KeyColumnOption), CsvOptions.KeyColumnOption.Name, KeySubject.Subject);
        parsed.Require(format == Json || parsed.Has(KeySubject.Subject) || parsed.Has(ValueSubject.Subject), "a subject", Connection.SchemaRegistry);
        parsed.AllowOneOf(Partition, Repartition);
        if (parsed.GetValue(Partition) < 0)
            throw new CommandException($"{Partition.Name} takes a number from 0");
    }

    private static async Task<IRecordSource> OpenSourceAsync(
        FileStream? file, SourceContext context, Lazy<SchemaRegistryClient> registry, ParseResult parsed, CancellationToken cancellation)
    {
        var format = parsed.GetValue(InputFormat);
        var encoding = parsed.GetValue(InputEncoding) is { } name ? InputText.FindEncoding(name) : null;
        var csvOptions = CsvOptions.From(parsed);
        var input = await InputText.OpenAsync(file ?? Console.OpenStandardInput(), encoding, format == Json, cancellation);
        return format switch
        {
            Json => new JsonSource(input, context, registry),
            Csv => new CsvSource(input, context, csvOptions),
            _ => new LineSource(input, context, parsed.GetValue(KeySeparator), parsed.GetValue(Tombstones)),
        };
    }

    private static async Task LoadAsync(IRecordSource source, RecordSender sender, Deliveries deliveries, ParseResult parsed, CancellationToken cancellation)
    {
        var headers = Array.ConvertAll(parsed.GetValue(Header) ?? [], ParseHeader);
        var fromLine = parsed.GetValue(FromLine);
        var partition = parsed.GetValue(Partition);
        var keepsPartitions = partition is null && !parsed.GetValue(Repartition);
        try
        {
            while (!deliveries.HasFailed && await source.MoveNextAsync(cancellation))
            {
                if (source.Line < fromLine)
                    continue;
                var record = await source.ConvertAsync(cancellation);
                if (!keepsPartitions)
                    record = record with { Partition = partition };
                if (headers.Length > 0)
                    record = record with { Headers = (RecordHeader[])[.. record.Headers.Span, .. headers] };
                await sender.SendAsync(record, source.Line, cancellation);
            }
            await sender.FlushAsync();
        }
        catch (Exception error) when (error is CommandException or DataMismatchException or DecoderFallbackException or RegistryException or IOException)
        {
            await sender.FlushAsync();
            deliveries.ThrowIfAnyFailed();
            var sent = deliveries.SentBefore;
            throw error switch
            {
                CommandException => new CommandException($"{error.Message}; {sent}"),
                DataMismatchException => InputError.At(source.Line, $"{error.Message}; {sent}"),
                DecoderFallbackException => new CommandException($"the input is not valid in its encoding after line {source.Line}; {sent}"),
                _ => new UnfinishedException($"line {source.Line}: {error.Message}; {sent}"),
            };
        }
    }

    // A name alone gives a null value, as in kcat.
    private static RecordHeader ParseHeader(string text) => text.Split('=', 2) switch
    {
        [{ Length: > 0 } name, var value] => new RecordHeader(name, Encoding.UTF8.GetBytes(value)),
        [{ Length: > 0 } name] => new RecordHeader(name, (byte[]?)null),
        _ => throw new CommandException($"{Header.Name} takes name=value, not '{text}'"),
    };
}
