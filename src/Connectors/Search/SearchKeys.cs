using Platform.Connectors.Databases;
using Platform.Connectors.Http;

namespace Platform.Connectors.Search;

/// <summary>The configs of the Elasticsearch and OpenSearch sinks, under Confluent's and Aiven's names.</summary>
internal static class SearchKeys
{
    public const string TlsPrefix = "elastic.https.";

    public static readonly ConfigKey<Uri[]> Urls = ConfigKey.List("connection.url", "The URLs of nodes. After a failure, the task uses the next one.", null)
        .Select(urls => urls.Count > 0 ? urls.Select(HttpTarget.ParseUrl).ToArray() : throw new FormatException("Use an http or https URL"));

    public static readonly ConfigKey<string?> User = ConfigKey.OptionalString("connection.username", "The user for Basic authentication.");

    public static readonly ConfigKey<string?> Password = ConfigKey.Password("connection.password", "The password for Basic authentication.");

    public static readonly ConfigKey<bool> IgnoresKey = ConfigKey.Boolean("key.ignore",
        "Whether a document's id is topic+partition+offset instead of the record's key.", false).WithImportance(Importance.High);

    public static readonly ConfigKey<IReadOnlyList<string>> TopicsIgnoringKey = ConfigKey.List("topic.key.ignore", "Topics for which key.ignore is true.");

    public static readonly ConfigKey<bool> IgnoresSchema =
        ConfigKey.Boolean("schema.ignore", "Whether the server infers the mapping of a new index, instead of getting it from the record's schema.", false);

    public static readonly ConfigKey<IReadOnlyList<string>> TopicsIgnoringSchema =
        ConfigKey.List("topic.schema.ignore", "Topics for which schema.ignore is true.");

    public static readonly ConfigKey<Dictionary<string, string>> Indexes =
        ConfigKey.List("topic.index.map", "Pairs of the form topic:index. The default index is the topic's name in lower case.").Select(ParsePairs);

    public static readonly ConfigKey<bool> CompactsMaps = ConfigKey.Boolean("compact.map.entries",
        "Whether a map with string keys is an object. Other maps are arrays of objects with the members key and value.", true);

    public static readonly ConfigKey<string> WriteMethod = ConfigKey.Choice("write.method",
        "insert replaces a document. upsert merges the record's fields into it.", "insert", "insert", "upsert").WithAliases("index.write.method");

    public static readonly ConfigKey<string> OnMalformed = ConfigKey.Choice("behavior.on.malformed.documents",
        "What happens to a document that the server rejects. fail and report follow errors.tolerance.", "fail", "fail", "report", "warn", "ignore");

    public static readonly ConfigKey<string> OnConflict = ConfigKey.Choice("behavior.on.version.conflict",
        "What happens to a record if its document has the version of a later offset.", "ignore", "fail", "report", "warn", "ignore");

    public static readonly ConfigKey<bool> DropsInvalid =
        ConfigKey.Boolean("drop.invalid.message", "Whether a record that cannot become a document is skipped with a warning.", false);

    public static readonly ConfigKey<string> StreamType =
        ConfigKey.String("data.stream.type", "The type of the data stream type-dataset-namespace, such as logs. With none, the task writes to indexes.",
            "none");

    public static readonly ConfigKey<string?> StreamDataset = ConfigKey.OptionalString("data.stream.dataset", "The dataset of the data stream.");

    public static readonly ConfigKey<string> StreamNamespace = ConfigKey.String("data.stream.namespace", "The namespace of the data stream.", "${topic}");

    public static readonly ConfigKey<IReadOnlyList<string>> StreamTimestamps = ConfigKey.List("data.stream.timestamp.field",
        "The fields of which the first that is not null becomes @timestamp. The default is the record's timestamp.");

    public static readonly ConfigKey<int> BatchSize = ConfigKey.Int32("batch.size", "The maximum number of records in a request.", 2_000, 1, 1_000_000);

    public static readonly ConfigKey<long> BulkBytes =
        ConfigKey.Int64("bulk.size.bytes", "The size after which a request is sent. -1 disables the limit.", 5 << 20, min: -1);

    public static readonly ConfigKey<int> TimeoutMs = ConfigKey.Int32("read.timeout.ms", "The time limit of a request.", 60_000, min: 1);

    public static readonly ConfigKey<int> MaxRetries = ConfigKey.Int32("max.retries", "The number of retries before the task fails.", 10, min: 0);

    public static readonly ConfigKey<int> BackoffMs =
        ConfigKey.Int32("retry.backoff.ms", "The backoff before the first retry. It doubles up to 30 seconds.", 1_000, min: 0);

    public static readonly ConfigKey[] Others =
    [
        ConfigKey.OptionalString("type.name", "Has no effect. Mapping types no longer exist.").WithImportance(Importance.Low),
        UnsupportedConfig.Declare("key.ignore.id.strategy", "With key.ignore=true, the id is topic+partition+offset.", "topic.partition.offset"),
        UnsupportedConfig.Declare("use.autogenerated.ids", "With key.ignore=true, the id is topic+partition+offset.", "false"),
        UnsupportedConfig.Declare("external.version.header", "A document's version is the record's offset."),
        UnsupportedConfig.Declare("external.resource.usage", "Use topic.index.map, which can also name an alias.", "DISABLED"),
        UnsupportedConfig.Declare("data.stream.enabled", "Use data.stream.type and data.stream.dataset.", "false"),
        UnsupportedConfig.Declare("routing.enabled", "Documents are routed by their id.", "false"),
        UnsupportedConfig.Declare("kerberos.keytab.path", "Use Basic authentication or a client certificate."),
        UnsupportedConfig.Declare("proxy.host", "Set HTTPS_PROXY in the worker's environment."),
    ];

    public static ConfigKey<string> OnNull(string defaultValue) => ConfigKey.Choice("behavior.on.null.values",
        "What happens to a tombstone. delete removes the document with its key.", defaultValue, "fail", "ignore", "delete");

    public static bool WritesStream(Config config) => config.Get(StreamType).ToUpperInvariant() is not ("" or "NONE");

    /// <exception cref="ConfigException">The configs contradict each other.</exception>
    public static void Check(Config config, string onNull)
    {
        if (config.IsSet(User) != config.IsSet(Password))
            throw new ConfigException(Password.Name, $"Set both {User.Name} and {Password.Name}, or neither.");
        if (WritesStream(config) != config.IsSet(StreamDataset))
            throw new ConfigException(StreamDataset.Name, $"Set both {StreamType.Name} and {StreamDataset.Name}, or neither.");
        if (WritesStream(config) && (onNull == "delete" || config.Get(WriteMethod) == "upsert"))
            throw new ConfigException(StreamType.Name, "A data stream is append-only. It supports neither upserts nor deletes.");
    }

    private static Dictionary<string, string> ParsePairs(IReadOnlyList<string> pairs)
    {
        var indexes = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in pairs)
        {
            if (pair.Split(':', StringSplitOptions.TrimEntries) is not [{ Length: > 0 } topic, { Length: > 0 } index] || !indexes.TryAdd(topic, index))
                throw new FormatException("Use one pair of the form topic:index for each topic");
        }
        return indexes;
    }
}
