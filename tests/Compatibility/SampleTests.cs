namespace Platform.Compatibility;

/// <summary>Runs the commands of samples/README.md. They download packages and build, so they are in the long tier.</summary>
[Trait("Suite", "Long"), Requires(Need.Bash, Need.Curl)]
public sealed class SampleTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);
    private static readonly string Page = File.ReadAllText(Repository.PathOf("samples/README.md"));

    [Fact]
    public async Task The_test_of_the_order_service_passes() =>
        Assert.Contains("Passed!", await Documented("dotnet test samples/orders/Tests").SucceedAsync());

    [Fact]
    public async Task The_app_host_starts_Platform_and_the_order_service()
    {
        using var data = new TemporaryDirectory();
        var port = Ports.Free();
        var command = Documented("dotnet run --project samples/orders/AppHost");
        await using var host = (command with { Variables = [$"OrdersPort={port}", $"DataDir={data.Path}"] }).Start();
        await Eventually.PollAsync(Limit, () => Task.FromResult(host.Log.Contains("application started") || !host.IsRunning));
        Assert.True(host.IsRunning, host.Log);

        var requests = ShellBlock(0).Replace("localhost:5080", $"localhost:{port}");

        await Eventually.TrueAsync(async () => (await TestCommand.Bash(requests).RunAsync()).Output.Contains("\"total\":9.00"));
    }

    [Fact, Requires(Need.Node)]
    public async Task The_queue_worker_finishes_a_job_that_outlasts_its_lease_in_one_attempt()
    {
        await using var platform = await PlatformProcess.StartAsync(brokers: 1, "--secure");
        var login = platform.Log.Split("curl -s -u ")[1].Split(' ')[0];
        string[] variables = [$"PLATFORM_URL={platform.Rest.ToString().TrimEnd('/')}", $"PLATFORM_LOGIN={login}"];

        await using var worker = (Documented("npm start --prefix samples/queue-worker") with { Variables = variables }).Start();

        Assert.Equal("acknowledged in attempt 1", await worker.UntilLineAsync("acknowledged"));
        Assert.Contains("shipped to Oslo", worker.Lines);
    }

    [Fact]
    public async Task The_Connect_plugin_redacts_a_topic()
    {
        await using var platform = await PlatformProcess.StartAsync();
        var publish = Documented("dotnet publish samples/connect-plugin -o data/connect/plugins/redact", platform.DataDir);
        await publish.SucceedAsync();
        var requests = ShellBlock(1).Replace("localhost:8082", platform.Rest.Authority).Replace("localhost:8083", platform.Connect.Authority);

        await (TestCommand.Bash(requests) with { WorkingDirectory = Repository.Root }).SucceedAsync();

        await Eventually.TrueAsync(() => Directory.GetFiles(platform.DataDir, "notes.txt", SearchOption.AllDirectories)
            .Any(file => File.ReadAllText(file) == "card ****\n"));
    }

    private static TestCommand Documented(string command, string dataDirectory = "data")
    {
        Assert.Contains($"`{command}`", Page);
        var words = command.Replace("-o data/", $"-o {dataDirectory}/").Split(' ');
        return new TestCommand(words[0], words[1..]) { WorkingDirectory = Repository.Root, Timeout = Limit };
    }

    private static string ShellBlock(int index) => Page.Split("```sh\n")[index + 1].Split("```")[0];
}
