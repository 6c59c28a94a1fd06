using Platform.Sql.Types;

namespace Platform.Sql.Tests.Planning;

/// <summary>A streams group rejects a topology with other topics or stores, so CREATE OR REPLACE must either keep them or fail.</summary>
public sealed class ReplacementTests : PlanningTest
{
    private static readonly string[] Queries =
    [
        "STREAM r AS SELECT id, amount AS n FROM orders",
        "STREAM r AS SELECT id, amount AS n, EXPLODE(tags) AS tag FROM orders WHERE amount > 0 PARTITION BY id",
        "STREAM r AS SELECT o.id AS id, amount AS n FROM orders o JOIN payments p WITHIN 1 HOUR ON o.id = p.id",
        "TABLE r AS SELECT id, SUM(amount) AS n FROM orders GROUP BY id",
        "TABLE r AS SELECT id, SUM(amount) AS n FROM orders WHERE amount > 0 GROUP BY id HAVING SUM(amount) > 1",
        "TABLE r AS SELECT amount AS id, SUM(amount) AS n FROM orders GROUP BY amount",
        "TABLE r AS SELECT amount AS id, SUM(amount) AS n, amount + 1 AS m FROM orders WHERE id > 0 GROUP BY amount",
        "TABLE r AS SELECT name, age AS n FROM users",
        "TABLE r AS SELECT name, age AS n, city FROM users WHERE age > 0",
        "TABLE r AS SELECT name, SUM(age) AS n FROM users GROUP BY name",
        "TABLE r AS SELECT name, SUM(age) AS n FROM users WHERE age > 0 GROUP BY name",
        "TABLE r AS SELECT name, LEN(name) AS n FROM users GROUP BY name HAVING COUNT(*) > 0",
    ];

    [Fact]
    public async Task An_accepted_replacement_keeps_the_topics_and_stores_of_the_query()
    {
        var accepted = 0;
        foreach (var (running, replacement) in Queries.SelectMany(_ => Queries, static (running, replacement) => (running, replacement)))
        {
            await Sql.ExecuteAsync($"CREATE {running};");
            var before = TopicsAndStores().ToList();
            if (await Record.ExceptionAsync(() => Sql.ExecuteAsync($"CREATE OR REPLACE {replacement};")) is { } error)
                Assert.Contains("Drop ", Assert.IsType<SqlException>(error).Message);
            else if (running != replacement)
                accepted++;
            Assert.Equal(before, TopicsAndStores());
            await Sql.ExecuteAsync($"DROP {running.Split(' ')[0]} r DELETE TOPIC;");
        }

        Assert.Equal(7, accepted);
    }

    private IEnumerable<string> TopicsAndStores() => Sql.TopologyOf("R").Plan.Subtopologies.Select(static part => string.Join(
        ' ', [part.Id, .. part.Sources.Concat(part.Sinks).Select(static topic => topic.Name), .. part.StateNames]));
}
