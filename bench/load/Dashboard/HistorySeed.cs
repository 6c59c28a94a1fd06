using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Load.Dashboard;

/// <summary>
/// Creates the topics of <see cref="StorageRelay"/>, and writes seven days of history in the format of ADR 41. Every
/// topic and group is active, so the points have a resolution of one minute only on the last day.
/// </summary>
internal sealed class HistorySeed(Arguments options)
{
    private const int Shards = 128;
    private const long MinuteMs = 60_000;
    private const long DayMs = 1_440 * MinuteMs;

    private static readonly (long BlockMs, int Points, long KeptMs)[] Levels =
    [
        (MinuteMs, 1, 15 * MinuteMs),
        (15 * MinuteMs, 15, DayMs),
        (180 * MinuteMs, 36, 7 * DayMs),
        (DayMs, 48, 7 * DayMs),
    ];

    private readonly string _servers = options.Text("servers", "");
    private readonly int _topics = options.Number("topics", 10_000);
    private readonly int _groups = options.Number("groups", 5_000);
    private readonly Random _random = new(1);

    public async Task RunAsync()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _servers });
        await admin.CreateTopicsAsync([.. StorageRelay.Topics.Select(topic => new NewTopic(topic.Key, topic.Value, 1))])
            .ThrowIfAnyFailed();
        await using var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = _servers, CompressionType = CompressionType.Zstd });
        var shards = Enumerable.Range(0, _topics).Select(number => (Name: $"topic:topic-{number:00000}", Curves: 5))
            .Concat(Enumerable.Range(0, _groups).Select(number => (Name: $"group:group-{number:00000}", Curves: 2)))
            .Append((Name: "cluster", Curves: 10))
            .ToLookup(series => 1 + (int)(Crc32C.Compute(Encoding.UTF8.GetBytes(series.Name)) % (Shards - 1)));
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        foreach (var (partition, (blockMs, points, keptMs)) in Levels.Index())
        {
            for (var endMs = nowMs - nowMs % blockMs - keptMs + blockMs; endMs <= nowMs; endMs += blockMs)
            {
                await Task.WhenAll(Enumerable.Range(0, Shards + 1).Select(shard => producer.SendAsync(
                    new ProducerRecord("_full-history", Page(shard == 0 ? Leaders() : shards[shard], points))
                    {
                        Partition = partition,
                        Timestamp = endMs + shard,
                    }).AsTask()));
            }
        }
    }

    private static IEnumerable<(string Name, int Curves)> Leaders() =>
        from number in Enumerable.Range(1, 10)
        from kind in (string[])["group", "topic"]
        select ($"top/{kind}:{kind}-{number:00000}", 1);

    // The first two curves change with each point. The others, such as the ISR, are 0.
    private byte[] Page(IEnumerable<(string Name, int Curves)> all, int points)
    {
        using var page = new MemoryStream();
        using var writer = new BinaryWriter(page);
        writer.Write((byte)1);
        foreach (var (name, curves) in all)
        {
            writer.Write((ushort)name.Length);
            writer.Write((byte)curves);
            writer.Write(Encoding.UTF8.GetBytes(name));
            for (var index = 0; index < curves * points; index++)
                writer.Write(index < 2 * points ? (float)_random.Next(1_000) : 0);
        }
        return page.ToArray();
    }
}
