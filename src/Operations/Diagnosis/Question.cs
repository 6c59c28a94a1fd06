namespace Platform.Operations.Diagnosis;

/// <summary>What somebody wants explained. It stands in the address, so that a link asks the same.</summary>
/// <param name="Kind">What is asked about.</param>
/// <param name="Subject">Which one of these; empty for the cluster as a whole.</param>
public sealed record Question(string Kind, string Subject = "")
{
    public const string LagKind = "lag";
    public const string CopiesKind = "copies";
    public const string BrokerKind = "broker";
    public const string BalanceKind = "balance";

    // Neither is changed by its way into an address, and no topic has the second one in its name.
    private const char BeforeSubject = '.';
    private const char BeforePartition = '~';

    /// <summary>Why are copies missing, or not there yet?</summary>
    public static Question Copies { get; } = new(CopiesKind);

    /// <summary>Why do some brokers do more than others?</summary>
    public static Question Balance { get; } = new(BalanceKind);

    /// <summary>Why does a group lag?</summary>
    public static Question Lag(string group) => new(LagKind, group);

    /// <summary>Why are copies of a topic missing?</summary>
    public static Question CopiesOf(string topic) => new(CopiesKind, topic);

    /// <summary>The same for one partition.</summary>
    public static Question CopiesOf(string topic, int partition) => new(CopiesKind, $"{topic}{BeforePartition}{partition}");

    /// <summary>Why is a broker down, or lacks copies?</summary>
    public static Question Broker(int id) => new(BrokerKind, $"{id}");

    /// <summary>Reads what stands in an address.</summary>
    public static Question? Parse(string? text) => string.IsNullOrEmpty(text) ? null
        : text.IndexOf(BeforeSubject, StringComparison.Ordinal) is var end and > 0 ? new(text[..end], text[(end + 1)..]) : new(text);

    /// <summary>The subject as people know it.</summary>
    public string Name => Subject.Replace(BeforePartition, '-');

    /// <inheritdoc/>
    public override string ToString() => Subject.Length == 0 ? Kind : $"{Kind}{BeforeSubject}{Subject}";
}
