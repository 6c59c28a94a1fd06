using Platform.Streams.Runtime;

namespace Platform.Streams.Tests;

/// <summary>A count has reached offset 10 of its input.</summary>
public sealed class StartResolverTests
{
    private static readonly TopicPartition Input = new("in", 0);

    [Fact]
    public void After_a_truncation_only_a_reset_to_the_log_end_is_accepted()
    {
        Assert.Contains("ends at offset 7", Assert.Throws<StreamsException>(() => Resolve(end: 7, reset: 0)).Message);
        Assert.Equal(7, Resolve(end: 7, reset: 7));
    }

    private static long Resolve(long end, long reset)
    {
        var topology = new Topology("app");
        topology.Stream<string, string>(Input.Topic).GroupByKey().Count();
        var part = topology.Plan.Subtopologies[0];
        var position = new TaskPosition(sequence: 1, isTransactional: true);
        position.SetInputOffset(Input.Topic, 10);
        var logs = new Dictionary<TopicPartition, LogRange>
        {
            [Input] = new("input", 0, end),
            [new(topology.Plan.ChangelogOf(part.StateNames[0]), 0)] = new("changelog", 0, 1),
        };
        var history = new CommitHistory(
            new Dictionary<TopicPartition, OffsetAndMetadata> { [Input] = new(reset) },
            new Dictionary<string, string> { [PositionTopic.KeyOf(part, 0)] = position.ToString() });
        var facts = new TaskFacts(part, 0, new() { [Input] = part.Sources[0] }, logs, history, PositionTopic: null);
        return new StartResolver(topology.Plan, new(), facts, static _ => { }).Resolve().Inputs[Input];
    }
}
