using System.Text;
using Platform.Client.Producing;
using Platform.Sql.Planning;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Planning;

/// <summary>A service with two streams and two tables, whose keys and values are JSON.</summary>
public abstract class PlanningTest : IAsyncLifetime
{
    private protected LocalSqlService Sql { get; } = new();

    public Task InitializeAsync() => Sql.ExecuteAsync("""
        CREATE STREAM orders (id INT KEY, buyer STRING, amount INT, tags ARRAY<STRING>) WITH (KAFKA_TOPIC='orders', FORMAT='JSON', PARTITIONS=2);
        CREATE STREAM payments (id INT KEY, paid INT) WITH (KAFKA_TOPIC='payments', FORMAT='JSON', PARTITIONS=2);
        CREATE TABLE users (name STRING PRIMARY KEY, city STRING, age INT) WITH (KAFKA_TOPIC='users', FORMAT='JSON', PARTITIONS=2);
        CREATE TABLE cities (name STRING PRIMARY KEY, country STRING) WITH (KAFKA_TOPIC='cities', FORMAT='JSON', PARTITIONS=3);
        """);

    public Task DisposeAsync() => Task.CompletedTask;

    /// <summary>Writes a record whose JSON has single quotes.</summary>
    protected void Write(string topic, string? key, string? value, long timestamp = 0) =>
        Sql.Produce(new ProducerRecord(topic, Bytes(value), Bytes(key)) { Timestamp = timestamp });

    /// <summary>Lists the records of a topic as <c>key=value</c>, without quotes.</summary>
    protected string[] Read(string topic) => [.. Sql.RecordsOf(topic).Select(record => $"{Text(record.Key)}={Text(record.Value)}")];

    protected async Task<string[]> SelectAsync(string query) => Print(await Sql.SelectAsync(query));

    protected string ColumnsOf(string source) => ColumnText.Of(Sql.Catalog.Sources[source].Columns).Replace("`", "", StringComparison.Ordinal);

    protected async Task AssertRejectedAsync(string statements, string reason)
    {
        var error = await Assert.ThrowsAsync<SqlException>(
            () => statements.StartsWith("SELECT", StringComparison.Ordinal) ? Sql.SelectAsync(statements) : Sql.ExecuteAsync(statements));
        Assert.Contains(reason, error.Reason, StringComparison.Ordinal);
    }

    private protected static string[] Print(LocalResult result) =>
        [.. result.Rows.Select(row => (row.IsTombstone ? "delete " : "") + string.Join(",", row.Columns))];

    private static byte[]? Bytes(string? json) => json is null ? null : Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private static string Text(ReadOnlyMemory<byte>? bytes) =>
        bytes is null ? "null" : Encoding.UTF8.GetString(bytes.Value.Span).Replace("\"", "", StringComparison.Ordinal);
}
