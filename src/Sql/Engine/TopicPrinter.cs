using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Platform.Operations.Services;
using Platform.Protocol.Records;
using Platform.Serialization.Mapping;
using Platform.Serialization.Registry;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams.Records;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Runs PRINT. It shows data with a registered schema as JSON, text as it is, and anything else in hexadecimal.</summary>
internal sealed class TopicPrinter(SchemaRegistryClient? registry, SqlCaller caller, ClientQueries queries)
{
    // Anyone who can produce can put any schema id into a record, and its JSON would reveal the fields of that schema.
    private readonly SchemaRegistryClient? _restricted = CallerSchemas.Restrict(registry, caller);
    private readonly Dictionary<SchemaTag, bool> _isReadable = [];

    public async Task RunAsync(PrintTopic print, IResultSink sink, CancellationToken cancellation)
    {
        var topic = await new CallerCluster(caller, registry: null).DescribeTopicAsync(print.Topic, cancellation)
            ?? throw new SqlException($"The topic '{print.Topic}' does not exist. Topic names are case-sensitive, and SHOW TOPICS lists them.", print.Position);
        await caller.RequireAsync(AclOperation.Read, [topic.Name], cancellation);
        await using var input = new TransientInput(caller.Client, queries.Buffers, needsAllPartitions: false);
        var snapshot = await TopicSnapshot.TakeAsync(input.Fetcher.Admin, topic.Name, cancellation);
        foreach (var (partition, range) in snapshot.Ranges)
            input.Add(partition, print.FromBeginning ? range.Start : range.End);
        await sink.WriteTextAsync("", cancellation);
        var remaining = print.Limit ?? long.MaxValue;
        for (var seen = 0L; remaining > 0; seen++)
        {
            var record = await NextAsync(input, cancellation);
            if (seen % Math.Max(1, print.Interval) != 0)
                continue;
            var time = new Timestamp(Math.Max(0, record.Timestamp) / 1_000, (int)(Math.Max(0, record.Timestamp) % 1_000) * 1_000_000);
            var write = sink.WriteTextAsync($"rowtime: {time}, key: {await ShowAsync(record.Key, cancellation)}, "
                + $"value: {await ShowAsync(StoredSecrets.Hide(record.Value), cancellation)}, partition: {record.TopicPartition.Partition}\n", cancellation);
            await queries.WaitForClientAsync(write, input.Release);
            remaining--;
        }
    }

    public static bool IsText(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)8);

    private static async Task<RawRecord> NextAsync(TransientInput input, CancellationToken cancellation)
    {
        while (true)
        {
            if (input.Buffers.FirstOrDefault(static buffer => buffer.Records.Count > 0) is { } filled)
                return input.Take(filled);
            await input.PollAsync(Timeout.InfiniteTimeSpan, cancellation);
        }
    }

    private async Task<string> ShowAsync(ReadOnlyMemory<byte>? data, CancellationToken cancellation)
    {
        if (data is not { } bytes)
            return "<null>";
        if (await DecodeAsync(bytes, cancellation) is { } json)
            return json;
        return IsText(bytes.Span) ? Encoding.UTF8.GetString(bytes.Span) : $"0x{Convert.ToHexString(bytes.Span)}";
    }

    private async Task<string?> DecodeAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        // A small BIGINT key also starts with zero bytes, but no schema has the id 0.
        if (registry is null || SchemaTag.Read(bytes.Span, default, SchemaTag.ValueHeader, out var tagBytes) is not { Id: > 0 } tag)
            return null;
        try
        {
            if (!await MayReadAsync(tag, cancellation))
                return null;
            var codec = (await registry.GetCodecAsync(tag, cancellation: cancellation)).Codec;
            var json = new ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(json, Formats.JsonValues.Compact))
                codec.ToJson(bytes[tagBytes..], writer, JsonStyle.Plain);
            return Encoding.UTF8.GetString(json.WrittenSpan);
        }
        catch (Exception error) when (error is RegistryException or DataMismatchException)
        {
            return null;
        }
    }

    // As in the REST proxy, decoding needs no permission for the references of a schema.
    private async Task<bool> MayReadAsync(SchemaTag tag, CancellationToken cancellation)
    {
        if (_isReadable.TryGetValue(tag, out var isReadable))
            return isReadable;
        try
        {
            await _restricted!.GetSchemaAsync(tag, cancellation: cancellation);
            return _isReadable[tag] = true;
        }
        catch (SqlServiceException)
        {
            return _isReadable[tag] = false;
        }
    }
}
