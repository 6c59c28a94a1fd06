using Platform.Streams;

namespace Shop;

public sealed class OrderTotalsTests
{
    [Fact]
    public void Large_orders_add_up_by_city()
    {
        var driver = new TopologyTestDriver(OrderTotals.Build());

        driver.Write("users", "ann", new User("Oslo"));
        driver.Write("orders", "1", new Order("ann", 150));
        driver.Write("orders", "2", new Order("ann", 20));
        driver.Write("orders", "3", new Order("ann", 200));

        Assert.Equal([150m, 350m], driver.Read<string, decimal>("city-totals").Select(total => total.Value));
    }
}
