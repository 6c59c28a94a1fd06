using Platform.Streams.Records;
using Platform.Streams.Runtime;

namespace Platform.Streams.Tests;

/// <summary>A count had read three records of a partition whose mirror was still empty at the failover.</summary>
public sealed class EmptyMirrorTests
{
    private static readonly TopicPartition Input = new("in", 0);

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_count_resumes_at_the_failover_end_and_reads_the_records_produced_since(long produced)
    {
        var topology = new Topology("app");
        topology.Stream<string, string>(Input.Topic).GroupByKey().Count();
        var part = topology.Plan.Subtopologies[0];
        var position = new TaskPosition(sequence: 1, isTransactional: true);
        position.SetInputOffset(Input.Topic, 3);
        position.SetFingerprint(Input.Topic, new RecordFingerprint(Offset: 2, Hash: 1));
        position.SetId(Input.Topic, "source");
        var positions = new PositionTopic("positions", new Uuid(2, 2));
        position.SetId(positions.Name, new Uuid(1, 1).ToString());
        var reset = new OffsetAndMetadata(0, Metadata: TaskPosition.FailoverReset);
        var history = new CommitHistory(
            new Dictionary<TopicPartition, OffsetAndMetadata> { [Input] = reset },
            new Dictionary<string, string> { [PositionTopic.KeyOf(part, 0)] = $"{position}" });
        var changelog = new TopicPartition(topology.Plan.ChangelogOf(part.StateNames.Single()), 0);
        var facts = new TaskFacts(part, 0, new() { [Input] = part.Sources[0] },
            new() { [Input] = new("mirror", 0, produced), [changelog] = new("changelog", 0, 3) }, history, positions);

        var start = new StartResolver(topology.Plan, new(), facts, static _ => { }).Resolve();

        Assert.Equal(0, start.Inputs[Input]);
    }
}
