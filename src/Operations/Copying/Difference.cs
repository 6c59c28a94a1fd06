using System.Text.Json;
using System.Text.Json.Serialization;

namespace Platform.Operations.Copying;

/// <summary>The area of a <see cref="Difference"/>. The names are stored, and are values of a metric's label.</summary>
internal enum DifferenceKind
{
    /// <summary>Also a kind that a worker of another release has reported.</summary>
    Other,
    Records,
    Topic,
    Config,
    Group,
    Acl,
    Quota,
    User,
    Schema,
    EncryptionKey,
    Exporter,
    Service,
    Permission,
}

/// <summary>The promotions that cannot finish while a <see cref="Difference"/> lasts. The names are stored.</summary>
internal enum Blocks
{
    Nothing,

    /// <summary>Those that do not allow inexact offsets.</summary>
    ExactPromotion,

    /// <summary>Those that leave no mirror topic.</summary>
    FullPromotion,

    AnyPromotion,
}

/// <summary>Something that the target of a link would lack after a failover (ADR 43).</summary>
/// <param name="Kind">Its area.</param>
/// <param name="Description">The cause and the remedy. It is only displayed.</param>
internal sealed record Difference(
    [property: JsonConverter(typeof(StoredNames<DifferenceKind>))] DifferenceKind Kind, string Description)
{
    private const int NamesPerLine = 10;

    /// <summary>The name of the topic, group, subject or config. Null unless it is about exactly one.</summary>
    public string? Resource { get; init; }

    /// <summary>The only mirror topic that it affects. Null if it affects the whole link.</summary>
    public string? MirrorTopic { get; init; }

    [JsonConverter(typeof(StoredNames<Blocks>))]
    public Blocks Blocks { get; init; }

    /// <summary>Whether a healthy link has it too, by design or by its configs. It then raises no alert.</summary>
    public bool IsExpected { get; init; }

    /// <summary>Whether a task has seen it for longer than the restart of a broker or a registry takes.</summary>
    public bool IsLasting { get; init; }

    /// <summary>Applies a statement to names, with as many differences as keep each line short.</summary>
    public static IEnumerable<Difference> ForNames(DifferenceKind kind, string statement, IEnumerable<string> names) =>
        names.Distinct().Order(StringComparer.Ordinal).Chunk(NamesPerLine).Select(chunk =>
            new Difference(kind, $"{statement}: {string.Join(", ", chunk)}")
            {
                Resource = chunk.Length == 1 ? chunk[0] : null,
            });

    /// <summary>One line for all mirror topics that have the same difference.</summary>
    public static IEnumerable<string> Summarize(IEnumerable<Difference> differences)
    {
        foreach (var same in differences.GroupBy(one => (one with { MirrorTopic = null }).ToString()))
        {
            var topics = same.Select(one => one.MirrorTopic).OfType<string>().ToList();
            yield return topics.Count == 0 ? same.Key : $"{Words.Names(topics)}: {same.Key}";
        }
    }

    /// <summary>Whether it keeps a promotion with these options from finishing.</summary>
    public bool Prevents(bool promotesAllTopics, bool allowsInexactOffsets) => Blocks switch
    {
        Blocks.ExactPromotion => !allowsInexactOffsets,
        Blocks.FullPromotion => promotesAllTopics,
        _ => Blocks == Blocks.AnyPromotion,
    };

    /// <summary>The line that the commands, the dashboard and the alerts show.</summary>
    public override string ToString()
    {
        var prefix = MirrorTopic is null ? "" : $"{MirrorTopic}: ";
        var suffix = Blocks switch
        {
            Blocks.ExactPromotion => " (blocks an exact promotion)",
            Blocks.FullPromotion => " (blocks a promotion of all topics)",
            Blocks.AnyPromotion => " (blocks a promotion)",
            _ => "",
        };
        return prefix + Description + suffix;
    }
}

/// <summary>The names of an enum in reports, JSON output and metrics, such as encryption-key.</summary>
internal sealed class StoredNames<T> : JsonConverter<T> where T : struct, Enum
{
    private static readonly Dictionary<string, T> Values = Enum.GetValues<T>().ToDictionary(Of);

    public static string Of(T value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    // A name from a later release must not make the whole report unreadable.
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Values.GetValueOrDefault(reader.GetString() ?? "");

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Of(value));
}
