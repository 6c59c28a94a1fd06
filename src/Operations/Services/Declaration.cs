using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Operations.Services;

/// <summary>A record of the catalog's topic. Its key is <c>topic/NAME</c> or <c>group/ID</c>.</summary>
/// <param name="Kind">The id of a <see cref="TopicKind"/> or a <see cref="GroupKind"/>.</param>
/// <param name="TopicId">The declaration applies while this topic exists. For a group, it is its service's.</param>
internal sealed record Declaration(string Kind, string TopicId)
{
    public const string TopicPrefix = "topic/";
    public const string GroupPrefix = "group/";

    /// <summary>The latest declarations, by key. The topic must exist.</summary>
    public static async Task<Dictionary<string, Declaration>> ReadAsync(
        AdminClient admin, CancellationToken cancellation)
    {
        var declarations = new Dictionary<string, Declaration>();
        await new StateTopic(TopicKinds.Catalog, admin).ReadToEndAsync(Apply, cancellation);
        return declarations;

        void Apply(ConsumeResult record)
        {
            var key = Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span);
            if (Parse(record.Value) is { } declaration)
                declarations[key] = declaration;
            else
                declarations.Remove(key);
        }
    }

    /// <summary>Writes those of the declarations that differ from the stored ones.</summary>
    public static async Task PublishAsync(
        AdminClient admin, Dictionary<string, Declaration> declarations, CancellationToken cancellation)
    {
        var topic = new StateTopic(TopicKinds.Catalog, admin);
        await topic.OpenAsync(cancellation);
        var changes = declarations.Except(await ReadAsync(admin, cancellation)).ToList();
        if (changes.Count == 0)
            return;
        // A duplicate does no harm, and older Kafka brokers require another ACL for idempotence.
        var options = ProducerOptions.From(admin.Cluster.Options) with { LingerMs = 0, EnableIdempotence = false };
        var producer = StateTopic.CreateProducer(options);
        try
        {
            foreach (var (key, declaration) in changes)
            {
                var value = JsonSerializer.SerializeToUtf8Bytes(declaration, DeclarationJson.Default.Declaration);
                var record = new ProducerRecord(topic.Name, value, Encoding.UTF8.GetBytes(key)) { Partition = 0 };
                await SendAsync(record).WaitAsync(cancellation);
            }
        }
        finally
        {
            await producer.CloseAsync(TimeSpan.Zero);
        }

        // AsTask would continue on the thread pool, outside the simulator.
        async Task SendAsync(ProducerRecord record) => await producer.SendAsync(record, cancellation);
    }

    private static Declaration? Parse(ReadOnlyMemory<byte>? value)
    {
        try
        {
            return value is { } json ? JsonSerializer.Deserialize(json.Span, DeclarationJson.Default.Declaration) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Declaration))]
internal sealed partial class DeclarationJson : JsonSerializerContext;
