using Platform.Client.Admin;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;

namespace Platform.Connect.Tasks;

/// <summary>Fences the transactional producers of a connector's earlier tasks, which may still run on a worker that is paused or cut off.</summary>
internal static class ZombieFencing
{
    public static string TransactionalId(WorkerConfig worker, WorkItem task) => $"{worker.Get(DistributedKeys.GroupId)}-{task}";

    /// <summary>Fences every task number that the connector ever had.</summary>
    public static async Task FenceAllAsync(ConnectorSetup setup, ClusterConfig config, CancellationToken cancellation)
    {
        var producer = setup.Clients.Producer(setup.Item);
        await using var admin = new AdminClient(producer);
        for (var task = 0; task < config.MostTasksOf(setup.Item.Connector); task++)
        {
            var id = TransactionalId(setup.Worker.Config, new WorkItem(setup.Item.Connector, task));
            try
            {
                await admin.FenceProducerAsync(id, cancellation);
            }
            catch (KafkaException error) when (error.IsDenied())
            {
                throw AccessDenial.Explain(error, producer, $"Write and Describe on the transactional id '{id}'");
            }
        }
    }
}
