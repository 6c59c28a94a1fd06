using Platform.Client.Consuming;
using Platform.Streams.Runtime;

namespace Platform.Streams.Tests.Cluster;

/// <summary>A window store writes its segment length before it has seen a record.</summary>
public sealed class FirstCommitTests(StreamsBroker broker) : IClassFixture<StreamsBroker>
{
    [Theory]
    [InlineData(ProcessingGuarantee.AtLeastOnce)]
    [InlineData(ProcessingGuarantee.ExactlyOnce)]
    public async Task A_windowed_count_starts_again_after_the_group_has_rejected_its_first_commit(
        ProcessingGuarantee guarantee)
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 1);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        await deployment.ProduceAsync(input, keys: 1, count: 2);
        var topology = new Topology(deployment.Id);
        topology.Stream<string, string>(input).GroupByKey().Tumbling(TimeSpan.FromDays(10_000), TimeSpan.Zero).Count()
            .ToStream().SelectKey(static (window, _) => window.Key).To(output);
        var options = deployment.Options with { ProcessingGuarantee = guarantee };
        await using (var app = new AppRuntime(topology.Plan, options, new()))
        {
            await app.PrepareTopicsAsync(default);
            await using var membership = new ExpiredMembership(app);
            await using var session = new WorkerSession(app, "worker", membership, new Recovery(app));
            await Assert.ThrowsAsync<KafkaException>(() => session.RunAsync(default, default));
        }

        deployment.Start(topology, options);

        Assert.Equal(2, Assert.Single(await deployment.CountsAsync(output, keys: 1, count: 2)));
    }

    /// <summary>Has the first task, but the coordinator does not know the member.</summary>
    private sealed class ExpiredMembership(AppRuntime app) : IMembership
    {
        public ConsumerGroupMetadata Member => new(app.Plan.ApplicationId, 1, "expired");

        public bool HasJoined => true;

        public bool IsConfirmed => true;

        public async Task<int> PollAsync(ITaskOwner owner, CancellationToken cancellation)
        {
            var task = new TaskId(app.Plan.Subtopologies[0].Id, 0);
            await owner.ApplyAsync(TaskAssignment.Empty with { Active = new HashSet<TaskId> { task } }, cancellation);
            return int.MaxValue;
        }

        public Task KeepAliveAsync(ITaskOwner owner, CancellationToken cancellation) => Task.CompletedTask;

        public Task LeaveAsync(CancellationToken cancellation) => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
