namespace Platform.Testing;

/// <summary>The locations of the programs that <c>tests/setup.sh</c> installs.</summary>
public static class Tools
{
    /// <summary>Debian's interpreter. Another Python on PATH would not find Debian's packages.</summary>
    public const string Python = "/usr/bin/python3";

    /// <summary>The host that runs the tests, which need not be on PATH.</summary>
    public static string Dotnet { get; } = Variable("DOTNET_HOST_PATH") ?? "dotnet";

    /// <summary>The headless shell needs a quarter of the CPU time of the full browser.</summary>
    public static string Chromium { get; } = Variable("CHROMIUM_PATH") ?? "/usr/bin/chromium-headless-shell";

    /// <summary>A conda environment with Helm, kubectl and the control plane.</summary>
    public static string Kubernetes { get; } = Variable("TEST_KUBERNETES") ?? CondaEnvironment("kubernetes");

    /// <summary>A conda environment with OpenSearch.</summary>
    public static string OpenSearch { get; } = Variable("TEST_OPENSEARCH") ?? CondaEnvironment("opensearch");

    /// <summary>A conda environment with the MySQL server. Debian has only MariaDB.</summary>
    public static string MySql { get; } = Variable("TEST_MYSQL") ?? CondaEnvironment("mysql");

    /// <summary>A conda environment with PostgreSQL 17 or later, which has failover slots.</summary>
    public static string PostgreSql { get; } = Variable("TEST_POSTGRESQL") ?? CondaEnvironment("postgresql");

    public static bool IsOnPath(string program) => (Variable("PATH") ?? "").Split(Path.PathSeparator)
        .Append("/usr/sbin").Any(directory => File.Exists(Path.Combine(directory, program)));

    // OpenSearch does not run as root, so root's environments must be readable by another user.
    private static string CondaEnvironment(string name) =>
        $"{(Environment.IsPrivilegedProcess ? "/var/cache" : $"{Variable("HOME")}/.cache")}/platform-tests/{name}";

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
