using System.Net;
using System.Net.Sockets;

namespace Platform.Connect.Tests;

/// <summary>Another S3 sink of the same topic and directory cannot reach its brokers.</summary>
public sealed class S3UnreachableRivalTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact]
    public async Task A_rival_that_cannot_reach_its_group_does_not_stop_a_new_sink()
    {
        var topic = kafka.NewName("archived");
        await kafka.ProduceAsync(topic, ["a", "b"]);
        using var store = new RecordingServer { Respond = request => (request.Method == "PUT" ? 200 : 404, "") };
        // A port that is bound and does not listen rejects each connection.
        using var down = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        down.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        var brokers = ("consumer.override.bootstrap.servers", $"{down.LocalEndPoint}");
        var timeout = ("consumer.override.default.api.timeout.ms", "3600000");
        await worker.PutAsync(kafka.NewName("rival"), SinkOf(topic, store, brokers, timeout));

        await worker.PutAsync(kafka.NewName("healthy"), SinkOf(topic, store));

        await Eventually.TrueAsync(() => store.Accepted.Any(request => request.Body == "\"a\"\n\"b\"\n"));
    }

    private static Config SinkOf(string topic, RecordingServer store, params (string, string)[] more) => new(
    [
        ("connector.class", "io.confluent.connect.s3.S3SinkConnector"), ("topics", topic),
        ("format.class", "io.confluent.connect.s3.format.json.JsonFormat"), ("flush.size", "2"),
        ("store.url", store.Url), ("s3.bucket.name", "bucket"), ("aws.access.key.id", "key"),
        ("aws.secret.access.key", "dummy"), ("value.converter", "StringConverter"), .. more,
    ]);
}
