using Platform.Streams.Records;
using Platform.Streams.Runtime;

namespace Platform.Streams.Tests;

/// <summary>An application without stores had reached offset 1,000. Its link failed over with 990 records.</summary>
public sealed class LinkedOffsetTests
{
    private const long MirrorEnd = 990;

    private static readonly TopicPartition Input = new("in", 0);
    private static readonly RecordFingerprint LastRecord = new(Offset: 999, Hash: 1);

    [Theory]
    [InlineData(MirrorEnd)]
    [InlineData(1_200)]
    public void An_application_without_stores_does_not_repeat_its_whole_input_after_a_failover_with_lag(long logEnd)
    {
        var topology = new Topology("app");
        topology.Stream<string, string>(Input.Topic).To("out");
        var part = topology.Plan.Subtopologies[0];
        var position = new TaskPosition(sequence: 1, isTransactional: true);
        position.SetInputOffset(Input.Topic, 1_000);
        position.SetFingerprint(Input.Topic, LastRecord);
        position.SetId(Input.Topic, "source");
        var positions = new PositionTopic("positions", new Uuid(2, 2));
        position.SetId(positions.Name, new Uuid(1, 1).ToString());
        var history = new CommitHistory(
            new Dictionary<TopicPartition, OffsetAndMetadata> { [Input] = new(MirrorEnd, Metadata: $"{position}") },
            new Dictionary<string, string> { [PositionTopic.KeyOf(part, 0)] = $"{position}" });
        var facts = new TaskFacts(part, 0, new() { [Input] = part.Sources[0] },
            new() { [Input] = new("mirror", 0, logEnd) }, history, positions);
        var resolver = new StartResolver(topology.Plan, new(), facts, static _ => { });
        if (logEnd > LastRecord.Offset)
            resolver.Compare(Input, new FoundRecord(LastRecord with { Hash = 2 }));

        Assert.Equal(MirrorEnd, resolver.Resolve().Inputs[Input]);
    }
}
