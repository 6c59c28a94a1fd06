using Platform.Client.Producing;

namespace Platform.Client.Tests.Producing;

public sealed class InFlightLingerTests
{
    [Fact]
    public async Task Records_that_arrive_during_a_request_leave_together_after_its_response()
    {
        await using var cluster = new FakeCluster().WithTopic("orders");
        await using var producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = cluster.BootstrapServers,
            EnableIdempotence = false,
            LingerMs = 0,
            InFlightLingerMs = int.MaxValue,
        });
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var response = new TaskCompletionSource();
        cluster.Interfere<ProduceRequest>(1, _ =>
        {
            received.SetResult();
            return new Reaction.RespondAfter(response.Task);
        });
        var record = new ProducerRecord("orders", new byte[1]);
        List<Task> sends = [producer.SendAsync(record).AsTask()];
        await received.Task;

        for (var i = 0; i < 100; i++)
        {
            sends.Add(producer.SendAsync(record).AsTask());
            await Task.Yield();
        }
        response.SetResult();
        await Task.WhenAll(sends);

        Assert.Equal(2, cluster.Received<ProduceRequest>().Count());
    }
}
