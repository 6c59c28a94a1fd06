using System.IO.Hashing;
using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Sql.Engine;

/// <summary>The live servers of a service. Each is a member of one consumer group, with its URL as its client id, so the broker keeps the list.</summary>
internal sealed class ServerList(SqlEngineOptions options, AdminClient admin, ILogger logger, Action onChange)
{
    private const int SessionTimeoutMs = 10_000;
    private const int HeartbeatIntervalMs = 1_000;
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    private volatile IReadOnlyList<string> _urls = options.AdvertisedUrl is null ? [""] : [];

    public string Self => options.AdvertisedUrl ?? "";

    /// <summary>Empty until this server has joined the group.</summary>
    public IReadOnlyList<string> Urls => _urls;

    /// <summary>Orders the servers for a query by rendezvous hashing, so a server that comes or goes moves only its own share of the queries.</summary>
    public IEnumerable<string> RankedFor(string queryId) => _urls.OrderBy(url => XxHash64.HashToUInt64(Encoding.UTF8.GetBytes($"{queryId} {url}")));

    public async Task FollowAsync(CancellationToken stop)
    {
        while (options.AdvertisedUrl is not null && !stop.IsCancellationRequested)
        {
            try
            {
                await JoinAndRefreshAsync(stop);
            }
            catch (KafkaException error)
            {
                logger.BackgroundFailure("list the other servers", error.Message);
                await Task.Delay(RefreshInterval, options.Time, stop);
            }
        }
    }

    private async Task JoinAndRefreshAsync(CancellationToken stop)
    {
        var group = ServiceNames.ServerGroup(options.ServiceId);
        await using var member = new KafkaConsumer(ConsumerOptions.From(options.Client) with
        {
            GroupId = group,
            ClientId = Self,
            SessionTimeoutMs = SessionTimeoutMs,
            HeartbeatIntervalMs = HeartbeatIntervalMs,
            AllowAutoCreateTopics = false,
        });
        member.Subscribe([ServiceNames.CommandTopic(options.ServiceId)]);
        while (true)
        {
            await member.PollAsync(_urls.Count == 0 ? RefreshInterval / 10 : RefreshInterval, stop);
            var urls = (await admin.DescribeGroupAsync(group, stop)).Members.Select(static other => other.ClientId).Distinct().Order(StringComparer.Ordinal)
                .ToList();
            if (!urls.Contains(Self) || urls.SequenceEqual(_urls))
                continue;
            _urls = urls;
            onChange();
        }
    }
}
