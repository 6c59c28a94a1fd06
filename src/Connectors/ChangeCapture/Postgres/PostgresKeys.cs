using System.Text.RegularExpressions;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

internal enum PublicationMode { AllTables, Filtered, Disabled, NoTables }

internal static partial class PostgresKeys
{
    public static readonly ConfigKey<int> Port = ConfigKey.Int32("database.port", "The port of the database server.", 5432, min: 1, max: ushort.MaxValue);
    public static readonly ConfigKey<string> Database = ConfigKey.String("database.dbname", "The database to capture.");

    public static readonly ConfigKey<string> SslMode = ConfigKey.Choice("database.sslmode", "Whether to use TLS and to verify the server.", "prefer",
        [.. PostgresConnections.SslModes]);

    public static readonly ConfigKey<string?> SslRootCertificate = ConfigKey.OptionalString("database.sslrootcert", "A PEM file with the trusted CAs.");
    public static readonly ConfigKey<string?> SslCertificate = ConfigKey.OptionalString("database.sslcert", "A PEM file with the client certificate.");
    public static readonly ConfigKey<string?> SslKey = ConfigKey.OptionalString("database.sslkey",
        "The client's private key, as PEM or DER PKCS #8 (.pk8), or with its certificate as PKCS #12 (.p12).");
    public static readonly ConfigKey<string?> SslPassword = ConfigKey.Password("database.sslpassword", "The password of the private key.");

    public static readonly ConfigKey<string> Plugin =
        ConfigKey.String("plugin.name", "The logical decoding plugin. The connector uses pgoutput whatever is named.", "pgoutput");

    public static readonly ConfigKey<string> Slot = ConfigKey.String("slot.name", "The replication slot. Each connector needs its own.", "debezium")
        .Select(name => SlotName().IsMatch(name) ? name : throw new FormatException("Use up to 63 lowercase letters, digits and underscores"));

    public static readonly ConfigKey<bool> DropSlot =
        ConfigKey.Boolean("slot.drop.on.stop", "Whether to drop the slot when the task stops. Changes until the next start are then lost.", false);

    public static readonly ConfigKey<bool> FailoverSlot = ConfigKey.Boolean("slot.failover",
        "Whether standbys synchronize the slot, so that it survives a failover. It needs PostgreSQL 17.", false);

    public static readonly ConfigKey<long> LockTimeoutMs = ConfigKey.Int64("snapshot.lock.timeout.ms",
        "How long a snapshot waits for a locked table before it is retried. A negative value means no limit.", 10_000);

    public static readonly ConfigKey<string> Publication = ConfigKey.String("publication.name", "The publication to read.", "dbz_publication");

    public static readonly ConfigKey<PublicationMode> CreatePublication = ConfigKey.Choice<PublicationMode>("publication.autocreate.mode",
        "The tables of a publication that the connector creates. With filtered, it also updates the publication at each start.", PublicationMode.AllTables);

    public static readonly ConfigKey<bool> ViaPartitionRoot =
        ConfigKey.Boolean("publish.via.partition.root", "Whether a new publication reports changes of partitions under their partitioned table.", false);

    public static readonly ConfigKey<IReadOnlyList<(Regex Table, string Identity)>> ReplicaIdentities = ConfigKey
        .List("replica.identity.autoset.values", "Replica identities to set at each start, as schema.table:DEFAULT, FULL, NOTHING or INDEX name.")
        .Select<IReadOnlyList<(Regex, string)>>(entries => [.. entries.Select(ParseIdentity)]);

    public static readonly ConfigKey<IReadOnlyList<Regex>> IncludeSchemas =
        CaptureKeys.Names("schema.include.list", "Regular expressions for the schemas to capture.", "schema.whitelist");

    public static readonly ConfigKey<IReadOnlyList<Regex>> ExcludeSchemas =
        CaptureKeys.Names("schema.exclude.list", "Regular expressions for the schemas not to capture.", "schema.blacklist");

    public static readonly ConfigKey<IReadOnlyList<Regex>> IncludeMessages =
        CaptureKeys.Names("message.prefix.include.list", "Regular expressions for the prefixes of the logical decoding messages to capture.");

    public static readonly ConfigKey<IReadOnlyList<Regex>> ExcludeMessages =
        CaptureKeys.Names("message.prefix.exclude.list", "Regular expressions for the prefixes of the logical decoding messages not to capture.");

    public static readonly ConfigKey<TimeMode> Times = CaptureKeys.Times(TimeMode.Adaptive);
    public static readonly ConfigKey<string> Hstores = ConfigKey.Choice("hstore.handling.mode", "The representation of hstore columns.", "json", "json", "map");

    public static readonly ConfigKey<string> Intervals = ConfigKey.Choice("interval.handling.mode",
        "The representation of intervals. numeric counts microseconds, with 30.4375 days in a month; string is exact.", "numeric", "numeric", "string");

    public static readonly ConfigKey<int> MoneyDigits = ConfigKey.Int32("money.fraction.digits", "The scale of money columns.", 2, min: 0, max: 10);
    public static readonly ConfigKey<string> Placeholder = UnavailableValue.Key;
    public static readonly ConfigKey<int> FetchSize =
        ConfigKey.Int32("snapshot.fetch.size", "The number of rows that a snapshot reads ahead.", 10_240, min: 1);

    public static readonly ConfigKey<int> StatusIntervalMs = ConfigKey.Int32("status.update.interval.ms",
        "How often the connector reports its position to the server, and advances its offset while the captured tables are idle.", 10_000, min: 1);

    public static readonly ConfigKey SslFactory =
        UnsupportedConfig.Declare("database.sslfactory", "Use database.sslmode.", "org.postgresql.ssl.NonValidatingFactory", "org.postgresql.ssl.LibPQFactory");

    public static readonly ConfigKey StreamParameters = UnsupportedConfig.Declare("slot.stream.params", "Filter tables with the publication.");
    public static readonly ConfigKey FlushLsn = UnsupportedConfig.Declare("flush.lsn.source", "The connector confirms each stored offset.", "true");

    public static readonly ConfigKey FlushMode =
        UnsupportedConfig.Declare("lsn.flush.mode", "The connector confirms each stored offset.", "connector", "connector_and_driver");

    private static (Regex, string) ParseIdentity(string entry)
    {
        if (ReplicaIdentity().Match(entry) is not { Success: true, Groups: var parts })
            throw new FormatException("Each entry must have the form schema.table:DEFAULT, FULL, NOTHING or INDEX name");
        var identity = parts["index"].Success ? $"USING INDEX {SqlCommands.Quote(parts["index"].Value)}" : parts["word"].Value.ToUpperInvariant();
        return (CaptureKeys.NamePattern(parts["table"].Value), identity);
    }

    [GeneratedRegex(@"^[a-z0-9_]{1,63}\z")]
    private static partial Regex SlotName();

    [GeneratedRegex(@"^(?<table>\S+?)\s*:\s*((?<word>DEFAULT|FULL|NOTHING)|INDEX\s+(?<index>\S+))$", RegexOptions.IgnoreCase)]
    private static partial Regex ReplicaIdentity();
}
