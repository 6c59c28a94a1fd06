using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Polls tables or a query of PostgreSQL, MySQL, MariaDB or SQLite.</summary>
[Plugin("io.confluent.connect.jdbc.JdbcSourceConnector", "io.aiven.connect.jdbc.JdbcSourceConnector",
    TaskClass = "io.confluent.connect.jdbc.source.JdbcSourceTask")]
public sealed class JdbcSourceConnector : SourceConnector
{
    private const int ListTimeoutSeconds = 60;

    private static readonly TimeSpan InitialBackoff = TimeSpan.FromMilliseconds(250);

    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. ConfigKey.DeclaredIn(typeof(JdbcKeys)), .. ConfigKey.DeclaredIn(typeof(SourceKeys))];

    public override SourceTask CreateTask(SourceTaskContext context) => new JdbcSourceTask(context, context.Config.Get(SourceKeys.BatchSize));

    /// <summary>Only an incrementing column gives each row a position of its own.</summary>
    public override bool SupportsExactlyOnce(Config config) => config.Get(SourceKeys.Mode).UsesId;

    public override TimeSpan? RefreshInterval(Config config) =>
        config.IsSet(SourceKeys.Query) ? null : TimeSpan.FromMilliseconds(config.Get(SourceKeys.TablePollIntervalMs));

    public override RetryPolicy Retries(Config config) =>
        new(config.Get(SourceKeys.MaxRetries), InitialBackoff, TimeSpan.FromMilliseconds(config.Get(SourceKeys.RetryBackoffMs)));

    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        var config = context.Config;
        var (usesTimestamp, usesId) = config.Get(SourceKeys.Mode);
        if (usesTimestamp && !config.IsSet(SourceKeys.TimestampColumns) && !config.IsSet(SourceKeys.TimestampMapping))
            throw SourceKeys.TimestampColumns.Invalid("", "This mode needs a timestamp column");
        if (config.IsSet(SourceKeys.Query) && new ConfigKey[] { SourceKeys.Whitelist, SourceKeys.Include }.FirstOrDefault(config.IsSet) is { } tables)
            throw new ConfigException(tables.Name, $"{tables.Name} cannot be combined with {SourceKeys.Query.Name}. Remove one of them.");
        if (config.IsSet(SourceKeys.Query) && !config.IsSet(SourceKeys.TopicPrefix))
            throw SourceKeys.TopicPrefix.Invalid("", "A query needs the name of its topic here");
        if (config.IsSet(SourceKeys.Query) && usesId && !config.IsSet(SourceKeys.IdColumn))
            throw SourceKeys.IdColumn.Invalid("", "A query needs the name of its incrementing column in this mode");
        return JdbcKeys.CheckConnectionAsync(context, cancellation);
    }

    public override async ValueTask<IReadOnlyList<Config>> DivideAsync(PluginContext context, int maxTasks, CancellationToken cancellation)
    {
        if (context.Config.IsSet(SourceKeys.Query))
            return [new Config()];
        var tables = await ListTablesAsync(context, cancellation);
        if (tables.Count == 0)
            context.Logger.LogWarning("No table matches the connector's configs yet");
        if (tables.GroupBy(table => table.Name).FirstOrDefault(group => group.Count() > 1) is { } twins)
            throw new ConnectException($"The tables {string.Join(" and ", twins)} would share a topic. Select one with schema.pattern or table.whitelist.");
        var count = Math.Clamp(tables.Count, 1, maxTasks);
        return [.. Enumerable.Range(0, count).Select(task =>
            new Config((JdbcSourceTask.TablesConfig, JsonSerializer.Serialize(tables.Where((_, index) => index % count == task)))))];
    }

    public override ValueTask<bool> AlterOffsetsAsync(PluginContext context, IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        foreach (var offset in offsets.Values.OfType<OffsetMap>())
            _ = RowCursor.From(offset);
        return new(true);
    }

    private static async Task<List<TableId>> ListTablesAsync(PluginContext context, CancellationToken cancellation)
    {
        var config = context.Config;
        var dialect = SqlDialect.For(context);
        var types = config.Get(SourceKeys.TableTypes);
        var schemas = dialect is PostgresDialect ? config.Get(SourceKeys.SchemaPattern) : null;
        var (names, patterns) = (config.Get(SourceKeys.Whitelist), config.Get(SourceKeys.Include));
        var (excludedNames, excludedPatterns) = (config.Get(SourceKeys.Blacklist), config.Get(SourceKeys.Exclude));
        try
        {
            await using var connection = await dialect.OpenAsync(ListTimeoutSeconds, cancellation);
            return
            [
                .. from table in await dialect.ListTablesAsync(connection, config.Get(SourceKeys.Catalog), cancellation)
                   let forms = new[] { table.Id.Name, table.Id.ToString(), $"{connection.Database}.{table.Id}" }
                   where types.Any(type => type.EndsWith(table.Type, StringComparison.OrdinalIgnoreCase))
                       && (schemas is null || schemas.IsMatch(table.Id.Schema))
                   where names.Count + patterns.Count == 0 || forms.Any(form => names.Contains(form) || patterns.Any(pattern => pattern.IsMatch(form)))
                   where !forms.Any(form => excludedNames.Contains(form) || excludedPatterns.Any(pattern => pattern.IsMatch(form)))
                   orderby forms[1]
                   select table.Id,
            ];
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error))
        {
            throw DatabaseErrors.Explain(error, dialect.Description);
        }
    }
}
