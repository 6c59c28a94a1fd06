using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Client;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Sharing.State;

namespace Platform.Broker.Sharing;

/// <summary>What a member got of one partition.</summary>
internal readonly record struct SharedFetch(Uuid TopicId, int Partition, string? Topic, AcquiredRecords Got);

/// <summary>Gets records for a member, and waits for them when there are none.</summary>
internal sealed class ShareFetcher(SharePartitions shares, ReplicaManager replicas, ShareAccess access, TimeProvider time)
{
    private const sbyte RecordLimit = 1;

    // Nothing signals the end of a slow or throttled remote read, so it is polled.
    private const int RemoteBackoffMs = 50;

    /// <summary>Reads as soon as <c>fetch.min.bytes</c> are available, or when the request's time is over.</summary>
    public async Task<List<SharedFetch>> FetchAsync(ShareSession session, ShareFetchRequest request, int maxBytes, RequestContext context)
    {
        var isStrict = request.ShareAcquireMode == RecordLimit;
        var minBytes = Math.Max(1, Math.Min(request.MinBytes, maxBytes));
        var deadlineMs = time.SteadyMs() + request.MaxWaitMs;
        while (!session.IsClosed && !context.Aborted.IsCancellationRequested)
        {
            var read = new List<SharedFetch>();
            var found = await FindAsync(session, context, read);
            // Starting a partition may have brought newer configs, such as the isolation level.
            var settings = shares.SettingsOf(session.GroupId);
            var demand = new ShareDemand(session.MemberId, maxBytes, request.MaxRecords, isStrict, settings);
            // Asked for before the records are: nothing that comes in between is missed.
            var changes = found.ConvertAll(static share => share.Changed);
            var isRemotePending = false;
            // One reading of the clock decides both steps. Otherwise a deadline between them would end the fetch without the available records.
            var isDue = time.SteadyMs() >= deadlineMs;
            if (minBytes == 1 || read.Count > 0 || isDue || await HasMinBytesAsync(found, settings, minBytes))
                isRemotePending = await AcquireAsync(session, found, demand, read);
            if (read.Count > 0 || isDue)
                return read;
            var leftMs = (int)(deadlineMs - time.SteadyMs());
            if (leftMs <= 0)
                continue;
            if (isRemotePending)
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(leftMs, RemoteBackoffMs)), time);
            else
                await WaitAsync(found, changes, settings, minBytes, leftMs);
        }
        return [];
    }

    // Partitions that cannot be read are added to the results with their errors.
    private async ValueTask<List<LedSharePartition>> FindAsync(ShareSession session, RequestContext context, List<SharedFetch> read)
    {
        var found = new List<LedSharePartition>();
        foreach (var (topicId, partition) in session.Partitions)
        {
            var (error, share) = !access.MayRead(context, topicId) ? (ErrorCode.TopicAuthorizationFailed, null)
                : await shares.FindAsync(new ShareKey(session.GroupId, topicId, partition));
            if (share is not null)
                found.Add(share);
            else
                read.Add(new(topicId, partition, null, new(error, default, [])));
        }
        return found;
    }

    // Returns true when a partition has records in remote storage that could not be read yet.
    private static async ValueTask<bool> AcquireAsync(
        ShareSession session, List<LedSharePartition> found, ShareDemand demand, List<SharedFetch> read)
    {
        var isRemotePending = false;
        foreach (var share in found)
        {
            if (demand.MaxRecords <= 0 || demand.MaxBytes <= 0)
                break;
            var got = await share.AcquireAsync(demand with { MayReadRemote = !demand.HasOtherRecords && !isRemotePending });
            if (session.IsClosed)
            {
                share.CancelDelivery(session.MemberId, got.Acquired);
                break;
            }
            isRemotePending |= got.IsRemote;
            if (got.Error == ErrorCode.None && got.Acquired.Count == 0)
                continue;
            var key = (share.Key.TopicId, share.Key.Partition);
            read.Add(new(key.TopicId, key.Partition, share.Partition.Id.Topic, got));
            // The others come first next time.
            session.Partitions.Remove(key);
            session.Partitions.Add(key);
            if (got.Acquired.Count == 0)
                continue;
            // A consumer that fails a whole poll must not fail other partitions' records along with a suspect one.
            if (demand.Settings.Limits.IsThrottled(got.Acquired[0].Deliveries - 1))
                break;
            demand = demand with
            {
                MaxBytes = demand.MaxBytes - got.Records.Length,
                MaxRecords = demand.MaxRecords - (int)got.Acquired.Sum(static run => run.Count),
                HasOtherRecords = true,
            };
        }
        return isRemotePending;
    }

    private async ValueTask<bool> HasMinBytesAsync(List<LedSharePartition> found, ShareSettings settings, int minBytes)
    {
        var targets = Targets(found, settings);
        var request = new FetchParams(settings.Isolation, minBytes, int.MaxValue, 0);
        if (replicas.FindBlocking(targets, request) is { } slow)
            await slow.Io.ToReadThread();
        var fetched = replicas.Read(targets, request);
        DelayedFetch.Release(fetched);
        return DelayedFetch.IsEnough(fetched, minBytes);
    }

    // For new records, or for some that another member gives back.
    private async Task WaitAsync(List<LedSharePartition> found, List<Task> changes, ShareSettings settings, int minBytes, int forMs)
    {
        var targets = Targets(found, settings);
        if (targets.Count == 0)
        {
            await Task.WhenAny([.. changes, Task.Delay(TimeSpan.FromMilliseconds(forMs), time)]);
            return;
        }
        var maxBytes = minBytes == 1 ? 1 : int.MaxValue;
        var records = replicas.ReadAsync(targets, new FetchParams(settings.Isolation, minBytes, maxBytes, forMs)).AsTask();
        await Task.WhenAny([.. changes, records]);
        _ = LetGoAsync(records);
    }

    private static List<FetchTarget> Targets(List<LedSharePartition> found, ShareSettings settings)
    {
        var targets = new List<FetchTarget>();
        foreach (var share in found)
            if (share.NextOffset(settings.Limits) is { } offset)
                targets.Add(new FetchTarget("", share.Key.TopicId, share.Key.Partition, offset, int.MaxValue, -1, -1, -1));
        return targets;
    }

    private static async Task LetGoAsync(Task<List<FetchedPartition>> records) => DelayedFetch.Release(await records);
}
