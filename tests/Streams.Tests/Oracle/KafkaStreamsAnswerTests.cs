namespace Platform.Streams.Tests.Oracle;

/// <summary>The operators give the results that Kafka Streams 4.4 gave.</summary>
public sealed class KafkaStreamsAnswerTests
{
    /// <summary>With the default retention, Kafka Streams loses a final result when stream time jumps.</summary>
    private static readonly string[] LostResults = ["trap 1, default retention", "trap 1 in minutes"];

    public static TheoryData<string> Names => [.. Scenario.Recorded.Keys.Except(LostResults)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Each_update_is_that_of_Kafka_Streams(string name)
    {
        var scenario = Scenario.Recorded[name];

        Assert.Equal(Normalize(scenario, scenario.ReadOutputs()), Normalize(scenario, scenario.Run(scenario.ReadInputs())));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Caching_and_crashes_do_not_change_the_outcome(string name)
    {
        var scenario = Scenario.Recorded[name];
        var inputs = scenario.ReadInputs();
        for (var seed = 0; seed < 5; seed++)
        {
            var results = CrashingRun.Of(scenario, inputs, new Random(seed));

            if (scenario.IsTable)
                Assert.Equal(NonEmptyRows(scenario.ReadOutputs()), NonEmptyRows(results));
            if (!scenario.IsTable || scenario.Emit == "final")
                Assert.Equal(scenario.Run(inputs).Select(static result => result with { Step = 0 }), results);
        }
    }

    [Fact]
    public void A_jump_in_stream_time_loses_no_final_result()
    {
        var scenario = Scenario.Recorded["trap 1, default retention"];

        Assert.Equal(Scenario.Recorded["trap 1, long retention"].ReadOutputs(), scenario.Run(scenario.ReadInputs()));
    }

    // A group whose only row came and went between two commits never exists. Without caching, it remains with a count of 0.
    private static List<string> NonEmptyRows(List<Result> results) => Scenario.FinalRows(results).FindAll(static row => !row.EndsWith("|0,0"));

    private static List<Result> Normalize(Scenario scenario, List<Result> results)
    {
        // Kafka Streams sends an unmatched record some records earlier or later than its window closes.
        if (scenario.Operation == "stream-stream" && scenario.Kind != "inner")
            return [.. results.Select(static result => result with { Step = 0 }).OrderBy(static result => result.ToString(), StringComparer.Ordinal)];
        if (scenario.Operation is not ("table-table" or "foreign-key"))
            return results;
        // It also deletes some keys that are not in the result.
        var present = new HashSet<string?>();
        return results.FindAll(result => result.Value is null ? present.Remove(result.Key) : present.Add(result.Key) | true);
    }
}
