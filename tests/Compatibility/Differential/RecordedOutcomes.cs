namespace Platform.Compatibility.Differential;

/// <summary>
/// The outcomes of a Java program's scenarios on Apache Kafka, in <c>kafka-outcomes.tsv</c> next to its sources. On a
/// busy machine, Apache Kafka can fail a scenario by itself, so only the long tier runs it as the reference.
/// </summary>
internal static class RecordedOutcomes
{
    public const string HowToRecord = "To record the outcomes again, run "
        + "REWRITE=1 TEST_TIERS=long dotnet test tests/Compatibility --filter Differential";

    /// <summary>Returns the outcomes by scenario.</summary>
    public static Dictionary<string, string> Read(string program) => File.ReadLines(PathOf(program))
        .Select(line => line.Split('\t', 2)).ToDictionary(parts => parts[0], parts => parts[1]);

    /// <summary>Compares the recording with the outcomes of a running Apache Kafka. REWRITE=1 replaces it.</summary>
    public static void AssertCurrent(string program, Dictionary<string, string> outcomes)
    {
        var lines = outcomes.Select(one => $"{one.Key}\t{one.Value}").Order(StringComparer.Ordinal).ToList();
        if (Manual.IsRewriting)
            File.WriteAllLines(PathOf(program), lines);
        var recorded = File.ReadAllLines(PathOf(program));
        var differences = recorded.Except(lines).Select(line => $"recorded: {line}")
            .Concat(lines.Except(recorded).Select(line => $"observed: {line}")).ToList();
        Assert.True(differences.Count == 0, $"The recording differs. {HowToRecord}\n{string.Join('\n', differences)}");
    }

    private static string PathOf(string program) => ClientScript.PathOf("java", program, "kafka-outcomes.tsv");
}
