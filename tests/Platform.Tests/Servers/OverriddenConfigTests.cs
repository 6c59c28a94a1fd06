namespace Platform.Tests.Servers;

[Trait("Suite", "Slow")]
public sealed class OverriddenConfigTests : IDisposable
{
    private const string Advice = "platform configs alter --broker default --set min.insync.replicas=VALUE";

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("platform-overridden-");

    public void Dispose() => _data.Delete(recursive: true);

    [Fact, Requires(Need.Unix)]
    public async Task A_broker_warns_when_its_min_insync_replicas_differs_from_the_one_stored_at_the_first_start()
    {
        var broker = $"{ServerProcess.Broker(Ports.Free())} --override log.dirs={_data.FullName}";

        Assert.DoesNotContain(Advice, await LogOfAsync($"{broker} --override min.insync.replicas=1"));
        Assert.Contains(Advice, await LogOfAsync($"{broker} --override min.insync.replicas=2"));
    }

    private static async Task<string> LogOfAsync(string arguments)
    {
        await using var server = new ServerProcess(arguments);
        await server.UntilReadyAsync();
        Assert.Equal(0, await server.TerminateAsync());
        return string.Join('\n', server.Errors.Lines);
    }
}
