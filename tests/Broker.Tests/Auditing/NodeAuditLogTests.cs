using Platform.Broker.Auditing;
using Platform.Broker.Network;
using Platform.Broker.Security;

namespace Platform.Broker.Tests.Auditing;

public sealed class NodeAuditLogTests
{
    private readonly LogLines _lines = new();
    private readonly NodeAuditLog _log;

    public NodeAuditLogTests() => _log = new(nodeId: 1, TimeProvider.System, _lines);

    [Fact]
    public void Each_entry_is_one_log_line_with_all_details()
    {
        var details = new string('x', 2 * NodeAuditLog.MaxDetailsLength);

        Record(Client("User:alice", "cli"), ErrorCode.None, Change("a\nAudit: forged") with { Details = details });

        Assert.Equal(
            "Audit: User:alice from 192.0.2.7 with client id 'cli': "
                + $"delete the topic 'a Audit: forged' ({details}): succeeded",
            Assert.Single(_lines.Lines));
        Assert.Equal(NodeAuditLog.MaxDetailsLength, Assert.Single(ReadAll().Entries).Details.Length);
    }

    [Theory]
    [InlineData("User:alice", "broker-1-balancer", ErrorCode.None)]
    [InlineData("User:alice", "cli", ErrorCode.TopicAuthorizationFailed)]
    [InlineData("User:mallory", "client-{0}", ErrorCode.None)]
    public void A_flood_displaces_its_own_entries_and_the_reader_learns_how_many(
        string principal, string clientId, ErrorCode outcome)
    {
        const int Flood = 2 * NodeAuditLog.Capacity;
        Record(Client("User:alice", "cli"), ErrorCode.None, Change("orders"));

        for (var i = 0; i < Flood; i++)
            Record(Client(principal, clientId.Replace("{0}", $"{i}")), outcome, Change($"topic-{i}"));

        var (entries, dropped) = ReadAll();
        Assert.Equal(("orders", $"topic-{Flood - 1}"), (entries[0].Resource, entries[^1].Resource));
        Assert.InRange(entries.Count, 1, NodeAuditLog.Capacity);
        Assert.Equal(Flood + 1, entries.Count + dropped);
    }

    [Fact]
    public void The_failures_of_a_huge_request_are_counted_instead_of_listed()
    {
        Record(Client("User:mallory", "cli"), ErrorCode.TopicAuthorizationFailed,
            [.. Enumerable.Range(0, 1_000).Select(i => Change($"topic-{i}"))]);

        Assert.Equal(NodeAuditLog.MaxFailuresPerRequest + 1, _lines.Lines.Count);
        Assert.Equal("900 more resources of the same request", ReadAll().Entries[^1].Details);
    }

    private static AuditedChange Change(string topic) =>
        new(topic, "delete the topic", topic, "", Needed.Topic(AclOperation.Describe, topic));

    private void Record(RequestContext client, ErrorCode outcome, params AuditedChange[] changes) =>
        _log.Record(client, [.. changes], [new(ChangeOutcome.Whole, outcome)]);

    private (List<DescribeAuditLogResponse.Entry> Entries, long Dropped) ReadAll()
    {
        List<DescribeAuditLogResponse.Entry> entries = [];
        var dropped = 0L;
        var page = new DescribeAuditLogResponse();
        do
        {
            var request = new DescribeAuditLogRequest { LogId = page.LogId, FromSequence = page.NextSequence };
            page = _log.Read(request, Client("User:dashboard", "dashboard"), Authorizer.Off);
            entries.AddRange(page.Entries);
            dropped += page.Dropped;
        }
        while (page.Entries.Count > 0);
        return (entries, dropped);
    }

    private static RequestContext Client(string principal, string clientId) => new()
    {
        ApiKey = ApiKey.DeleteTopics,
        ApiVersion = 6,
        CorrelationId = 1,
        ClientId = clientId,
        NowMs = 0,
        Connection = new() { Id = 1, ListenerName = "PLAINTEXT", ClientHost = "192.0.2.7", Principal = principal },
    };
}
