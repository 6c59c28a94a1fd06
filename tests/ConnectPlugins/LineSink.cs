using System.Text;
using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.ConnectPlugins;

/// <summary>Appends the topic, partition, offset and value of each record to a file. Like <see cref="CounterSource"/>, it has a Java twin.</summary>
[Plugin("oracle.LineSink", Version = "1", TaskClass = "oracle.LineSink$Writing")]
public sealed class LineSink : SinkConnector
{
    private static readonly ConfigKey<string> FileName = ConfigKey.String("file", "The file. While its directory is missing, the target is down.");
    private static readonly ConfigKey<int> MaxRetries = ConfigKey.Int32("max.retries", "The retries while the target is down.", -1);
    private static readonly ConfigKey<bool> CommitsItself = ConfigKey.Boolean("commit.itself", "Whether the task commits after each write.", false);

    // FileMode.Append seeks to the end when it opens a file, so two tasks would overwrite each other.
    private static readonly Lock Appending = new();

    public override RetryPolicy Retries(Config config) => new(config.Get(MaxRetries), TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(100));

    public override SinkTask CreateTask(SinkTaskContext context) => new Writing(context, context.Config.Get(FileName));

    private sealed class Writing(SinkTaskContext context, string file) : SinkTask
    {
        public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
        {
            if (records.Count == 0)
                return;
            var lines = new StringBuilder();
            foreach (var record in records)
                lines.Append($"{record.Topic}\t{record.Partition}\t{record.Offset}\t{record.Value.Value}\n");
            try
            {
                lock (Appending)
                    File.AppendAllText(file, lines.ToString());
            }
            catch (IOException error)
            {
                throw new RetriableException("The file cannot be written.", error);
            }
            if (!context.Config.Get(CommitsItself))
                return;
            var last = records[^1];
            await context.TryCommitAsync(new Dictionary<TopicPartition, OffsetAndMetadata> { [last.Origin] = new(last.Offset + 1) }, cancellation);
        }
    }
}
