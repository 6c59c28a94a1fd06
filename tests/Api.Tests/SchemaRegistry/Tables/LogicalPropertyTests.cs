using System.Globalization;
using Platform.Api.SchemaRegistry.Tables;
using Platform.Serialization.Languages;

namespace Platform.Api.Tests.SchemaRegistry.Tables;

/// <summary>Types that refer to each other at random, also to themselves. COMPATIBILITY_CASES raises the number of cases.</summary>
public sealed class LogicalPropertyTests
{
    private const int MaxTypes = 12;

    private static readonly LogicalKind[] Containers =
        [LogicalKind.STRUCT, LogicalKind.UNION, LogicalKind.ARRAY, LogicalKind.MAP, LogicalKind.STRUCT];

    [Fact]
    public void Tables_go_on_with_the_schema_that_they_have_and_every_comparison_ends()
    {
        for (var seed = 0; seed < PropertyCases.Count; seed++)
        {
            var random = new Random(seed);
            var (one, other) = (Any(random), Any(random));

            Assert.True(Compare(one, one).Count == 0, $"seed {seed}: a schema does not go on with itself");
            Assert.True(Compare(one, other).All(problem => problem.Explain("new", "old").Length > 0), $"seed {seed}");
        }
    }

    [Fact]
    public void Two_circles_of_different_lengths_do_not_chase_each_other_for_long()
    {
        static LogicalType Circle(int length)
        {
            var types = Enumerable.Range(0, length).Select(_ => new LogicalType(LogicalKind.STRUCT)).ToList();
            for (var i = 0; i < length; i++)
                types[i].Fields = [new LogicalField("next", types[(i + 1) % length], IsNullable: true)];
            return types[0];
        }

        Assert.Empty(Compare(Circle(997), Circle(991)));
    }

    private static List<LogicalIncompatibility> Compare(LogicalType written, LogicalType read) =>
        [.. new FlinkComparison().Compare(written, read), .. new IcebergComparison().Compare(written, read)];

    private static LogicalType Any(Random random)
    {
        var types = Enumerable.Range(0, random.Next(1, MaxTypes)).Select(_ => new LogicalType(random.GetItems(Containers, 1)[0])).ToList();
        NullableType Held() => new(random.Next(3) == 0 ? new LogicalType(LogicalKind.INT) : types[random.Next(types.Count)],
            random.Next(2) == 0);
        foreach (var type in types)
        {
            if (type.Kind is LogicalKind.STRUCT or LogicalKind.UNION)
                type.Fields = [.. Enumerable.Range(0, random.Next(4)).Select(i =>
                    new LogicalField("f" + i.ToString(CultureInfo.InvariantCulture), Held().Type, Held().IsNullable))];
            else
                type.Values = Held();
            if (type.Kind == LogicalKind.MAP)
                type.Keys = Held();
        }
        return types[0];
    }
}
