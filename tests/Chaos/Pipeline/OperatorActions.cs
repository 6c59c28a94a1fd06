using Platform.Client.Admin;

namespace Platform.Chaos.Pipeline;

/// <summary>An event in the life of a pipeline.</summary>
/// <param name="Name">Its line in the report.</param>
/// <param name="RunAsync">Causes it.</param>
/// <param name="Cause">A pattern for the failures that it may cause, or null if the pipeline must continue.</param>
internal sealed record OperatorAction(string Name, Func<Task> RunAsync, string? Cause = null);

/// <summary>The crashes, mistakes and maintenance work that the campaign injects.</summary>
internal sealed class OperatorActions(PipelineServers servers, Bank bank, BankPipeline pipeline, AdminClient admin)
{
    private const string LostTopic = "internal topic .* was deleted|changelog .* has lost records|position .* is lost";
    private const string SinkGroup = $"connect-{BankPipeline.Sink}";

    public OperatorAction Upgrade => new("upgrade from the previous release", UpgradeAsync);

    public OperatorAction[] All =>
    [
        .. Enum.GetValues<Role>().Select(role => new OperatorAction($"kill {role}", () => KillAsync(role))),
        new("kill PostgreSQL", KillDatabaseAsync),
        new("kill Sql and delete its state directory", () => DeleteStateAsync(isClean: false)),
        new("pause until the offsets expire", () => WhilePausedAsync(WaitForExpiryAsync)),
        new("delete the groups and the state directory", () => WhilePausedAsync(async groups =>
        {
            await DeleteGroupsAsync(groups);
            await DeleteStateAsync(isClean: true);
        })),
        new("reset the groups to the earliest offsets", () => WhilePausedAsync(ResetAsync)),
        new("delete the position topics", () => WhilePausedAsync(_ => DeleteTopicsAsync("-task-positions-"))),
        new("delete the changelogs", () => DeleteTopicsAsync("-changelog"), LostTopic),
        new("delete the repartition topics", () => DeleteTopicsAsync("-repartition"), LostTopic),
        new("delete the groups and all internal topics", () => WhilePausedAsync(async groups =>
        {
            await DeleteGroupsAsync(groups);
            await DeleteTopicsAsync("");
        }), LostTopic),
        new("change the database password", bank.ChangePasswordAsync, "password authentication failed"),
        new("exclude a table, then include it with a snapshot", ChangeTablesAsync),
    ];

    /// <summary>Applies the manual's repair.</summary>
    public Task RepairAsync(Failure failure) => failure.Component switch
    {
        BankPipeline.Source => pipeline.ConfigureSourceAsync(BankPipeline.AllTables),
        BankPipeline.Sink => pipeline.ConfigureSinkAsync(),
        _ => pipeline.SqlAsync($"REBUILD {failure.Component};"),
    };

    private async Task UpgradeAsync()
    {
        servers.Binary = TestCommand.Platform();
        foreach (var role in Enum.GetValues<Role>())
        {
            await servers.StopAsync(role, isClean: true);
            await servers.StartAsync(role);
        }
    }

    private async Task KillAsync(Role role)
    {
        await servers.StopAsync(role, isClean: false);
        await servers.StartAsync(role);
    }

    private async Task KillDatabaseAsync()
    {
        await bank.Server.KillAsync();
        await bank.Server.StartAgainAsync();
    }

    private async Task DeleteStateAsync(bool isClean)
    {
        await servers.StopAsync(Role.Sql, isClean);
        Directory.Delete(servers.StateDirectory, recursive: true);
        await servers.StartAsync(Role.Sql);
    }

    private async Task WhilePausedAsync(Func<string[], Task> action)
    {
        await pipeline.SqlAsync("PAUSE ALL;");
        await pipeline.ConnectAsync(HttpMethod.Put, $"{BankPipeline.Sink}/stop");
        string[] groups = [.. await pipeline.QueryGroupsAsync(), SinkGroup];
        await Eventually.TrueAsync(async () =>
            (await admin.DescribeGroupsAsync(groups)).All(group => group.Members.Count == 0));
        await action(groups);
        await pipeline.ConnectAsync(HttpMethod.Put, $"{BankPipeline.Sink}/resume");
        await pipeline.SqlAsync("RESUME ALL;");
    }

    private async Task WaitForExpiryAsync(string[] groups)
    {
        foreach (var group in groups)
            await Eventually.TrueAsync(async () => (await admin.ListGroupOffsetsAsync(group)).Count == 0);
    }

    private async Task DeleteGroupsAsync(string[] groups) => await admin.DeleteGroupsAsync(groups).ThrowIfAnyFailed();

    private async Task ResetAsync(string[] groups)
    {
        foreach (var group in groups)
            await TestCommand.Platform("groups", "reset-offsets", group, "--to", "earliest", "-b",
                servers.AddressOf(Role.Broker)).SucceedAsync();
    }

    private async Task DeleteTopicsAsync(string part)
    {
        var topics = (await admin.ListTopicsAsync()).Select(topic => topic.Name)
            .Where(name => name.Contains("_query_") && name.Contains(part)).ToList();
        Assert.NotEmpty(topics);
        await admin.DeleteTopicsAsync(topics).ThrowIfAnyFailed();
    }

    private async Task ChangeTablesAsync()
    {
        await pipeline.ConfigureSourceAsync("public.entries");
        await Task.Delay(TimeSpan.FromSeconds(3));
        // No transfer touches this account, so only the snapshot can bring it.
        await bank.RunAsync("insert into accounts select max(id) + 1, 0, 1 from accounts");
        await Task.Delay(TimeSpan.FromSeconds(3));
        await pipeline.ConfigureSourceAsync(BankPipeline.AllTables);
        var url = $"http://{servers.AddressOf(Role.Connect)}";
        await TestCommand
            .Platform("connectors", "snapshot", BankPipeline.Source, "--table", "public.accounts", "--connect", url)
            .SucceedAsync();
    }
}
