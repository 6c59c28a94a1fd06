using Platform.Broker.Network;
using Platform.Broker.Replication;

namespace Platform.Broker.Apis.Data;

/// <summary>
/// The appends of one produce request that would block. They run in parallel on the threads of their log directories. Each
/// partition's queue keeps the order of the requests.
/// </summary>
internal sealed class QueuedAppends(RequestContext context)
{
    private readonly List<(Partition Partition, Action Append)> _appends = [];
    private int _bytes;

    public void Add(Partition partition, int bytes, Action append)
    {
        context.Frame?.HoldForDisk();
        context.Connection.HasDiskBacklog = () => DiskBacklog.WouldWait(partition);
        _appends.Add((partition, append));
        _bytes += bytes;
    }

    /// <summary>Queues all appends before it returns. Even after a failure, it completes only when none uses the request.</summary>
    public async Task RunAsync()
    {
        context.Connection.Order.OnQueuedForDisk(_bytes);
        try
        {
            await Task.WhenAll(_appends.ConvertAll(static one => RunAsync(one.Partition, one.Append)));
        }
        finally
        {
            context.Connection.Order.OnQueuedForDisk(-_bytes);
        }
    }

    private static async Task RunAsync(Partition partition, Action append)
    {
        await new ThreadSwitch(partition.Io.Appends.Queue);
        append();
    }
}
