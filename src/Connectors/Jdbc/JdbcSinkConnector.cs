namespace Platform.Connectors.Jdbc;

/// <summary>Writes records and Debezium's change events to tables of PostgreSQL, MySQL, MariaDB or SQLite.</summary>
[Plugin("io.confluent.connect.jdbc.JdbcSinkConnector", "io.aiven.connect.jdbc.JdbcSinkConnector", SinkSettings.DebeziumClass,
    TaskClass = "io.confluent.connect.jdbc.sink.JdbcSinkTask")]
public sealed class JdbcSinkConnector : SinkConnector
{
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. ConfigKey.DeclaredIn(typeof(JdbcKeys)), .. ConfigKey.DeclaredIn(typeof(SinkKeys))];

    public override SinkTask CreateTask(SinkTaskContext context) => new JdbcSinkTask(context);

    public override int? BatchSize(Config config) => Math.Max(config.Get(SinkKeys.BatchSize), 1);

    public override RetryPolicy Retries(Config config)
    {
        var backoff = TimeSpan.FromMilliseconds(config.Get(SinkKeys.RetryBackoffMs));
        return new RetryPolicy(config.Get(SinkKeys.MaxRetries), backoff, backoff);
    }

    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        _ = new SinkSettings(context);
        return JdbcKeys.CheckConnectionAsync(context, cancellation);
    }

    public override ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<TopicPartition, long?> offsets, CancellationToken cancellation) => new(true);
}
