using System.Collections.Concurrent;
using System.Text.Json;
using Platform.Client.Admin;

namespace Platform.Client.Observability;

/// <summary>Something that happened in the cluster, with its cause.</summary>
/// <param name="TimeMs">When, in ms since 1970.</param>
/// <param name="Kind">What kind of thing: <c>LeaderMoved</c>, <c>IsrShrank</c>, ...</param>
/// <param name="Subject">What it is about.</param>
/// <param name="Text">One sentence.</param>
/// <param name="Nodes">Nodes that tell of it.</param>
/// <param name="Key">Equal whenever the same is told, whoever tells.</param>
/// <param name="Count">Partitions that the same happened to, of which this names one.</param>
public sealed record ClusterEventView(
    long TimeMs, string Kind, string Subject, string Text, IReadOnlyList<int> Nodes, string Key, int Count = 1);

/// <summary>What was read.</summary>
/// <param name="Events">Events, the newest last, each once.</param>
/// <param name="Missing">What could not be asked, in words.</param>
public sealed record ClusterEvents(IReadOnlyList<ClusterEventView> Events, IReadOnlyList<string> Missing);

/// <summary>
/// Reads what brokers of this platform remember of the past. Each node tells what it knows; the same event of several nodes is
/// joined, in the words of whoever has caused it.
/// </summary>
public sealed class ClusterEventReader(AdminClient admin)
{
    private readonly BrokerHttp _http = new(admin);
    private readonly ConcurrentDictionary<int, Answer> _answers = new();
    private (Answer[] Answers, ClusterEvents Events)? _last;

    private sealed record Told(long TimeMs, string Kind, string Subject, string Text, string Key, bool FirstHand, int Count, int Node);

    private sealed record Answer(byte[] Json, IReadOnlyList<Told> Told, string? Missing);

    /// <summary>How long each broker has to respond. The default of 2 seconds suits a caller that polls.</summary>
    public TimeSpan BrokerTimeout
    {
        get => _http.Timeout;
        init => _http.Timeout = value;
    }

    /// <summary>Asks all brokers at once. One that does not answer is named in the result, which is the same object as before when all
    /// told the same.</summary>
    /// <exception cref="KafkaException">The cluster cannot be asked for its brokers.</exception>
    public async Task<ClusterEvents> ReadAsync(CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var cluster = await admin.DescribeClusterAsync(cancellation);
        var answers = await Task.WhenAll(cluster.Brokers.Select(broker => AskAsync(broker.Id, broker.Host, cancellation)));
        if (_last is { } last && last.Answers.SequenceEqual(answers, ReferenceEqualityComparer.Instance))
            return last.Events;
        var events = new ClusterEvents(Join(answers.SelectMany(answer => answer.Told)),
            [.. answers.Select(answer => answer.Missing).OfType<string>()]);
        _last = (answers, events);
        return events;
    }

    private static List<ClusterEventView> Join(IEnumerable<Told> told) =>
    [
        .. told.GroupBy(one => one.Key).Select(same =>
        {
            var best = same.OrderByDescending(one => one.FirstHand).ThenBy(one => one.TimeMs).First();
            return new ClusterEventView(
                same.Min(one => one.TimeMs), best.Kind, best.Subject, best.Text, [.. same.Select(one => one.Node).Distinct().Order()], same.Key,
                best.Count);
        }).OrderBy(view => view.TimeMs),
    ];

    private async Task<Answer> AskAsync(int node, string host, CancellationToken cancellation)
    {
        try
        {
            return await _http.TryGetAsync(node, host, "/events", cancellation) is { } json
                ? Read(node, json) : new([], [], $"broker {node} has no {BrokerHttp.Listener}");
        }
        catch (Exception error) when (error is HttpRequestException or KafkaException or JsonException
            || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return new([], [], $"broker {node} does not respond: {error.Message}");
        }
    }

    private Answer Read(int node, byte[] json)
    {
        if (_answers.TryGetValue(node, out var last) && last.Json.AsSpan().SequenceEqual(json))
            return last;
        return _answers[node] = new Answer(json, Parse(node, json), Missing: null);
    }

    private static List<Told> Parse(int node, byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        return [.. document.RootElement.EnumerateArray().Select(one => new Told(
            one.GetProperty("timeMs").GetInt64(), Text(one, "kind"), Text(one, "subject"), Text(one, "text"), Text(one, "key"),
            one.GetProperty("firstHand").GetBoolean(), one.TryGetProperty("count", out var count) ? count.GetInt32() : 1, node))];
    }

    private static string Text(JsonElement one, string property) => one.GetProperty(property).GetString() ?? "";
}
