using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Hosting;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.Tests.SchemaRegistry.Storage;
using Platform.Protocol;
using Platform.Testing.Fakes;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>What Kafka refuses arrives under the code that clients of the REST proxy know.</summary>
public sealed class KafkaErrorTests : IAsyncLifetime
{
    private readonly MemorySchemaLog.Factory _log = new();
    private readonly FakeCluster _cluster = new FakeCluster().WithTopic("known").WithTopic("headless", leader: -1);
    private WebApplication? _app;
    private HttpClient _rest = new();

    public async Task InitializeAsync()
    {
        _app = CheckedApi.Build(new ApiOptions
        {
            BootstrapServers = _cluster.BootstrapServers,
            RegistryPort = 0,
            RestPort = 0,
            ConsumerInstancesTopic = null,
        }, services => services.AddSingleton<ISchemaLog>(_log.Create));
        await _app.StartAsync();
        _rest = new HttpClient { BaseAddress = _app.Addresses().Rest };
    }

    public async Task DisposeAsync()
    {
        _rest.Dispose();
        await _app!.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(ErrorCode.TopicAlreadyExists, 400, 40002)]
    [InlineData(ErrorCode.PolicyViolation, 400, 40002)]
    [InlineData(ErrorCode.InvalidReplicationFactor, 400, 40002)]
    [InlineData(ErrorCode.SaslAuthenticationFailed, 401, 40101)]
    [InlineData(ErrorCode.TopicAuthorizationFailed, 403, 40301)]
    [InlineData(ErrorCode.UnknownTopicOrPartition, 404, 40403)]
    [InlineData(ErrorCode.NoReassignmentInProgress, 404, 404)]
    [InlineData(ErrorCode.NonEmptyGroup, 409, 409)]
    [InlineData(ErrorCode.OffsetMetadataTooLarge, 400, 40002)]
    [InlineData(ErrorCode.ThrottlingQuotaExceeded, 429, 42901)]
    [InlineData(ErrorCode.UnknownServerError, 500, 50002)]
    [InlineData(ErrorCode.RequestTimedOut, 500, 50003)]
    [InlineData(ErrorCode.BrokerNotAvailable, 503, 50302)]
    public async Task An_error_of_a_topic_has_its_code(ErrorCode error, int status, int code)
    {
        _cluster.Interfere(exchange => exchange.Request is not CreateTopicsRequest ? null
            : new Reaction.Respond(new CreateTopicsResponse { Topics = [new() { Name = "t", ErrorCode = error, ErrorMessage = "no" }] }));
        var (_, clusters) = await _rest.CallAsync(HttpMethod.Get, "/v3/clusters");
        var id = clusters.GetProperty("data")[0].GetProperty("cluster_id").GetString();

        var answer = await _rest.CallAsync(HttpMethod.Post, $"/v3/clusters/{id}/topics", """{"topic_name":"t"}""");

        Assert.Equal((status, code), (answer.Status, answer.ErrorCode()));
    }

    [Theory]
    [InlineData("/topics/nowhere", 40401)]
    [InlineData("/topics/known/partitions/7", 40402)]
    [InlineData("/topics/headless/partitions/0/offsets", 40404)]
    [InlineData("/consumers/g/instances/nobody/records", 40403)]
    public async Task What_v2_does_not_find_has_its_code(string path, int code)
    {
        var answer = await _rest.CallAsync(HttpMethod.Get, path);

        Assert.Equal((404, code), (answer.Status, answer.ErrorCode()));
    }

    [Fact]
    public async Task A_v2_consumer_that_its_group_has_dropped_joins_it_again_by_reading()
    {
        const string records = "/consumers/g/instances/one/records?timeout=20000";
        _cluster["known"].Append("first");
        await _rest.CallAsync(HttpMethod.Post, "/consumers/g", """{"name":"one","auto.offset.reset":"earliest"}""");
        await _rest.CallAsync(HttpMethod.Post, "/consumers/g/instances/one/subscription", """{"topics":["known"]}""");
        var before = await _rest.CallAsync(HttpMethod.Get, records);

        _cluster.Group.HeartbeatError = ErrorCode.UnknownMemberId;
        _cluster.Interfere(exchange => exchange.Request is OffsetCommitRequest commit && _cluster.Group.Generation == 1
            ? new Reaction.Respond(Refuse(commit, ErrorCode.UnknownMemberId)) : null);
        var after = await _rest.CallAsync(HttpMethod.Get, records);

        Assert.Equal(200, after.Status);
        // What could not be committed comes again.
        Assert.Equal(before.Body.Text(), after.Body.Text());
        Assert.Equal(1, after.Body.GetArrayLength());
    }

    private static OffsetCommitResponse Refuse(OffsetCommitRequest request, ErrorCode error) => new()
    {
        Topics = [.. request.Topics.Select(topic => new OffsetCommitResponse.OffsetCommitResponseTopic
        {
            Name = topic.Name,
            Partitions = [.. topic.Partitions.Select(partition => new OffsetCommitResponse.OffsetCommitResponsePartition
            {
                PartitionIndex = partition.PartitionIndex, ErrorCode = error,
            })],
        })],
    };
}
