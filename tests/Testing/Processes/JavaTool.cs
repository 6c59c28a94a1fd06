namespace Platform.Testing;

/// <summary>Runs Java programs with the jars of the Apache Kafka in KAFKA_HOME.</summary>
public static class JavaTool
{
    /// <summary>A short run would otherwise spend most of its CPU time compiling and verifying classes.</summary>
    public static readonly string[] QuickStartOptions =
    [
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
        "-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote",
    ];

    // On a busy machine, a JVM can need minutes.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(8);

    /// <summary>Null without Apache Kafka.</summary>
    public static string? ClassPath { get; } = FindClassPath();

    public static TestCommand Java(params string[] arguments) =>
        new("java", ["-Xmx512m", .. QuickStartOptions, "-cp", ClassPath!, .. arguments]) { Timeout = Timeout };

    public static string LogLevel(string level) => $"-Dorg.slf4j.simpleLogger.defaultLogLevel={level}";

    /// <summary>Runs a class of org.apache.kafka.tools, and returns its lines.</summary>
    public static async Task<string[]> RunAsync(string name, string? input, params string[] arguments)
    {
        var tool = Java([$"org.apache.kafka.tools.{name}", .. arguments]) with { Input = input };
        var output = await tool.SucceedAsync();
        return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }

    private static string? FindClassPath()
    {
        if (Environment.GetEnvironmentVariable("KAFKA_HOME") is not { Length: > 0 } home)
            return null;
        return new[] { "libs", "lib" }.Select(folder => Path.GetFullPath(Path.Combine(home, folder), Repository.Root))
            .Where(folder => Directory.Exists(folder) && Directory.GetFiles(folder, "kafka-tools-*.jar").Length > 0)
            .Select(folder => Path.Combine(folder, "*")).FirstOrDefault();
    }
}
