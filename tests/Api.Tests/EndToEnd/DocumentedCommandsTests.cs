using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>What docs/guides/http.md and docs/reference/compatibility-http.md tell people to paste into a shell.</summary>
public sealed partial class DocumentedCommandsTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    // Whatever curl is asked for, it tells the status besides.
    private const string TellStatus =
        """curl() { command curl -sS -w '%{stderr}\nstatus %{http_code} %{url_effective}\n' "$@"; }""";

    [Fact]
    public async Task Every_line_of_curl_on_the_page_works_in_order()
    {
        var page = await File.ReadAllTextAsync(DocsFolder.File("compatibility-http.md"));
        var lines = Commands().Matches(page).Select(line => line.Groups["command"].Value).ToList();
        var script = string.Join('\n', [TellStatus, Preparation().Match(page).Groups["commands"].Value, .. lines]);

        var answers = Statuses().Matches((await RunAsync(script)).Errors).Select(answer => answer.Value).ToList();

        // One line shows what an error looks like.
        Assert.EndsWith("/subjects/missing/versions", Assert.Single(answers, one => one[7] != '2'), StringComparison.Ordinal);
        Assert.True(answers.Count > lines.Count, $"{answers.Count} answers to {lines.Count} lines and those before them");
    }

    [Fact]
    public async Task The_examples_of_the_guide_work_in_order()
    {
        var page = await File.ReadAllTextAsync(DocsFolder.File("http.md"));
        var script = string.Join('\n', [TellStatus, .. Blocks().Matches(page).Select(block => block.Groups["commands"].Value)]);

        var (output, errors) = await RunAsync(script);

        Assert.All(Statuses().Matches(errors), status => Assert.StartsWith("status 2", status.Value, StringComparison.Ordinal));
        Assert.Contains("""{"type":"STRING","data":"hello"}""", output, StringComparison.Ordinal);
        Assert.Contains("""{"id":1,"amount":"12.50","at":"2026-01-31T08:30:00Z"}""", output, StringComparison.Ordinal);
    }

    private static string Address(HttpClient client) => client.BaseAddress!.ToString().TrimEnd('/');

    private async Task<(string Output, string Errors)> RunAsync(string script)
    {
        script = script.Replace("http://localhost:8082", Address(cluster.Rest), StringComparison.Ordinal)
            .Replace("http://localhost:8081", Address(cluster.Registry), StringComparison.Ordinal);
        var directory = Directory.CreateTempSubdirectory("platform-docs-");
        using var shell = Process.Start(new ProcessStartInfo("bash", ["-c", script])
        {
            RedirectStandardError = true,
            RedirectStandardOutput = true,
            WorkingDirectory = directory.FullName,
        })!;
        var output = shell.StandardOutput.ReadToEndAsync();
        var errors = await shell.StandardError.ReadToEndAsync();
        directory.Delete(recursive: true);
        return (await output, errors);
    }

    [GeneratedRegex("^```sh\n(?<commands>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Blocks();

    [GeneratedRegex("^```sh\n(?<commands>rest=.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Preparation();

    [GeneratedRegex("`(?<command>curl [^`]+)`")]
    private static partial Regex Commands();

    [GeneratedRegex("status [0-9]{3} .+")]
    private static partial Regex Statuses();
}
