namespace Platform.Connectors.Files;

/// <summary>Produces each line of a file as a record, and follows the file as it grows.</summary>
[Plugin("org.apache.kafka.connect.file.FileStreamSourceConnector")]
public sealed class FileStreamSourceConnector : SourceConnector
{
    internal const string FileNameKey = "filename";
    internal const string PositionKey = "position";

    internal static readonly ConfigKey<string> FileName = ConfigKey.String("file", "The UTF-8 text file to read.");
    internal static readonly ConfigKey<string> Topic = ConfigKey.String("topic", "The topic to produce to.");
    internal static readonly ConfigKey<int> BatchSize = ConfigKey.Int32("batch.size", "The maximum number of lines in one poll.", 2000, min: 1);

    internal static readonly ConfigKey<long?> UnterminatedLineTimeout = ConfigKey.OptionalInt64("unterminated.line.timeout.ms",
        "Produce a last line that has no line break once the file has not grown for this time. By default the task waits for the line break.", min: 0);

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        FilePaths.Resolve(context, FileName, context.Config.Get(FileName));
        return new([]);
    }

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<Config>> DivideAsync(PluginContext context, int maxTasks, CancellationToken cancellation) => new([new Config()]);

    /// <inheritdoc/>
    public override SourceTask CreateTask(SourceTaskContext context) => new FileStreamSourceTask(context);

    /// <inheritdoc/>
    public override bool SupportsExactlyOnce(Config config) => true;

    /// <inheritdoc/>
    public override ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        foreach (var (partition, offset) in offsets)
        {
            if (offset is null)
                continue;
            if (partition[FileNameKey].Kind != ValueKind.String)
                throw new ConnectException($"Partition objects should contain the key '{FileNameKey}'");
            PositionOf(offset);
        }
        return new(true);
    }

    internal static long PositionOf(OffsetMap offset) => offset[PositionKey] is { Kind: ValueKind.Integer } position && position.AsInt64() >= 0
        ? position.AsInt64()
        : throw new ConnectException($"The offset {offset} is invalid. It must contain the key '{PositionKey}' with a non-negative integer.");
}
