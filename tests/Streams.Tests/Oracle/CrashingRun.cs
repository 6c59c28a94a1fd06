namespace Platform.Streams.Tests.Oracle;

/// <summary>Runs a scenario with caching, and commits, evicts and crashes at random. After a crash it replays the input since the last commit.</summary>
internal static class CrashingRun
{
    public static List<Result> Of(Scenario scenario, List<Input> inputs, Random random)
    {
        var driver = new TopologyTestDriver(scenario.Build(), isCaching: true);
        var committed = 0;
        for (var next = 0; next < inputs.Count;)
        {
            var input = inputs[next++];
            driver.Write(input.Side, input.Key, input.Value, input.Time);
            if (random.Next(4) == 0)
            {
                driver.Commit();
                committed = next;
                if (random.Next(2) == 0)
                    driver.Evict(all: random.Next(4) == 0);
            }
            if (random.Next(6) == 0)
            {
                driver.Restart();
                next = committed;
            }
        }
        driver.Commit();
        return [.. Scenario.ReadResults(driver, step: 0)];
    }
}
