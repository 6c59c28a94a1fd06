namespace Platform.Testing;

/// <summary>Recordings of Apache Kafka Connect and Debezium, and published connector configs. They belong to other projects, so they are
/// not in this repository.</summary>
public static class ConnectContract
{
    /// <summary>The directory that <c>TEST_CONNECT_CONTRACT</c> names, or null.</summary>
    public static string? Directory { get; } = Environment.GetEnvironmentVariable("TEST_CONNECT_CONTRACT") is { Length: > 0 } path ? path : null;

    /// <summary>Why tests that need the recordings are skipped, or null.</summary>
    public static string? SkipReason => Directory is null ? "TEST_CONNECT_CONTRACT does not name the directory with the Kafka Connect recordings" : null;

    /// <summary>The full path of a file, such as <c>oracle/examples/transforms.jsonl</c>.</summary>
    public static string PathOf(string name) => Path.Combine(Directory ?? throw new InvalidOperationException(SkipReason), name);
}
