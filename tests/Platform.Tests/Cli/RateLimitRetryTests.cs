using Platform.Client.Network;
using Platform.Sql.Remote;

namespace Platform.Tests.Cli;

/// <summary>The connection that the CLI and the dashboard use for SQL and Connect.</summary>
public sealed class RateLimitRetryTests
{
    private const string Insert = "INSERT INTO numbers VALUES (1);";

    [Fact]
    public async Task A_rate_limited_statement_is_retried_and_runs_once()
    {
        var statuses = new Queue<int>([429, 429, 200]);
        using var server = new RecordingServer { RetryAfter = "0", Respond = _ => (statuses.Dequeue(), "[]") };

        await InsertAsync(server);

        Assert.Contains(Insert, Assert.Single(server.Accepted).Body);
    }

    [Theory]
    [InlineData(429, "0", 11)]
    [InlineData(429, "3600", 1)]
    [InlineData(429, null, 1)]
    [InlineData(503, "0", 1)]
    public async Task Retries_are_bounded_and_only_for_a_rate_limit(int status, string? retryAfter, int attempts)
    {
        var received = 0;
        using var server = new RecordingServer { RetryAfter = retryAfter };
        server.Respond = _ => (status, $$"""{"message": "attempt {{++received}}"}""");

        var error = await Assert.ThrowsAsync<SqlRequestException>(() => InsertAsync(server));

        Assert.Equal($"attempt {attempts}", error.Message);
    }

    private static async Task InsertAsync(RecordingServer server)
    {
        var properties = new Dictionary<string, string> { ["sql.url"] = server.Url };
        using var connection = new ServiceConnection(SqlHttpClient.Service, properties);
        var client = new SqlHttpClient(connection);
        await client.ExecuteAsync(Insert, new ClientSession(), CancellationToken.None);
    }
}
