namespace Platform.Streams.Tests;

/// <summary>State that JSON cannot restore fails at the first commit, instead of vanishing at a restart.</summary>
public sealed class StateTypeTests
{
    [Fact]
    public void A_collection_without_a_setter_is_named() =>
        Assert.Contains("The type Basket loses data when it is stored as JSON, at $.items.", FailureOf(static () => new Basket { Items = { 1 } }));

    [Fact]
    public void A_property_that_reads_a_private_field_is_named() => Assert.Contains("at $.total.", FailureOf(static () => Sum.Of(1)));

    [Fact]
    public void An_anonymous_type_with_collections_is_accepted()
    {
        var driver = DriverOf(static () => new { Seen = new HashSet<string> { "b", "a" }, Totals = new Dictionary<int, decimal> { [2] = 1.50m } });

        driver.Write("in", "k", "first");
        driver.Write("in", "k", "second");

        Assert.Equal(2, driver.ReadSerialized("out").Count);
    }

    private static string FailureOf<T>(Func<T> seed) => Assert.Throws<StreamsException>(() => DriverOf(seed).Write("in", "k", "v")).Message;

    private static TopologyTestDriver DriverOf<T>(Func<T> seed)
    {
        var topology = new Topology("app");
        topology.Stream<string, string>("in").GroupByKey().Aggregate(seed, static (state, _) => state).To("out");
        return new(topology);
    }

    private sealed class Basket
    {
        public List<long> Items { get; } = [];
    }

    private sealed class Sum
    {
        private long _sum;

        public long Total => _sum;

        public static Sum Of(long value) => new() { _sum = value };
    }
}
