namespace Platform.Connectors.Files;

/// <summary>Appends the value of each record to a file, as one line of text.</summary>
[Plugin("org.apache.kafka.connect.file.FileStreamSinkConnector")]
public sealed class FileStreamSinkConnector : SinkConnector
{
    internal static readonly ConfigKey<string?> FileName =
        ConfigKey.OptionalString("file", "The file to append to. The default is the worker's standard output.") with { Importance = Importance.High };

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<ConfigException>> ValidateAsync(PluginContext context, CancellationToken cancellation)
    {
        if (context.Config.Get(FileName) is { } name)
            FilePaths.Resolve(context, FileName, name);
        return new([]);
    }

    /// <inheritdoc/>
    public override SinkTask CreateTask(SinkTaskContext context) => new FileStreamSinkTask(context.Plugin);

    /// <inheritdoc/>
    public override ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<TopicPartition, long?> offsets, CancellationToken cancellation) => new(true);
}
