using System.Text.RegularExpressions;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

internal enum NumericMapping { None, PrecisionOnly, BestFit, BestFitEagerDouble }

internal enum TimestampGranularity { ConnectLogical, MicrosLong, MicrosString, MicrosIsoDatetimeString, NanosLong, NanosString, NanosIsoDatetimeString }

/// <summary>The configs of the JDBC source.</summary>
internal static class SourceKeys
{
    public static readonly ConfigKey<(bool UsesTimestamp, bool UsesId)> Mode = ConfigKey
        .Choice("mode", "How the connector finds new rows. bulk reads the whole table each time.", null,
            "bulk", "incrementing", "timestamp", "timestamp+incrementing")
        .Select(word => (word.StartsWith("timestamp", StringComparison.Ordinal), word.EndsWith("incrementing", StringComparison.Ordinal)));

    public static readonly ConfigKey<string> TopicPrefix =
        ConfigKey.String("topic.prefix", "The start of each topic name, before the table's name. With query, it is the whole name.", "")
        .WithImportance(Importance.High);

    public static readonly ConfigKey<string?> IdColumn =
        ConfigKey.OptionalString("incrementing.column.name", "An integer column that grows with each new row. The default is the auto-increment column.");

    public static readonly ConfigKey<IReadOnlyList<string>> TimestampColumns =
        ConfigKey.List("timestamp.column.name", "The columns with the time of a row's last change. The first one that is not NULL counts.");

    public static readonly ConfigKey<IReadOnlyList<(Regex Table, string[] Columns)>> IdMapping =
        Mapping("incrementing.column.mapping", "The incrementing column for each table, as regex:column.");

    public static readonly ConfigKey<IReadOnlyList<(Regex Table, string[] Columns)>> TimestampMapping =
        Mapping("timestamp.columns.mapping", "The timestamp columns for each table, as regex:[column|column].");

    public static readonly ConfigKey<long?> InitialId = ConfigKey.OptionalInt64("incrementing.initial", "The id after which reading starts.");

    public static readonly ConfigKey<long?> InitialTimestampMs = ConfigKey.OptionalInt64("timestamp.initial",
        "The time after which reading starts, in milliseconds since 1970; -1 means now.", min: -1, max: DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());

    public static readonly ConfigKey<long> DelayMs = ConfigKey.Int64("timestamp.delay.interval.ms",
        "How old a timestamp must be before its row is read. Choose more than the longest transaction.", 0, min: 0, max: int.MaxValue);

    public static readonly ConfigKey<bool> ValidateNonNull =
        ConfigKey.Boolean("validate.non.null", "Whether the incrementing and timestamp columns must be NOT NULL. Rows with NULL in them are never read.", true);

    public static readonly ConfigKey<IReadOnlyList<string>> Whitelist =
        ConfigKey.List("table.whitelist", "The tables to read, as name or schema.name. The default is all.") with { Importance = Importance.High };

    public static readonly ConfigKey<IReadOnlyList<string>> Blacklist = ConfigKey.List("table.blacklist", "The tables not to read, as name or schema.name.");
    public static readonly ConfigKey<IReadOnlyList<Regex>> Include = ConfigKey.Patterns("table.include.list", "Regular expressions for the tables to read.");
    public static readonly ConfigKey<IReadOnlyList<Regex>> Exclude =
        ConfigKey.Patterns("table.exclude.list", "Regular expressions for the tables not to read.");

    public static readonly ConfigKey<Regex?> SchemaPattern = ConfigKey.OptionalString("schema.pattern", "The PostgreSQL schemas to read, as a LIKE pattern.")
        .Select(like => like is null ? null
            : new Regex($"^{Regex.Escape(like).Replace("%", ".*", StringComparison.Ordinal).Replace('_', '.')}$", RegexOptions.NonBacktracking));

    public static readonly ConfigKey<string?> Catalog =
        ConfigKey.OptionalString("catalog.pattern", "The MySQL database to read. The default is that of the URL.");
    public static readonly ConfigKey<IReadOnlyList<string>> TableTypes = ConfigKey.List("table.types", "The kinds of tables to read: TABLE and VIEW.", "TABLE");
    public static readonly ConfigKey<string?> Query =
        ConfigKey.OptionalString("query", "A query to read instead of tables.") with { Aliases = ["query.masked"] };
    public static readonly ConfigKey MaskedQuery = ConfigKey.Password("query.masked", "The same as query, but hidden like a password.");
    public static readonly ConfigKey<string> QuerySuffix = ConfigKey.String("query.suffix", "SQL that ends each query, such as a LIMIT.", "");
    public static readonly ConfigKey<int> PollIntervalMs = ConfigKey.Int32("poll.interval.ms", "The time between queries of a table.", 5000, min: 0);
    public static readonly ConfigKey<int> BatchSize =
        ConfigKey.Int32("batch.max.rows", "The maximum number of records in one poll.", 1000, min: 1, max: 1_000_000);
    public static readonly ConfigKey<int> TablePollIntervalMs = ConfigKey.Int32("table.poll.interval.ms", "How often to look for new tables.", 60_000, min: 1);

    public static readonly ConfigKey<NumericMapping> Numerics = ConfigKey.Choice<NumericMapping>("numeric.mapping",
        "Whether NUMERIC columns become integers or doubles. JSON shows decimals as base64 unless the converter has decimal.format=NUMERIC.",
        NumericMapping.None);

    public static readonly ConfigKey<bool> PrecisionMapping =
        ConfigKey.Boolean("numeric.precision.mapping", "The old form of numeric.mapping=precision_only.", false);

    public static readonly ConfigKey<TimestampGranularity> Granularity = ConfigKey.Choice<TimestampGranularity>("timestamp.granularity",
        "The type of timestamp columns. connect_logical rounds down to milliseconds.", TimestampGranularity.ConnectLogical);

    public static readonly ConfigKey<int> MaxRetries =
        ConfigKey.Int32("query.retry.attempts", "The number of retries while the database is unavailable; -1 means no limit.", -1, min: -1);

    public static readonly ConfigKey<int> RetryBackoffMs = ConfigKey.Int32("connection.backoff.ms", "The longest backoff between retries.", 10_000, min: 1);

    public static readonly ConfigKey Isolation = UnsupportedConfig.Declare("transaction.isolation.mode",
        "Each query reads committed rows at one point in time.",
        "DEFAULT", "READ_COMMITTED", "REPEATABLE_READ", "SERIALIZABLE");

    private static ConfigKey<IReadOnlyList<(Regex, string[])>> Mapping(string name, string documentation) =>
        ConfigKey.List(name, documentation).Select<IReadOnlyList<(Regex, string[])>>(entries => [.. entries.Select(entry =>
            entry.LastIndexOf(':') is var colon and > 0
            ? (Protocol.JavaRegex.JavaPattern.Whole(entry[..colon]), entry[(colon + 1)..].Trim('[', ']', ' ').Split('|', StringSplitOptions.TrimEntries))
            : throw new FormatException("Each entry must have the form regex:column"))]);
}
