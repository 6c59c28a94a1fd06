using Npgsql;

namespace Platform.Connectors.Databases;

/// <summary>The connection settings that all PostgreSQL connectors share.</summary>
internal static class PostgresConnections
{
    private const int KeepAliveSeconds = 30;

    public static readonly IReadOnlyList<string> SslModes = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

    public static NpgsqlConnectionStringBuilder WithDefaults(this NpgsqlConnectionStringBuilder builder)
    {
        builder.ApplicationName ??= "Platform Connect";
        // Without one, Npgsql would send the worker's PGPASSWORD to whichever host a connector names.
        if (string.IsNullOrEmpty(builder.Password))
            builder.Password = "(none)";
        // A task keeps its connection, and a pool would keep it open after the task has stopped.
        builder.Pooling = false;
        builder.TcpKeepAlive = true;
        builder.TcpKeepAliveTime = KeepAliveSeconds;
        builder.GssEncryptionMode = GssEncryptionMode.Disable;
        return builder;
    }

    /// <summary>Converts one of <see cref="SslModes"/>.</summary>
    public static SslMode ParseSslMode(string mode) => Enum.Parse<SslMode>(mode.Replace("-", "", StringComparison.Ordinal), ignoreCase: true);
}
