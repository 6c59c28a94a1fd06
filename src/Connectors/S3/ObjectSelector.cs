using System.IO.Hashing;
using System.Text;
using System.Text.RegularExpressions;

namespace Platform.Connectors.S3;

/// <summary>An object, and the topic that gets its records.</summary>
internal sealed record SourceObject(string Key, string Topic)
{
    /// <summary>The partition that the sink read, if the name has it.</summary>
    public TopicPartition? Origin { get; init; }

    public long StartOffset { get; init; }
}

/// <summary>Decides which objects a source task reads. One task gets all objects of a partition, so that their records stay in order.</summary>
internal sealed class ObjectSelector
{
    private static readonly ConfigKey<int> TaskIndex = ConfigKey.Int32("task.index", "The number of this task.", 0);
    private static readonly ConfigKey<int> TaskCount = ConfigKey.Int32("task.count", "The number of tasks.", 1, min: 1);

    private readonly (string Topic, Regex Keys)[] _routes;
    private readonly Regex _sinkName;
    private readonly int _taskIndex;
    private readonly int _taskCount;

    public ObjectSelector(Config config)
    {
        Prefix = S3Keys.RootOf(config);
        _routes = config.Get(S3SourceConnector.Routes);
        _taskIndex = config.Get(TaskIndex);
        _taskCount = config.Get(TaskCount);
        var delimiter = Regex.Escape(config.Get(S3Keys.FileDelimiter));
        // Confluent's sink can store keys and headers in further objects, which this leaves out.
        _sinkName = new Regex($@"^([^/]+)/(?:.*/)?([^/]+){delimiter}([0-9]{{1,9}}){delimiter}0*([0-9]{{1,18}})(?!\.keys\.|\.headers\.)\.[^/]*$");
    }

    /// <summary>The start of all keys.</summary>
    public string Prefix { get; }

    public static Config ConfigOf(int taskIndex, int taskCount) => new((TaskIndex.Name, $"{taskIndex}"), (TaskCount.Name, $"{taskCount}"));

    /// <summary>Time-based directories do not sort by offset.</summary>
    public static IEnumerable<SourceObject> InOrder(IEnumerable<SourceObject> objects) =>
        objects.OrderBy(source => source.StartOffset).ThenBy(source => source.Key, StringComparer.Ordinal);

    /// <summary>Returns null for an object that belongs to no topic.</summary>
    public SourceObject? Describe(string key)
    {
        if (_routes.Length > 0)
            return Array.Find(_routes, route => route.Keys.IsMatch(key)).Topic is { } topic ? new SourceObject(key, topic) : null;
        if (_sinkName.Match(key[Prefix.Length..]) is not { Success: true, Groups: var parts })
            return null;
        return new SourceObject(key, Uri.UnescapeDataString(parts[1].Value))
        {
            Origin = new TopicPartition(parts[2].Value, int.Parse(parts[3].ValueSpan, CultureInfo.InvariantCulture)),
            StartOffset = long.Parse(parts[4].ValueSpan, CultureInfo.InvariantCulture),
        };
    }

    public bool IsOwn(SourceObject source) => Crc32.HashToUInt32(Encoding.UTF8.GetBytes(source.Origin?.ToString() ?? source.Key)) % _taskCount == _taskIndex;
}
