using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>The configs that the JDBC source and sink share.</summary>
internal static class JdbcKeys
{
    /// <summary>A config with this prefix is a parameter of the URL.</summary>
    public const string ConnectionPrefix = "connection.";

    public static readonly ConfigKey<string> Url =
        ConfigKey.String("connection.url", "The JDBC URL: jdbc:postgresql://host/database, jdbc:mysql://host/database, jdbc:mariadb://… or jdbc:sqlite:file.");

    public static readonly ConfigKey<string?> User =
        ConfigKey.OptionalString("connection.user", "The database user.") with { Aliases = ["connection.username"], Importance = Importance.High };

    public static readonly ConfigKey<string?> Password =
        ConfigKey.Password("connection.password", "The user's password.") with { Importance = Importance.High };

    public static readonly ConfigKey<TimeZoneInfo> TimeZone = ConfigKey
        .String("db.timezone", "The time zone of times and timestamps that have none in the database. It never moves a date.", "UTC")
        .Select(id => TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) ? zone : throw new FormatException("Use a zone such as UTC or Europe/Paris"))
        .WithAliases("use.time.zone", "database.time_zone");

    public static readonly ConfigKey Credentials = UnsupportedConfig.Declare("jdbc.credentials.provider.class", "Use a config provider.",
        "io.confluent.connect.jdbc.util.DefaultJdbcCredentialsProvider");

    /// <summary>Reports a server that rejects the configs. The task retries one that is unreachable.</summary>
    public static async ValueTask<IReadOnlyList<ConfigException>> CheckConnectionAsync(PluginContext context, CancellationToken cancellation)
    {
        var dialect = SqlDialect.For(context);
        // Opening would create the file, possibly on a worker that never runs the task.
        if (dialect is SqliteDialect)
            return [];
        try
        {
            await using var connection = await dialect.OpenAsync(timeoutSeconds: 30, cancellation);
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error))
        {
            if (!DatabaseErrors.IsTransient(error))
                return [new(DatabaseErrors.IsAuthenticationFailure(error) ? Password.Name : Url.Name, $"The database rejected the connector: {error.Message}")];
        }
        return [];
    }
}
