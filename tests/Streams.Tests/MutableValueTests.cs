using System.Collections.Immutable;
using Platform.Streams.State;

namespace Platform.Streams.Tests;

/// <summary>As in Kafka Streams, a function may change the values that it gets from a store.</summary>
public sealed class MutableValueTests
{
    public static TheoryData<string, bool> Aggregations => new()
    {
        { "plain", false }, { "plain", true }, { "hopping", false }, { "hopping", true },
        { "sliding", false }, { "sliding", true }, { "session", false }, { "session", true },
    };

    [Theory]
    [MemberData(nameof(Aggregations))]
    public void An_aggregate_that_changes_its_argument_gives_the_results_of_one_that_copies(string kind, bool isCaching)
    {
        var expected = Totals(kind, isCaching, static (left, right) => [.. left, .. right]);

        var actual = Totals(kind, isCaching, static (left, right) =>
        {
            left.AddRange(right);
            return left;
        });

        Assert.NotEmpty(expected);
        Assert.Equal(expected, actual);
    }

    [Fact]
    public void A_joiner_that_changes_the_row_of_a_table_does_not_change_the_table()
    {
        var topology = new Topology("app");
        topology.Stream<string, int>("in").Join(topology.Table<string, List<int>>("rows"), static (number, row) =>
        {
            row.Add(number);
            return row.Sum();
        }).To("out");
        var driver = new TopologyTestDriver(topology, isCaching: true);

        driver.Write("rows", "k", new List<int> { 100 });
        driver.Write("in", "k", 1);
        driver.Write("in", "k", 2);
        driver.Commit();

        Assert.Equal([101, 102], driver.Read<string, int>("out").Select(static record => record.Value));
    }

    [Theory]
    [InlineData(typeof(Shop.Order), true)]
    [InlineData(typeof((DateTimeOffset, Guid?)), true)]
    [InlineData(typeof(ImmutableList<string>), true)]
    [InlineData(typeof(ImmutableList<int[]>), false)]
    [InlineData(typeof(Tuple<List<int>>), false)]
    public void Only_mutable_types_are_copied(Type type, bool isImmutable) =>
        Assert.Equal(isImmutable, Immutability.IsImmutable(type));

    private static List<int> Totals(string kind, bool isCaching, Func<List<int>, List<int>, List<int>> combine)
    {
        var topology = new Topology("app");
        var grouped = topology.Stream<string, List<int>>("in").GroupByKey();
        var size = TimeSpan.FromMilliseconds(10);
        var rows = kind switch
        {
            "hopping" => grouped.Hopping(size, size / 2, size).Reduce(combine).GroupBy(static _ => "all"),
            "sliding" => grouped.Sliding(size, size).Reduce(combine).GroupBy(static _ => "all"),
            "session" => grouped.Session(size / 2, size).Reduce(combine).GroupBy(static _ => "all"),
            _ => grouped.Reduce(combine).GroupBy(static _ => "all"),
        };
        rows.Aggregate(static () => 0, static (sum, row) => sum + row.Sum(), static (sum, row) => sum - row.Sum())
            .To("out");
        var driver = new TopologyTestDriver(topology, isCaching);
        var random = new Random(1);
        for (var number = 1; number <= 60; number++)
        {
            driver.Write("in", "k", new List<int> { number }, timestamp: (number * 3) + random.Next(15));
            if (number % 4 == 0)
                driver.Commit();
        }
        return [.. driver.Read<string, int>("out").Select(static record => record.Value)];
    }
}
