using Platform.Client.Network;
using Platform.Sql.Remote;

namespace Platform.Demo;

/// <summary>The SQL of the demo shop.</summary>
/// <param name="server">Completes with the <c>sql.*</c> client properties when the SQL server has started.</param>
internal sealed class ShopQueries(Task<IReadOnlyDictionary<string, string>> server)
{
    // The stream takes its columns from the schema, which the producer registers with its first order.
    private const string Script = $"""
        ASSERT SCHEMA SUBJECT '{ShopClients.Orders}-value' TIMEOUT 30 SECONDS;
        CREATE STREAM IF NOT EXISTS demo_orders WITH (KAFKA_TOPIC='{ShopClients.Orders}', VALUE_FORMAT='AVRO');
        CREATE TABLE IF NOT EXISTS demo_revenue WITH (KAFKA_TOPIC='demo-revenue', VALUE_FORMAT='JSON', PARTITIONS=1) AS
          SELECT country, COUNT(*) AS orders, SUM(total) AS revenue
          FROM demo_orders
          WINDOW TUMBLING (SIZE 1 MINUTE, RETENTION 6 HOURS, GRACE PERIOD 10 SECONDS)
          GROUP BY country;
        """;

    /// <exception cref="IOException">A statement has failed.</exception>
    public async Task CreateAsync(CancellationToken stopping)
    {
        using var connection = new ServiceConnection(SqlHttpClient.Service, await server.WaitAsync(stopping));
        await new SqlHttpClient(connection).ExecuteAsync(Script, new ClientSession(), stopping);
    }
}
