using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

/// <summary>In JSON without schemas, the decimal -2658824 is the base64 text "1234".</summary>
[Trait("Suite", "Slow")]
public sealed class AmbiguousDecimalTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact, Requires(Need.Databases)]
    public async Task A_JDBC_sink_does_not_store_the_base64_of_a_source_as_a_number()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await postgres.CreateDatabaseAsync("""
            create table amounts (id int primary key, amount numeric(9, 0));
            create table copied (like amounts);
            insert into amounts values (1, -2658824), (2, 100000), (3, null);
            """, "shop");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        (string, string)[] common =
        [
            ("connection.url", postgres.JdbcUrl("shop")), ("connection.user", postgres.User),
            ("connection.password", DatabaseServer.Password),
            ("value.converter", "JsonConverter"), ("value.converter.schemas.enable", "false"),
        ];
        await worker.PutAsync("source", new Config(
        [
            .. common, ("connector.class", "JdbcSourceConnector"), ("table.whitelist", "amounts"),
            ("mode", "incrementing"), ("incrementing.column.name", "id"), ("topic.prefix", "shop-"),
        ]));
        await Eventually.EqualAsync(3, async () => (await kafka.ReadAllAsync("shop-amounts")).Count);

        await worker.PutAsync("sink", new Config(
        [
            .. common, ("connector.class", "io.confluent.connect.jdbc.JdbcSinkConnector"), ("topics", "shop-amounts"),
            ("table.name.format", "copied"), ("errors.tolerance", "all"),
        ]));

        await Eventually.EqualAsync(["3"], () => postgres.RunAsync("shop", "select id from copied"));
        var marked = (await kafka.ReadAllAsync("shop-amounts")).Where(record => record.Headers.Count > 0);
        Assert.Equal("""{"id":1,"amount":"1234"}""", Assert.Single(marked).Value);
    }
}
