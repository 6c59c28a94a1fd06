using Platform.Streams;

namespace Shop;

public sealed record Order(string UserId, decimal Amount);

public sealed record User(string City);

public sealed record CityOrder(string City, decimal Amount);

public static class OrderTotals
{
    public static Topology Build()
    {
        var topology = new Topology("order-totals");
        var users = topology.Table<string, User>("users");
        topology.Stream<string, Order>("orders")
            .Where(order => order is { Amount: > 100 })
            .SelectKey((_, order) => order.UserId)
            .Join(users, (order, user) => new CityOrder(user.City, order.Amount))
            .GroupBy(order => order.City)
            .Tumbling(TimeSpan.FromHours(1), grace: TimeSpan.FromMinutes(5))
            .Aggregate(() => 0m, (total, order) => total + order.Amount)
            .ToStream()
            .SelectKey((window, _) => window.Key)
            .To("city-totals");
        return topology;
    }

    public static Task RunAsync(string bootstrapServers, string stateDirectory, CancellationToken stop) => new StreamApp(Build(), new StreamsOptions
    {
        Client = new() { BootstrapServers = bootstrapServers },
        StateDirectory = stateDirectory,
        ProcessingGuarantee = ProcessingGuarantee.ExactlyOnce,
    }).RunAsync(stop);
}
