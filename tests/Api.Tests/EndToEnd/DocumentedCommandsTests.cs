using System.Text.RegularExpressions;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Runs the shell examples of the REST proxy and schema registry guides.</summary>
[Requires(Need.Curl)]
public sealed partial class DocumentedCommandsTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    // Logs each response to standard error, because the examples pipe standard output.
    private const string LogResponses = """
        curl() {
          command curl -sS -w '%{stderr}status %{http_code} %{url_effective}\n' "$@" | tee body
          { cat body; printf '\0'; } >&2
        }
        """;

    [Theory]
    [InlineData("http.md")]
    [InlineData("http-admin.md")]
    [InlineData("queues.md")]
    [InlineData("schema-registry.md")]
    [InlineData("README.md")]
    public async Task The_examples_of_a_guide_work_in_order(string name)
    {
        var page = name == "README.md" ? File.ReadAllText(Repository.PathOf(name)) : Manual.Read(name);
        var script = string.Concat(Blocks().Matches(page).Select(block => block.Groups["commands"].Value));
        var requests = script.Split("curl ")[1..];

        var responses = (await RunAsync($"{LogResponses}\n{script}")).Errors.Split('\0')[..^1];

        Assert.NotEmpty(requests);
        Assert.Equal(requests.Length, responses.Length);
        foreach (var (request, response) in requests.Zip(responses))
        {
            // A request must succeed, unless the page shows its response.
            var expected = ShownResponse().Match(request) is { Success: true } shown ? shown.Value : "status 2";
            Assert.True(response.Contains(expected, StringComparison.Ordinal), $"curl {request}\n{response}");
        }
    }

    private static string Address(HttpClient client) => client.BaseAddress!.ToString().TrimEnd('/');

    private async Task<CommandResult> RunAsync(string script)
    {
        script = script.Replace("http://localhost:8082", Address(cluster.Rest), StringComparison.Ordinal)
            .Replace("http://localhost:8081", Address(cluster.Registry), StringComparison.Ordinal);
        using var directory = new TemporaryDirectory();
        return await new TestCommand("bash", "-c", script) { WorkingDirectory = directory.Path }.RunAsync();
    }

    [GeneratedRegex("^```sh\n(?<commands>.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Blocks();

    [GeneratedRegex("(?<=\n# => ).+")]
    private static partial Regex ShownResponse();
}
