using Platform.Broker.Network;
using Platform.Storage;

namespace Platform.Broker.Tests.Network;

public sealed class RequestMemoryBudgetTests
{
    private const int MiB = 1 << 20;
    private static readonly MemoryLimit Heap = new(384 * MiB);
    private readonly RequestMemoryBudget _budget = new(48 * MiB, Heap);

    [Fact]
    public void Each_kind_of_request_has_a_bounded_share_that_the_others_cannot_take()
    {
        Assert.Equal(12 * MiB, Exhaust(4 * MiB, isProduce: true));
        Assert.Equal(18 * MiB, Exhaust(MiB, isProduce: true));
        Assert.Equal(6 * MiB, Exhaust(1024, isProduce: true));
        Assert.Equal(12 * MiB, Exhaust(1024, isProduce: false));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_largest_requests_are_served_one_at_a_time_beside_ordinary_ones(bool isProduce)
    {
        Exhaust(MiB, isProduce);

        Assert.Equal(48 * MiB, Exhaust(48 * MiB, isProduce));
    }

    [Fact]
    public void A_request_that_can_never_fit_is_rejected_with_the_name_of_the_config()
    {
        var error = Assert.Throws<ProtocolException>(() => _budget.PoolFor(48 * MiB + 1, isProduce: true));

        Assert.Contains("queued.max.request.bytes", error.Message);
    }

    [Theory, InlineData(1000, 48 * MiB), InlineData(100 * MiB, 100 * MiB)]
    public void The_config_can_raise_the_maximum_request_size_but_not_lower_it(long configured, long expected) =>
        Assert.Equal(expected, new RequestMemoryBudget(configured, Heap).MaxRequestBytes);

    private long Exhaust(int bytes, bool isProduce) =>
        Enumerable.Repeat(bytes, 100_000).TakeWhile(_budget.PoolFor(bytes, isProduce).TryReserve).Sum();
}
