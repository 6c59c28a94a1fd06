using System.Text.RegularExpressions;
using Platform.Connectors.Databases;
using Platform.Protocol.JavaRegex;

namespace Platform.Connectors.S3;

/// <summary>Reads JSON, Avro, Parquet or raw objects from Amazon S3 or a compatible service, such as those of the S3 sink.</summary>
[Plugin("io.confluent.connect.s3.source.S3SourceConnector")]
public sealed class S3SourceConnector : SourceConnector
{
    internal const string Generic = "GENERIC";
    private const string Strings = S3Keys.FormatPackage + "string.StringFormat";

    internal static readonly ConfigKey<string> Format =
        ConfigKey.Choice("format.class", "The format of the objects.", null, S3Keys.Json, S3Keys.Avro, S3Keys.Parquet, S3Keys.Bytes, Strings);

    internal static readonly ConfigKey<string> Mode = ConfigKey.Choice("mode",
        "RESTORE_BACKUP takes the topic and partition from the names of the S3 sink. GENERIC uses topic.regex.list.", "RESTORE_BACKUP", "RESTORE_BACKUP",
            Generic);

    internal static readonly ConfigKey<(string Topic, Regex Keys)[]> Routes = ConfigKey.List("topic.regex.list",
        "For mode=GENERIC, pairs of the form topic:regex. An object goes to the first topic whose regex matches its whole key.")
        .Select(pairs => pairs.Select(ParseRoute).ToArray());

    internal static readonly ConfigKey<long> PollMs = ConfigKey.Int64("s3.poll.interval.ms", "How often a task lists the bucket.", 60_000, min: 1);

    internal static readonly ConfigKey<int> MaxRecords = ConfigKey.Int32("record.batch.max.size", "The maximum number of records in a poll.", 200, min: 1);

    private static readonly ConfigKey[] Others =
    [
        S3Keys.TopicsDirectory,
        S3Keys.FileDelimiter,
        S3Keys.BytesSeparator,
        ConfigKey.OptionalString("partitioner.class", "Has no effect. The connector reads all directories.").WithImportance(Importance.Low),
        UnsupportedConfig.Declare("behavior.on.error", "Use errors.tolerance.", "fail"),
        UnsupportedConfig.Declare("file.discovery.starting.timestamp", "Select objects with topics.dir or topic.regex.list.", "0"),
    ];

    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. S3Keys.Access, .. base.ConfigKeys, .. Others];

    public override SourceTask CreateTask(SourceTaskContext context) => new S3SourceTask(context);

    public override bool SupportsExactlyOnce(Config config) => true;

    public override ValueTask<IReadOnlyList<Config>> DivideAsync(PluginContext context, int maxTasks, CancellationToken cancellation) =>
        new([.. Enumerable.Range(0, maxTasks).Select(task => ObjectSelector.ConfigOf(task, maxTasks))]);

    internal override IEnumerable<string> Warnings(Config config) => AssumedRole.Warnings(config);

    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        S3Keys.Check(context.Config);
        if (context.Config.Get(Mode) == Generic != context.Config.IsSet(Routes))
            throw new ConfigException(Routes.Name, $"Set both {Mode.Name}={Generic} and {Routes.Name}, or neither.");
        return new([]);
    }

    public override ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        foreach (var offset in offsets.Values.OfType<OffsetMap>())
            ObjectProgress.From(offset);
        return new(true);
    }

    private static (string Topic, Regex Keys) ParseRoute(string pair) =>
        pair.Split(':', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } topic, var regex]
        ? (topic, JavaPattern.Whole(regex))
        : throw new FormatException("Use pairs of the form topic:regex");
}
