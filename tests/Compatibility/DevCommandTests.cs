using System.Net;

namespace Platform.Compatibility;

/// <summary>Options of `platform dev` that only show from outside.</summary>
public sealed class DevCommandTests
{
    [Fact]
    public async Task The_dashboard_answers_to_the_name_of_a_proxy_that_it_was_told()
    {
        await using var platform = await PlatformProcess.StartAsync(options: ["--allow-host", "console.example"]);

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.Forbidden],
            [await OpenAsync(platform, "console.example"), await OpenAsync(platform, "other.example")]);
    }

    [Fact]
    public async Task Brokers_are_found_by_the_name_that_clients_are_told_and_from_within_by_another()
    {
        // Nobody but clients need know the name, which this machine does not.
        await using var platform = await PlatformProcess.StartAsync(
            options: ["--host", "0.0.0.0", "--advertised-host", "kafka.example"]);

        Assert.Equal(HttpStatusCode.OK, await OpenAsync(platform, "localhost"));
    }

    [Fact]
    public async Task A_backup_restores_into_a_new_process_whose_dashboard_has_created_its_topics()
    {
        await using var old = await StartWithHistoryAsync();
        await using var fresh = await StartWithHistoryAsync();
        var backup = Path.Combine(old.DataDir, "..", "backup");
        await RunAsync(old, "topics", "create", "orders");
        await RunAsync(old, "backup", "create", backup);

        var restore = await RunAsync(fresh, "backup", "restore", backup);

        Assert.True(restore.ExitCode == 0, restore.Errors);
        Assert.Contains("only the settings in topic _dashboard are restored", restore.Errors);
        Assert.DoesNotContain("_dashboard-history", restore.Errors);
        Assert.Contains("orders", (await RunAsync(fresh, "topics", "list")).Output);
    }

    private static async Task<PlatformProcess> StartWithHistoryAsync()
    {
        var platform = await PlatformProcess.StartAsync();
        foreach (var name in (string[])["_dashboard", "_dashboard-history"])
            await Eventually.EqualAsync(0, async () => (await RunAsync(platform, "topics", "describe", name)).ExitCode);
        return platform;
    }

    private static Task<CommandResult> RunAsync(PlatformProcess platform, params string[] arguments) =>
        ClientScript.PlatformAsync([.. arguments, "-b", platform.BootstrapServers]);

    private static async Task<HttpStatusCode> OpenAsync(PlatformProcess platform, string host)
    {
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(platform.Dashboard, "/c/local"));
        request.Headers.Host = host;
        using var response = await http.SendAsync(request);
        return response.StatusCode;
    }
}
