using Platform.Broker.Replication;
using Platform.Cluster.Configuration;
using Platform.Storage;

namespace Platform.Broker.Tests.Replication;

public sealed class MachineSizeTests
{
    [Theory, InlineData(2, 1), InlineData(8, 2), InlineData(64, 4)]
    public void The_default_number_of_fetchers_follows_the_cores(int cores, int fetchers) =>
        Assert.Equal(fetchers, ReplicaFetcherOptions.FetchersFor(BrokerConfig.Default, TimeProvider.System, cores));

    [Theory, InlineData(384, 48), InlineData(8_192, 512), InlineData(131_072, 4_096)]
    public void The_default_request_memory_follows_the_heap_limit(long heapMiB, long requestMiB) =>
        Assert.Equal(requestMiB << 20, new MemoryLimit(heapMiB << 20).DefaultQueuedRequests);
}
