using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Sql.Engine;

/// <summary>Cancels a client's query when one of its topics is deleted. A consumer would wait for the topic without an error.</summary>
internal sealed class DeletedTopicWatch : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly AdminClient _admin;
    private readonly IReadOnlyList<string> _topics;
    private readonly Dictionary<string, Uuid> _ids = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private volatile string? _deleted;

    public DeletedTopicWatch(AdminClient admin, IReadOnlyList<string> topics, TimeProvider time, CancellationTokenSource query)
    {
        _admin = admin;
        _topics = topics;
        _watching = Background.Run(time, () => WatchAsync(time, query));
    }

    /// <summary>The topic for which the query was cancelled, or null.</summary>
    public string? Deleted => _deleted;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Background.WhenEnded(_watching);
        _stop.Dispose();
    }

    private async Task WatchAsync(TimeProvider time, CancellationTokenSource query)
    {
        while ((_deleted = await FindDeletedAsync()) is null)
            await Task.Delay(Interval, time, _stop.Token);
        // The query disposes this watch while it ends, so the watch must not wait for it.
        _ = query.CancelAsync();
    }

    private async Task<string?> FindDeletedAsync()
    {
        try
        {
            foreach (var topic in await _admin.DescribeTopicsAsync(_topics, _stop.Token))
            {
                if (topic.Error == ErrorCode.UnknownTopicOrPartition && _ids.ContainsKey(topic.Name))
                    return topic.Name;
                // A new id means that the topic was created again.
                if (topic.Error == ErrorCode.None && !_ids.TryAdd(topic.Name, topic.Id) && _ids[topic.Name] != topic.Id)
                    return topic.Name;
            }
        }
        catch (Exception error) when (error is KafkaException or TimeoutException)
        {
            // A query outlasts an outage of the cluster.
        }
        return null;
    }
}
