using System.Text.RegularExpressions;
using Platform.Connectors.Databases;
using Platform.Protocol.JavaRegex;

namespace Platform.Connectors.ChangeCapture;

internal enum SnapshotMode { Initial, Always, NoData, InitialOnly, WhenNeeded }

internal enum DecimalMode { Precise, Double, String }

internal enum TimeMode { Adaptive, AdaptiveTimeMicroseconds, Connect, Isostring, Microseconds, Nanoseconds }

/// <summary>The configs that all change capture connectors have.</summary>
internal static partial class CaptureKeys
{
    public static readonly ConfigKey<string> TopicPrefix = ConfigKey
        .String("topic.prefix", "The first part of every topic name. It also identifies the connector's offsets, so do not change it.")
        .Select(text => InvalidTopicCharacter().IsMatch(text) ? throw new FormatException("Use only letters, digits, '.', '_' and '-'") : text)
        .WithAliases("database.server.name");

    public static readonly ConfigKey<string> Hostname = ConfigKey.String("database.hostname", "The host of the database server.");
    public static readonly ConfigKey<string> User = ConfigKey.String("database.user", "A database user with the replication privilege.");
    public static readonly ConfigKey<string?> Password = ConfigKey.Password("database.password", "The user's password.") with { Importance = Importance.High };

    public static readonly ConfigKey<IReadOnlyList<string>> InitialStatements = ConfigKey
        .String("database.initial.statements", "Statements for each new SQL connection, separated by semicolons. Two semicolons stand for one.", "")
        .Select<IReadOnlyList<string>>(text => [.. SplitAtSemicolons(text.Replace(";;", "\0", StringComparison.Ordinal))
            .Select(sql => sql.Replace('\0', ';'))]);

    public static readonly ConfigKey<IReadOnlyList<Regex>> IncludeTables =
        Names("table.include.list", "Regular expressions for the tables to capture, as schema.table.", "table.whitelist") with { Importance = Importance.High };

    public static readonly ConfigKey<IReadOnlyList<Regex>> ExcludeTables =
        Names("table.exclude.list", "Regular expressions for the tables not to capture, as schema.table.", "table.blacklist");

    public static readonly ConfigKey<IReadOnlyList<Regex>> IncludeColumns =
        Names("column.include.list", "Regular expressions for the columns in record values, as schema.table.column.", "column.whitelist");

    public static readonly ConfigKey<IReadOnlyList<Regex>> ExcludeColumns =
        Names("column.exclude.list", "Regular expressions for the columns to omit from record values, as schema.table.column.", "column.blacklist");

    public static readonly ConfigKey<IReadOnlyList<(Regex Table, Regex[] Columns)>> KeyColumns = ConfigKey
        .String("message.key.columns", "Record keys other than the primary key, as schema.table:column,column;schema.table:column.", "")
        .Select<IReadOnlyList<(Regex, Regex[])>>(text => [.. SplitAtSemicolons(text).Select(ParseKeyColumns)]);

    public static readonly ConfigKey<SnapshotMode> Snapshot = ConfigKey
        .Choice("snapshot.mode", "When to read the existing rows. when_needed also does so if the log no longer has the stored position.", "initial",
            "initial", "always", "no_data", "initial_only", "when_needed", "never", "schema_only", "exported", "recovery", "schema_only_recovery")
        .Select(word => word switch
        {
            "initial" or "exported" => SnapshotMode.Initial,
            "always" => SnapshotMode.Always,
            "initial_only" => SnapshotMode.InitialOnly,
            "when_needed" => SnapshotMode.WhenNeeded,
            _ => SnapshotMode.NoData,
        });

    public static readonly ConfigKey<IReadOnlyList<Regex>> SnapshotTables =
        Names("snapshot.include.collection.list", "Regular expressions for the captured tables that a snapshot reads. The default is all of them.");

    public static readonly ConfigKey<DecimalMode> Decimals = ConfigKey.Choice<DecimalMode>("decimal.handling.mode",
        "The type of decimal columns. JSON shows precise decimals as base64 unless the converter has decimal.format=NUMERIC.", DecimalMode.Precise);

    public static readonly ConfigKey<string> Binaries =
        ConfigKey.Choice("binary.handling.mode", "The representation of binary columns.", "bytes", "bytes", "hex", "base64", "base64-url-safe");

    public static readonly ConfigKey<bool> IncludeUnknownTypes =
        ConfigKey.Boolean("include.unknown.datatypes", "Whether columns of unknown types are included as binary data.", false);

    public static readonly ConfigKey<bool> Tombstones = ConfigKey.Boolean("tombstones.on.delete", "Whether a tombstone follows each delete event.", true);

    public static readonly ConfigKey<IReadOnlyList<string>> SkippedOperations = ConfigKey
        .List("skipped.operations", "The operations to omit: c (create), u (update), d (delete), t (truncate), or none.", "t")
        .Select(words => words.All(word => word is "c" or "u" or "d" or "t" or "none") ? words : throw new FormatException("Use c, u, d, t or none"));

    public static readonly ConfigKey<bool> SkipUnchanged =
        ConfigKey.Boolean("skip.messages.without.change", "Whether to omit updates that change no included column. The log must have the old row.", false);

    public static readonly ConfigKey<bool> TransactionMetadata =
        ConfigKey.Boolean("provide.transaction.metadata", "Whether to produce BEGIN and END records and to number the events of each transaction.", false);

    public static readonly ConfigKey<string> TransactionTopic =
        ConfigKey.String("topic.transaction", "The name of the topic for BEGIN and END records, after the prefix.", "transaction");

    public static readonly ConfigKey<string> TopicDelimiter = ConfigKey.String("topic.delimiter", "The separator between the parts of a topic name.", ".");

    public static readonly ConfigKey<int> HeartbeatIntervalMs =
        ConfigKey.Int32("heartbeat.interval.ms", "The time between heartbeat records; 0 disables them.", 0, min: 0);

    public static readonly ConfigKey<string> HeartbeatPrefix =
        ConfigKey.String("topic.heartbeat.prefix", "The first part of the heartbeat topic's name.", "__debezium-heartbeat")
        .WithAliases("heartbeat.topics.prefix");

    public static readonly ConfigKey<string?> HeartbeatQuery = ConfigKey.OptionalString("heartbeat.action.query", "A statement to run with each heartbeat.");
    public static readonly ConfigKey<bool> ContextHeaders =
        ConfigKey.Boolean("extended.headers.enabled", "Whether to add the __debezium.context headers.", true);

    public static readonly ConfigKey<string> SchemaNames = NameAdjustment("schema.name.adjustment.mode", "schema");
    public static readonly ConfigKey<string> FieldNames = NameAdjustment("field.name.adjustment.mode", "field");
    public static readonly ConfigKey<bool> SanitizeFieldNames =
        ConfigKey.Boolean("sanitize.field.names", "The old form of field.name.adjustment.mode=avro.", false);

    public static readonly ConfigKey<IReadOnlyList<Regex>> PropagateColumns =
        Names("column.propagate.source.type", "Regular expressions for the columns whose schemas carry the database type, as schema.table.column.");

    public static readonly ConfigKey<IReadOnlyList<Regex>> PropagateTypes =
        Names("datatype.propagate.source.type", "Regular expressions for the types whose schemas carry the database type, as schema.table.type.");

    public static readonly ConfigKey<string> FailureHandling = ConfigKey.Choice("event.processing.failure.handling.mode",
        "What happens to a row that cannot be converted. With fail, errors.tolerance decides.", "fail", "fail", "warn", "skip", "ignore");

    public static readonly ConfigKey<int> MaxBatchSize = ConfigKey.Int32("max.batch.size", "The maximum number of records in one poll.", 2048, min: 1);
    public static readonly ConfigKey<int> MaxQueueSize = ConfigKey.Int32("max.queue.size", "The maximum number of records that are read ahead.", 8192, min: 1);

    public static readonly ConfigKey<long> MaxQueueBytes = ConfigKey
        .Int64("max.queue.size.in.bytes", $"The maximum size of the records that are read ahead; 0 means {RecordQueue.DefaultMaxBytes >> 20} MiB.", 0, min: 0)
        .Select(bytes => bytes == 0 ? RecordQueue.DefaultMaxBytes : bytes);

    public static readonly ConfigKey<int> MaxRetries =
        ConfigKey.Int32("errors.max.retries", "The number of retries while the database is unavailable; -1 means no limit.", -1, min: -1);

    public static readonly ConfigKey<long> RetryWaitMs =
        ConfigKey.Int64("retriable.restart.connector.wait.ms", "The longest backoff between retries.", 10_000, min: 1, max: int.MaxValue);

    public static readonly ConfigKey CustomConverters = UnsupportedConfig.Declare("converters", "Use a transformation.");
    public static readonly ConfigKey PostProcessors = UnsupportedConfig.Declare("post.processors", "Use a transformation.");
    public static readonly ConfigKey SnapshotQueries = UnsupportedConfig.Declare("snapshot.select.statement.overrides", "Use the Filter transformation.");
    public static readonly ConfigKey SnapshotQueryMode = UnsupportedConfig.Declare("snapshot.query.mode", "Snapshots read all rows.", "select_all");
    public static readonly ConfigKey SchemaComments = UnsupportedConfig.Declare("include.schema.comments", "Remove it.", "false");

    public static readonly ConfigKey TopicNaming = UnsupportedConfig.Declare("topic.naming.strategy", "Use the RegexRouter transformation.",
        "io.debezium.schema.SchemaTopicNamingStrategy", "io.debezium.schema.DefaultTopicNamingStrategy");

    public static readonly ConfigKey SourceStruct = UnsupportedConfig.Declare("sourceinfo.struct.maker", "Use a transformation.");

    public static readonly ConfigKey TransactionFactory = UnsupportedConfig.Declare("transaction.metadata.factory", "Remove it.",
        "io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory");

    public static ConfigKey<TimeMode> Times(TimeMode defaultMode) =>
        ConfigKey.Choice<TimeMode>("time.precision.mode", "The types of date and time columns. connect rounds down to milliseconds.", defaultMode);

    /// <summary>Declares patterns that ignore letter case, as all of Debezium's do.</summary>
    public static ConfigKey<IReadOnlyList<Regex>> Names(string name, string documentation, params string[] aliases) =>
        new(name, ConfigType.List, documentation, text => [.. SplitPatterns(text ?? "").Select(NamePattern)])
        {
            Default = "",
            Aliases = aliases,
        };

    /// <summary>Returns the patterns of a list as they were written.</summary>
    public static IEnumerable<string> EntriesOf(Config config, ConfigKey key) =>
        SplitPatterns(config.TextOf(key) ?? "");

    public static Regex NamePattern(string pattern) => JavaPattern.Whole("(?i)" + pattern);

    [GeneratedRegex("[^a-zA-Z0-9._-]")]
    public static partial Regex InvalidTopicCharacter();

    // A comma after a backslash belongs to the pattern, as in \d{1\,3}.
    private static IEnumerable<string> SplitPatterns(string text) => ListedPattern().Matches(text)
        .Select(match => match.Value.Replace("\\,", ",", StringComparison.Ordinal).Trim())
        .Where(pattern => pattern.Length > 0);

    [GeneratedRegex(@"(\\.|[^,])+")]
    private static partial Regex ListedPattern();

    private static ConfigKey<string> NameAdjustment(string name, string subject) =>
        ConfigKey.Choice(name, $"How to replace characters that Avro does not allow in {subject} names.", "none", "none", "avro", "avro_unicode");

    private static string[] SplitAtSemicolons(string text) => text.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static (Regex, Regex[]) ParseKeyColumns(string entry) => entry.Split(':', StringSplitOptions.TrimEntries) is [var table, var columns]
        ? (NamePattern(table), [.. SplitPatterns(columns).Select(NamePattern)])
        : throw new FormatException("Each entry must have the form schema.table:column,column");
}
