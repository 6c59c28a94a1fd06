namespace Platform.Testing;

/// <summary>Recordings of Apache Kafka Connect and Debezium, and published connector configs. They belong to other projects, so they are
/// not in this repository.</summary>
public static class ConnectContract
{
    /// <summary>The environment variable that names their directory.</summary>
    public const string Variable = "TEST_CONNECT_CONTRACT";

    /// <summary>The full path of a file, such as <c>oracle/examples/transforms.jsonl</c>.</summary>
    public static string PathOf(string name) => Path.Combine(
        Environment.GetEnvironmentVariable(Variable) ?? throw new InvalidOperationException($"Set {Variable}."), name);
}
