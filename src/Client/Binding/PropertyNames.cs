using Platform.Client.Configuration;

namespace Platform.Client.Binding;

/// <summary>Checks property names, and explains those that the client does not support.</summary>
internal static class PropertyNames
{
    public const string ProducerPrefix = "producer.";
    public const string ConsumerPrefix = "consumer.";

    private const int MaxTypos = 3;

    private static readonly IReadOnlyCollection<string> Producer = NamesReadBy(ClientOptionsReader.ReadProducer);
    private static readonly IReadOnlyCollection<string> Consumer = NamesReadBy(ClientOptionsReader.ReadConsumer);

    private static readonly Dictionary<string, string> Alternatives = new(StringComparer.Ordinal)
    {
        ["key.serializer"] = "Pass the serializer to the producer",
        ["value.serializer"] = "Pass the serializer to the producer",
        ["key.deserializer"] = "Pass the deserializer to the consumer",
        ["value.deserializer"] = "Pass the deserializer to the consumer",
        ["partitioner.class"] = "Set ProducerOptions.Partitioner",
        ["queue.buffering.max.kbytes"] = "Use buffer.memory, in bytes",
        ["socket.timeout.ms"] = "Use request.timeout.ms",
        ["topic.metadata.refresh.interval.ms"] = "Use metadata.max.age.ms",
    };

    /// <summary>Returns null for a valid name. The names of security and registry properties are checked when they are read.</summary>
    public static string? ProblemOf(string name)
    {
        if (name.StartsWith(ProducerPrefix, StringComparison.Ordinal))
            return ProblemOf(name, ProducerPrefix, Producer);
        if (name.StartsWith(ConsumerPrefix, StringComparison.Ordinal))
            return ProblemOf(name, ConsumerPrefix, Consumer);
        if (PropertyGroups.Of(name) != PropertyGroup.Client)
            return null;
        return ProblemOf(name, prefix: "", [.. Producer, .. Consumer, .. PropertyGroups.SerializerNames, "schema.registry.url", "security.protocol"]);
    }

    /// <summary>Returns the known name of which a name is probably a misspelling, or null.</summary>
    public static string? Nearest(string name, IEnumerable<string> known) =>
        EditDistance.Nearest(name, known, Math.Min(MaxTypos, name.Length / 3));

    private static string? ProblemOf(string fullName, string prefix, IReadOnlyCollection<string> known)
    {
        var name = fullName[prefix.Length..];
        if (known.Contains(name) || PropertyGroups.Of(name) == PropertyGroup.Security)
            return null;
        if (Alternatives.TryGetValue(name, out var alternative))
            return $"{fullName} is not supported. {alternative}";
        var similar = Nearest(name, known);
        var problem = $"{fullName} is not a supported {prefix.Replace('.', ' ')}property";
        return similar is null ? $"{problem}. Remove it" : $"{problem}. Did you mean {prefix}{similar}?";
    }

    private static IReadOnlyCollection<string> NamesReadBy(Func<PropertyReader, ClientOptions> read)
    {
        var reader = new PropertyReader([], _ => true);
        read(reader);
        return reader.Known;
    }
}
