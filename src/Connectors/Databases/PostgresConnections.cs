using Npgsql;

namespace Platform.Connectors.Databases;

/// <summary>The connection settings that all PostgreSQL connectors share.</summary>
internal static class PostgresConnections
{
    private const int KeepAliveSeconds = 30;

    public static NpgsqlConnectionStringBuilder WithDefaults(this NpgsqlConnectionStringBuilder builder)
    {
        builder.ApplicationName ??= "Platform Connect";
        // A task keeps its connection, and a pool would keep it open after the task has stopped.
        builder.Pooling = false;
        builder.TcpKeepAlive = true;
        builder.TcpKeepAliveTime = KeepAliveSeconds;
        builder.GssEncryptionMode = GssEncryptionMode.Disable;
        return builder;
    }

    /// <exception cref="ArgumentException">libpq has no such mode.</exception>
    public static SslMode ParseSslMode(string mode) => Enum.Parse<SslMode>(mode.Replace("-", "", StringComparison.Ordinal), ignoreCase: true);
}
