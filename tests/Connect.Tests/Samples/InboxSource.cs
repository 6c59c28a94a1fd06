using Platform.Connect;

namespace Inbox;

[Plugin("example.InboxSourceConnector")]
public sealed class InboxSource : SourceConnector
{
    private static readonly ConfigKey<string> Folder = ConfigKey.String("folder", "The directory to watch.");
    private static readonly ConfigKey<string> Topic = ConfigKey.String("topic", "The topic that gets one record for each file.");

    public override SourceTask CreateTask(SourceTaskContext context) => new InboxTask(context);

    private sealed class InboxTask(SourceTaskContext context) : SourceTask
    {
        private readonly string _folder = context.Plugin.Files.Resolve(Folder, context.Config.Get(Folder));
        private readonly string _topic = context.Config.Get(Topic);
        private HashSet<OffsetMap> _done = [];

        public override async ValueTask StartAsync(CancellationToken cancellation) => _done = [.. (await context.ReadOffsetsAsync(cancellation)).Keys];

        public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
        {
            foreach (var path in Directory.GetFiles(_folder))
            {
                var file = new OffsetMap(("file", Path.GetFileName(path)));
                if (!_done.Add(file))
                    continue;
                var text = SchemaAndValue.FromString(await File.ReadAllTextAsync(path, cancellation));
                return [new SourceRecord { Topic = _topic, Value = text, SourcePartition = file, SourceOffset = new(("done", true)) }];
            }
            return [];
        }
    }
}
