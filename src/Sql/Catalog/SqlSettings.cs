using System.Collections.Immutable;
using Platform.Sql.Formats;
using Platform.Sql.Functions;
using Platform.Sql.Types;

namespace Platform.Sql.Catalog;

/// <summary>The properties of a request or a query. It is immutable.</summary>
internal sealed class SqlSettings
{
    public const string StreamsPrefix = "ksql.streams.";

    public static readonly SqlSetting AutoOffsetReset =
        new SqlSetting("auto.offset.reset", "latest", "Where a new query starts to read streams.").OneOf("earliest", "latest");

    public static readonly SqlSetting ProcessingGuarantee =
        new SqlSetting("processing.guarantee", "at_least_once", "Whether a persistent query writes in transactions.")
            .OneOf("at_least_once", "exactly_once_v2", "exactly_once");

    public static readonly SqlSetting CommitIntervalMs =
        new SqlSetting("commit.interval.ms", "2000", "How often a query commits and sends cached updates.").Between(0, int.MaxValue);

    public static readonly SqlSetting CacheMaxBytes =
        new SqlSetting("statestore.cache.max.bytes", "10000000", "The cache of a query. With 0, a table sends every update.").Between(0, long.MaxValue);

    public static readonly SqlSetting StreamThreads = new SqlSetting("num.stream.threads", "1", "The threads of a query on each node.").Between(1, 64);

    public static readonly SqlSetting StandbyReplicas = new SqlSetting("num.standby.replicas", "0", "The standby replicas of each state store.").Between(0, 16);

    public static readonly SqlSetting MaxTaskIdleMs =
        new SqlSetting("max.task.idle.ms", "0", "How long a join waits for a source that has no further records. "
            + "With -1, a stream does not wait for the query that writes its table either.")
            .Between(-1, long.MaxValue);

    public static readonly SqlSetting ReplicationFactor =
        new SqlSetting("replication.factor", "-1", "The replicas of internal topics. -1 is the broker's default.")
            .Between(-1, short.MaxValue);

    public static readonly SqlSetting MaxPollRecords =
        new SqlSetting("consumer.max.poll.records", "1000", "The most records that a task processes in one turn.")
            .Between(1, int.MaxValue);

    public static readonly SqlSetting RetryBackoffMs =
        new SqlSetting("ksql.query.retry.backoff.initial.ms", "30000", "The time until a failed query restarts.")
            .Between(100, int.MaxValue);

    public static readonly SqlSetting CompressionType =
        new SqlSetting("producer.compression.type", "none", "The compression of the records that a query writes.")
            .OneOf("none", "gzip", "snappy", "lz4", "zstd");

    public static readonly SqlSetting ServiceId =
        new SqlSetting("ksql.service.id", "default_", "Servers with the same id share their catalog and queries.") { IsServerOnly = true }.PartOfTopicName();

    public static readonly SqlSetting OutputTopicPrefix =
        new SqlSetting("ksql.output.topic.name.prefix", "", "The prefix of a sink's topic if KAFKA_TOPIC is not given.").PartOfTopicName();

    public static readonly SqlSetting DefaultKeyFormat =
        new SqlSetting("ksql.persistence.default.format.key", "KAFKA", "The default of KEY_FORMAT.").OneOf(RowFormats.Names);

    public static readonly SqlSetting DefaultValueFormat =
        new SqlSetting("ksql.persistence.default.format.value", "", "The default of VALUE_FORMAT.").OneOf(RowFormats.Names);

    public static readonly SqlSetting WrapSingleValues =
        new SqlSetting("ksql.persistence.wrap.single.values", "true", "The default of WRAP_SINGLE_VALUE.").Boolean();

    public static readonly SqlSetting TableScanEnabled =
        new SqlSetting("ksql.query.pull.table.scan.enabled", "true", "Whether a pull query may read a whole table.").Boolean();

    public static readonly SqlSetting RangeScanEnabled =
        new SqlSetting("ksql.query.pull.range.scan.enabled", "true", "Whether one bound on a STRING key may scan a table if table scans are disabled.")
            .Boolean();

    public static readonly SqlSetting StreamPullEnabled =
        new SqlSetting("ksql.query.pull.stream.enabled", "true", "Whether a pull query may read a stream.").Boolean();

    public static readonly SqlSetting QueryMemoryBytes =
        new SqlSetting("sql.query.memory.bytes", "268435456", "The memory for the groups and rows of a bounded query.")
            .Between(1, long.MaxValue);

    public static readonly SqlSetting SampleRecords =
        new SqlSetting("sql.query.sample.records", "10000", "The records from which a topic's columns are inferred.")
            .Between(1, int.MaxValue);

    public static readonly SqlSetting ScalablePushEnabled =
        new SqlSetting("ksql.query.push.v2.enabled", "false", "Accepted for compatibility. Each push query reads its topics itself.").Boolean();

    public static readonly SqlSetting FailOnInvalidTimestamp =
        new SqlSetting("ksql.timestamp.throw.on.invalid", "false", "A record with an invalid timestamp is always logged and skipped.").OneOf("false");

    public static readonly SqlSetting FailOnInvalidRecord =
        new SqlSetting("ksql.fail.on.deserialization.error", "false", "Whether an invalid record stops the query.")
            .Boolean();

    public static readonly SqlSetting FailOnRejectedResult =
        new SqlSetting("ksql.fail.on.production.error", "false", "Whether an unwritable result stops the query.")
            .Boolean();

    public static readonly SqlSetting CollectListLimit =
        new SqlSetting("ksql.functions.collect_list.limit", "2147483647", "The most values that COLLECT_LIST keeps.").Between(0, int.MaxValue);

    public static readonly SqlSetting CollectSetLimit =
        new SqlSetting("ksql.functions.collect_set.limit", "2147483647", "The most values that COLLECT_SET keeps.").Between(0, int.MaxValue);

    private const string FormerCacheName = "cache.max.bytes.buffering";

    private readonly ImmutableSortedDictionary<string, string> _overrides;

    private SqlSettings(ImmutableSortedDictionary<string, string> overrides) => _overrides = overrides;

    public static SqlSettings Default { get; } = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    public static IReadOnlyList<SqlSetting> All { get; } =
    [
        AutoOffsetReset, ProcessingGuarantee, CommitIntervalMs, CacheMaxBytes, StreamThreads, StandbyReplicas, MaxTaskIdleMs, CompressionType, ServiceId,
        OutputTopicPrefix, DefaultKeyFormat, DefaultValueFormat, WrapSingleValues, TableScanEnabled, RangeScanEnabled, StreamPullEnabled,
        ScalablePushEnabled, FailOnInvalidTimestamp, FailOnInvalidRecord, CollectListLimit, CollectSetLimit,
        FailOnRejectedResult, ReplicationFactor, RetryBackoffMs, MaxPollRecords, .. ClientSettings.All,
        QueryMemoryBytes, SampleRecords,
    ];

    /// <summary>The values that were set, by canonical name.</summary>
    public IReadOnlyDictionary<string, string> Overrides => _overrides;

    /// <summary>One sentence for each property that was set without an effect.</summary>
    public IEnumerable<string> Warnings =>
        All.Where(setting => setting.HasNoEffect && _overrides.ContainsKey(setting.Name))
            .Select(static setting => $"The property '{setting.Name}' is set. {setting.Description}");

    private int PlanVersion { get; init; } = QueryDefinition.CurrentPlanVersion;

    public string this[SqlSetting setting] => _overrides.GetValueOrDefault(setting.Name, setting.Default);

    /// <summary>Restores the <see cref="Overrides"/> of a stored query. They were validated when the query was created.</summary>
    public static SqlSettings Restore(IReadOnlyDictionary<string, string> overrides) => new(Default._overrides.SetItems(overrides));

    /// <summary>The settings with which a stored query is planned.</summary>
    public static SqlSettings Of(QueryDefinition query) =>
        new(Restore(query.Settings)._overrides) { PlanVersion = query.PlanVersion };

    /// <summary>Finds a property by its name, with or without the prefix <c>ksql.streams.</c>.</summary>
    public static SqlSetting Find(string name, TextPosition position = default)
    {
        var bare = name.Trim().ToLowerInvariant();
        if (bare.StartsWith(StreamsPrefix, StringComparison.Ordinal))
            bare = bare[StreamsPrefix.Length..];
        if (bare == FormerCacheName)
            return CacheMaxBytes;
        if (bare == ClientSettings.ConsumerPrefix + AutoOffsetReset.Name)
            return AutoOffsetReset;
        // As in Kafka Streams, the prefix of a client is optional.
        string[] names = [bare, ClientSettings.ProducerPrefix + bare, ClientSettings.ConsumerPrefix + bare];
        if (All.FirstOrDefault(setting => names.Contains(setting.Name)) is { } known)
            return known;
        var nearest = Spelling.Nearest(bare, All.Select(setting => setting.Name));
        var hint = nearest is null ? "SHOW PROPERTIES lists the properties." : $"Did you mean '{nearest}'?";
        throw new SqlException($"The property '{name}' is unknown. {hint}", position);
    }

    /// <summary>Sets a property for a request, or resets it if <paramref name="value"/> is null.</summary>
    public SqlSettings With(string name, string? value, TextPosition position = default)
    {
        var setting = Find(name, position);
        if (setting.IsServerOnly && value != this[setting])
            throw new SqlException($"A request cannot change '{setting.Name}'. Set it in the server's configuration.", position);
        return With(setting, value, position);
    }

    public SqlSettings With(IEnumerable<KeyValuePair<string, string>> properties) =>
        properties.Aggregate(this, (settings, property) => settings.With(property.Key, property.Value));

    /// <summary>Sets any property, including those that only the server may change.</summary>
    public SqlSettings With(SqlSetting setting, string? value, TextPosition position = default)
    {
        if (value is null)
            return new(_overrides.Remove(setting.Name));
        var normalized = setting.Normalize(value)
            ?? throw new SqlException($"'{value}' is not a valid value of '{setting.Name}'. It must be {setting.Expected}.", position);
        return new(_overrides.SetItem(setting.Name, normalized));
    }

    public bool IsEnabled(SqlSetting setting) => this[setting] == "true";

    public long NumberOf(SqlSetting setting) => long.Parse(this[setting], CultureInfo.InvariantCulture);

    public FunctionSettings ForFunctions() => new()
    {
        CollectListLimit = (int)NumberOf(CollectListLimit),
        CollectSetLimit = (int)NumberOf(CollectSetLimit),
        KeepsJsonRecordsQuotes = PlanVersion == 0,
    };
}
