using System.Text.RegularExpressions;
using Xunit.Abstractions;

namespace Platform.Sql.Tests.Cases;

/// <summary>TEST_SQL_CASES may hold a regular expression that selects cases by file and name.</summary>
public sealed class PublishedCasesTests(ITestOutputHelper output)
{
    [Fact, Requires(Need.SqlCases)]
    public async Task Only_the_known_cases_fail()
    {
        var filter = new Regex(Environment.GetEnvironmentVariable("TEST_SQL_CASES") ?? "");
        var outcomes = new List<(PublishedCase Case, string? Failure)>();
        foreach (var published in PublishedCase.ReadApplicable().Where(published => filter.IsMatch(published.Id)))
            outcomes.Add((published, await FailureOfAsync(published)));

        foreach (var kind in outcomes.GroupBy(outcome => outcome.Case.ExpectsRejection ? "rejections" : "results"))
            output.WriteLine($"{kind.Key}: {kind.Count(outcome => outcome.Failure is null)} of {kind.Count()} pass");

        // Names are not unique, so a known failure needs only one failing case of its name.
        var problems = outcomes.Where(outcome => outcome.Failure is not null && !KnownFailures.Reasons.ContainsKey(outcome.Case.Id))
            .Select(outcome => $"FAILS {outcome.Case.Id}: {outcome.Failure}")
            .Concat(outcomes.GroupBy(outcome => outcome.Case.Id)
                .Where(named => KnownFailures.Reasons.ContainsKey(named.Key) && named.All(outcome => outcome.Failure is null))
                .Select(named => $"PASSES, but is a known failure: {named.Key}"))
            .ToList();
        problems.ForEach(output.WriteLine);
        Assert.True(problems.Count == 0, $"{problems.Count} cases differ from the known failures. The output lists them.");
    }

    private static async Task<string?> FailureOfAsync(PublishedCase published)
    {
        foreach (var format in published.Formats)
        {
            using var run = new CaseRun(published, format);
            try
            {
                await run.RunAsync();
            }
            catch (Exception error)
            {
                var cause = error is CaseFailedException ? error.Message : $"{error.GetType().Name}: {error.Message} {error.StackTrace?.Split('\n')[0]}";
                return $"{format} {cause} {run.FirstLoggedError}".ReplaceLineEndings(" ");
            }
        }
        return null;
    }
}
